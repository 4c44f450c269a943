package expr

import (
	"fmt"
	"strings"
	"sync"
	"time"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/overloads"
	"cel.dev/cel-go/common/types"
)

// zonedGetters maps the functions that take a zone to their overloads.
var zonedGetters = map[string]string{
	overloads.TimeGetFullYear:     overloads.TimestampToYearWithTz,
	overloads.TimeGetMonth:        overloads.TimestampToMonthWithTz,
	overloads.TimeGetDayOfYear:    overloads.TimestampToDayOfYearWithTz,
	overloads.TimeGetDayOfMonth:   overloads.TimestampToDayOfMonthZeroBasedWithTz,
	overloads.TimeGetDate:         overloads.TimestampToDayOfMonthOneBasedWithTz,
	overloads.TimeGetDayOfWeek:    overloads.TimestampToDayOfWeekWithTz,
	overloads.TimeGetHours:        overloads.TimestampToHoursWithTz,
	overloads.TimeGetMinutes:      overloads.TimestampToMinutesWithTz,
	overloads.TimeGetSeconds:      overloads.TimestampToSecondsWithTz,
	overloads.TimeGetMilliseconds: overloads.TimestampToMillisecondsWithTz,
}

// zoneFunctions replace CEL's own, which read the zone's file for every call.
func zoneFunctions() (out []cel.EnvOption) {
	for name, id := range zonedGetters {
		get := func(t, zone Val) Val { return getInZone(name, t.(types.Timestamp), zone.(types.String)) }
		out = append(out, cel.Function(name, cel.MemberOverload(id, []*cel.Type{cel.TimestampType, cel.StringType}, cel.IntType, cel.BinaryBinding(get))))
	}
	return out
}

func getInZone(getter string, t types.Timestamp, zone types.String) Val {
	if strings.Contains(string(zone), ":") { // an offset
		return t.Receive(getter, "", []Val{zone})
	}
	location, err := zones.load(string(zone))
	if err != nil {
		return types.WrapErr(err)
	}
	return types.Timestamp{Time: t.In(location)}.Receive(getter, "", nil)
}

// maxZones is more than there are. Names may come from records, and have endless spellings as paths.
const maxZones = 1024

var zones = zoneCache{byName: map[string]*time.Location{}}

type zoneCache struct {
	mu     sync.Mutex
	byName map[string]*time.Location
}

func (c *zoneCache) load(name string) (*time.Location, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if zone := c.byName[name]; zone != nil {
		return zone, nil
	}
	name = strings.Clone(name) // or it could keep a record's whole text alive
	zone, err := time.LoadLocation(name)
	if err != nil {
		return nil, fmt.Errorf("unknown time zone %.60q", name)
	}
	if len(c.byName) == maxZones {
		clear(c.byName)
	}
	c.byName[name] = zone
	return zone, nil
}

// zoneLiterals finds a misspelled zone before it fails every record.
type zoneLiterals struct{}

func (zoneLiterals) Name() string { return "twg.zone_literals" }

func (zoneLiterals) Validate(_ *cel.Env, _ cel.ValidatorConfig, tree *ast.AST, issues *cel.Issues) {
	ast.PostOrderVisit(tree.Expr(), ast.NewExprVisitor(func(e ast.Expr) {
		name, args := e.AsCall().FunctionName(), e.AsCall().Args()
		if zonedGetters[name] == "" || len(args) != 1 {
			return
		}
		if zone, ok := args[0].AsLiteral().(types.String); ok && types.IsError(getInZone(name, types.Timestamp{}, zone)) {
			issues.ReportErrorAtID(args[0].ID(), `unknown time zone %.60q; use an IANA name such as "Europe/Paris", or an offset such as "+01:00"`, zone)
		}
	}))
}
