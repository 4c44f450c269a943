package contract

import (
	"strings"
	"testing"
)

func routedBy(when string) *Set {
	first, rest := changes("id int32"), changes("id int32")
	first.When, first.Placeholder = when, "??"
	rest.Name, rest.Filter = "rest", "false"
	rest.PrimaryKey = nil
	return setOf(first, rest)
}

func TestWhenDoesNotRouteByAPlaceholder(t *testing.T) {
	const update = `{"op":"u","before":null,"source":{"db":"??"},"after":{"id":1,"s":"??","l":[63,63],"h":{"??":"??"}}} -> `
	for want, conditions := range map[string][]string{
		"!contract(when) it needs a value that is unchanged": {
			"value.after.s.contains('urgent')", "value.after.s != 'a'", "'' == value.after.s", "size(value.after.s) == 2",
			"value['after']['s'].matches('a')", "value.?after.?s.orValue('') == 'a'", "value.after.?s == optional.of('a')",
			"value.after.s in ['a', 'b']", "'a' in [value.after.s]", "1 in value.after.l", "value.after.l[0] == 1",
			"value.after.l.exists(n, n == 1)", "has(value.after.h.x)", "value.after.?h.?x.hasValue()", "'x' in value.after.h",
			"value.after == {'id': 1}", "[value.after.s].join() == 'a'", "'%s'.format([value]) == 'a'", "'a' in {value.after.s: 1}",
			"value.after.exists(k, value.after[k] == 'a')", "(value.op == 'd' ? value.before : value.after).s == 'a'",
			"value.after.s == 'a' && value.after.id == 1", "value.after.x == 1 || value.after.s == 'a'",
			"{'k': value.after.s} == {'k': 'a'}", "value.after in [{'id': 1}]", "math.greatest(value.after.l) == 1",
			"value.after.s == 'a' ? true : false", "!(value.after.x == 1 && value.after.s == 'a')",
		},
		"1": {
			"value.after.id == 1", "has(value.after.s)", "value.after.s != null", "null != value.after", "'s' in value.after",
			"value.after.?s.hasValue()", "size(value.after) == 4", "value.source.db.startsWith('?')",
			"value.after.s == 'a' || value.after.id == 1", "'??' == value.after.s || value.after.s.contains('urgent')",
			"value.?after.orValue({}).id == 1", "[value.before, value.after].exists(r, r != null && r.id == 1)",
			"value.after.l == '??' && value.after.h == '??'", "value.after.?s.orValue('') == '??'", "topic == 'events' && value.op == 'u'",
			"value.op == 'u' ? true : value.after.s == 'a'",
		},
		"filtered": {
			"value.after.s == null", "value.after.s == 'a' && value.after.id == 2", "value.after.s != '??' && size(value.after.s) > 0",
			"value.after.s == 'a' && value.after.x == 1", "value.op == 'd' || value.after.s == 'a' && value.after.x == 1",
		},
	} {
		for _, when := range conditions {
			t.Run(when, func(t *testing.T) { expect(t, routedBy(when), Upsert, update+want) })
		}
	}
}

func TestWhenRoutesTheRecordsAroundAPlaceholder(t *testing.T) {
	expect(t, routedBy("value.after.s == 'a'"), Append, `
		{"op":"u","after":{"id":1,"s":"a","t":"??"}} -> 1
		{"op":"u","after":{"id":2,"s":"??"}} -> !REPLICA IDENTITY FULL
		{"op":"u","after":{"id":3,"s":"b","t":"??"}} -> filtered
		{"op":"u","before":{"t":"??"},"after":{"t":"??","x":0,"s":"a","id":4}} -> 4
		{"op":"u","after":["??"]} -> !expected an object
		{"op":"m"} -> filtered
		{ -> !decode
		tombstone -> filtered`)
}

func TestWhenDoesNotRouteByAPlaceholderInBefore(t *testing.T) {
	expect(t, routedBy("value.before.s != 'a'"), Upsert, `{"op":"d","before":{"id":1,"s":"??"}} -> !contract(when) it needs`)
}

func TestWhenHasAStepLimitBesideAPlaceholder(t *testing.T) {
	expect(t, routedBy("value.after.l.exists(a, value.after.l.exists(b, a < b))"), Upsert,
		`{"op":"u","after":{"id":1,"s":"??","l":[`+strings.Repeat("1,", 500)+`1]}} -> !contract(when) it takes more than`)
}
