const pollEvery = 2000, keptSamples = 90;
const byId = id => document.getElementById(id);
const samples = new Map(); // by pipeline
let started, token = "";

async function ask(path) {
  const answer = await fetch(path, { headers: token ? { Authorization: `Bearer ${token}` } : {}, signal: AbortSignal.timeout(10000) });
  byId("login").hidden = answer.status !== 401;
  if (answer.status === 401) throw token ? "wrong token" : "token needed";
  const body = await answer.json(); // /ready has one with 503, too
  if (body.error) throw body.error;
  return body;
}

// remember returns a pipeline's samples, the newest last.
function remember(p) {
  const past = samples.get(p.name) ?? [], known = (p.streams ?? []).filter(s => s.lag >= 0);
  const sum = (list, name) => list.reduce((n, item) => n + item[name], 0);
  if (!past.length || seconds(past.at(-1).at, p.answered) > 0) {
    past.push({ at: p.answered, records: p.records, bytes: p.bytes, lag: known.length ? sum(known, "lag") : -1, refused: sum(p.tables ?? [], "refused") });
  }
  samples.set(p.name, past.slice(-keptSamples));
  return past;
}

function setState(text, level, stale) {
  if (byId("state").textContent !== text) byId("state").textContent = text;
  byId("state").className = `badge ${level}`;
  byId("main").classList.toggle("stale", stale);
  document.title = `twg: ${text}`;
}

function show(host, ready) {
  if (host.started !== started) samples.clear(); // another process counts from zero
  started = host.started;
  const parts = [...notices(ready), ...(host.pipelines ?? []).map(p => pipeline(p, ready, remember(p)))];
  setState(ready.ok ? "ready" : "not ready", ready.ok ? "good" : "bad", false);
  const copying = !getSelection().isCollapsed;
  byId("about").textContent = copying ? "held while text is selected"
    : `${host.version} · up ${duration(seconds(host.started, host.at))} · memory ${size(host.memory.resident_bytes || -1)}`;
  if (!copying) byId("main").replaceChildren(...parts);
}

async function poll() {
  try {
    show(await ask("status"), await ask("ready"));
  } catch (problem) {
    setState(typeof problem === "string" ? problem : "no answer", "bad", true);
  }
  setTimeout(poll, pollEvery);
}

byId("login").addEventListener("submit", event => {
  event.preventDefault();
  token = byId("token").value.trim();
  setState("connecting", "", true);
});
poll();
