"use strict";

const mostRows = 50;

// el appends strings as text, never as markup.
function el(name, ...children) {
  const [tag, ...classes] = name.split(".");
  const node = document.createElement(tag);
  node.classList.add(...classes);
  node.append(...children.flat());
  return node;
}

function shape(tag, attributes, ...children) {
  const node = document.createElementNS("http://www.w3.org/2000/svg", tag);
  Object.entries(attributes).forEach(([name, value]) => node.setAttribute(name, value));
  node.append(...children);
  return node;
}

// Negative and missing numbers are unknown.
const count = n => n >= 0 ? Math.round(n).toLocaleString("en") : "–";
const size = n => scaled(n, [[2 ** 30, "GiB"], [2 ** 20, "MiB"], [2 ** 10, "KiB"], [1, "B"]]);
const duration = n => scaled(n, [[86400, "d"], [3600, "h"], [60, "min"], [1, "s"]]);
const seconds = (from, to) => (Date.parse(to) - Date.parse(from)) / 1000;

function scaled(n, units) {
  const [one, name] = units.find(([one]) => n >= one) ?? units.at(-1);
  return n >= 0 ? `${+(n / one).toFixed(1)} ${name}` : "–";
}

function chart(title, values, format) {
  const top = Math.max(1, ...values), width = Math.max(values.length - 1, 1);
  const points = values.map((v, i) => `${i},${98 - 94 * Math.max(v, 0) / top}`).join(" ");
  return el("figure", el("figcaption", title), el("b", format(values.at(-1))),
    shape("svg", { viewBox: `0 0 ${width} 100`, preserveAspectRatio: "none", "aria-hidden": true },
      shape("polygon", { points: `0,100 ${points} ${Math.max(values.length - 1, 0)},100` }), shape("polyline", { points })));
}

function charts(p, past) {
  const rate = name => past.slice(1).map((s, i) => (s[name] - past[i][name]) / seconds(past[i].at, s.at));
  return el("div.charts", chart("Records per second", rate("records"), count), chart("Bytes per second", rate("bytes"), size),
    chart("Lag in positions", past.map(s => s.lag), count), p.tables ? chart("Refused per second", rate("refused"), count) : []);
}

// table has a column for each function in columns, and is left out without rows.
function table(title, rows, columns) {
  if (!rows?.length) return [];
  const cells = row => Object.entries(columns).map(([label, value]) => {
    const cell = el("td", value(row));
    cell.dataset.label = label;
    return cell;
  });
  const more = rows.length > mostRows ? ` the first ${mostRows} of ${count(rows.length)}` : "";
  return el("table", el("caption", title, el("span.quiet", more)), el("thead", el("tr", Object.keys(columns).map(label => el("th", label)))),
    el("tbody", rows.slice(0, mostRows).map(row => el("tr", cells(row)))));
}

const streams = p => table("Streams, by lag", p.streams?.sort((a, b) => b.lag - a.lag), {
  stream: s => `${s.topic}/${s.partition}`, committed: s => count(s.committed), end: s => count(s.end),
  lag: s => count(s.lag), age: s => duration(s.lag_seconds),
});

const lanes = p => table("Lanes", p.lanes, {
  sink: l => l.name, state: laneState, delivered: l => count(l.delivered), shed: l => count(l.shed_rows), rebuilt: l => count(l.rebuilt),
  "to rebuild": l => count(l.looked ? l.backlog_positions : -1), "set aside": l => count(l.set_aside),
});

function laneState(l) {
  if (l.failed || l.recovery_failed) return el("span.bad", "failing");
  if (l.unrecoverable) return el("span.bad", `${count(l.unrecoverable)} lost`);
  if (l.backlog_positions || !l.open && l.live_positions) return el("span.warn", "behind");
  return l.open ? el("span.good", "live") : "idle";
}

const tableName = t => `${t.contract || "no contract"} → ${t.sink}`;

const outcomes = p => table("Outcomes", p.tables, {
  table: tableName, clean: t => count(t.clean), filtered: t => count(t.filtered), refused: t => count(t.refused),
});

function refusals(p) {
  const rows = (p.tables ?? []).flatMap(t => (t.refusals ?? []).map(r => ({ ...t, ...r }))).sort((a, b) => b.records - a.records);
  return !rows.length ? [] : [
    table("Refused records", rows, { table: tableName, reason: r => r.reason, rule: r => r.rule ?? "–", records: r => count(r.records) }),
    el("p.quiet", el("code", "twg refused list"), " shows the records themselves.")];
}

// notices says why a pipeline, or the host if there is no name, waits or is not ready.
function notices(ready, name) {
  const of = (level, list) => (list ?? []).filter(r => r.pipeline === name).map(r =>
    el(`p.notice.${level}`, el("b", `${r.part ?? ""} ${r.reason.replaceAll("_", " ")}: `), r.detail, r.for_seconds ? ` (for ${duration(r.for_seconds)})` : ""));
  return [...of("bad", ready.reasons), ...of("warn", ready.notes)];
}

function summary(p) {
  if (p.role === "recovery") return "recovery only";
  const budget = p.flow ? ` · ${size(p.flow.used_bytes)} of ${size(p.flow.budget_bytes)} budget` : "";
  return `${p.source.name} → ${p.sink.name} · ${count(p.records)} records${budget}${p.flow?.paused ? " · paused" : ""}`;
}

const pipeline = (p, ready, past) => el("section", el("header", el("h2", p.name), el("span.quiet", summary(p))),
  notices(ready, p.name), p.role === "recovery" ? [] : charts(p, past), outcomes(p), refusals(p), lanes(p), streams(p));
