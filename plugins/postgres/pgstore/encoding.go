package pgstore

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/twg-io/twg/plugins/postgres/verdict"
	"github.com/twg-io/twg/sdk"
)

// nameUnencodable says which stream has made a statement about many fail. The server only gives the character's bytes.
func nameUnencodable(err error, streams []sdk.Stream) error {
	if verdict.Code(err) != verdict.Untranslatable {
		return err
	}
	isQuoted := func(r rune) bool {
		return r >= utf8.RuneSelf && strings.Contains(err.Error(), fmt.Sprintf("%# x", string(r)))
	}
	for _, s := range streams {
		if strings.ContainsFunc(s.Cluster+s.Topic+s.Incarnation, isQuoted) {
			return fmt.Errorf("the database's encoding cannot hold the name of %s; use a database in UTF8, or rename that if no sink has its records yet: %w", s, err)
		}
	}
	return err
}
