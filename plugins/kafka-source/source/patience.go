package source

import (
	"crypto/tls"
	"errors"
	"net"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/twg-io/twg/plugins/kafka-source/login"
	"github.com/twg-io/twg/plugins/kafka-source/recordbatch"
)

// patience is how long an error is retried before the pipeline halts.
type patience uint8

const (
	forever     patience = iota
	forAWhile            // for retry_timeout
	forFewTries          // fewTries times in a row
	never
)

const fewTries = 5

// rule says what to do about some errors, whichever request met them.
type rule struct {
	patience patience
	errs     []error
	advice   string
}

var (
	errDamaged = errors.New("damaged batch")
	errTLS     = errors.New("TLS handshake refused")
)

// rules is the one list of passing and lasting errors. The plugin's page has
// the same table.
var rules = []*rule{
	{forever, []error{kerr.RebalanceInProgress, kerr.IllegalGeneration, kerr.UnknownMemberID, kerr.MemberIDRequired, kerr.StaleMemberEpoch, kerr.FencedMemberEpoch}, "the group is changing"},
	{forever, []error{kerr.UnknownServerError, kerr.BrokerNotAvailable, kerr.FencedLeaderEpoch, kerr.RebootstrapRequired}, "if it lasts, see the broker's log"},
	{forever, []error{kerr.UnknownTopicID}, "the topic is new or gone; if it lasts, check that all addresses lead to one cluster, and restart twg"},
	{forever, []error{kerr.OffsetOutOfRange}, "a gap is reported once the log's bounds or leader epochs confirm it"},
	{forever, []error{kerr.InconsistentGroupProtocol}, "the name belongs to a share group or a Connect cluster, or to consumers that share out its partitions in another way: name another group, or stop such consumers; twg then skips what they have consumed, unless on_seek = \"ignore\""},
	{forever, []error{kerr.GroupMaxSizeReached}, "the group is full: stop a member, or raise group.max.size"},
	{forever, []error{kerr.UnreleasedInstanceID}, "a member with this instance_id is running, or its session has not ended yet"},
	{forever, []error{login.ErrIssuerDown}, "check that sasl.token_url can be reached"},
	{forAWhile, []error{kerr.TopicAuthorizationFailed}, "allow the user READ on the topic"},
	{forAWhile, []error{kerr.GroupAuthorizationFailed}, "allow the user READ on the group"},
	{forAWhile, []error{kerr.GroupIDNotFound}, "if the name belongs to a share group or a Connect cluster, name another group"},
	{forAWhile, []error{kerr.ClusterAuthorizationFailed}, "allow the user to use the cluster"},
	{forAWhile, []error{kerr.SaslAuthenticationFailed}, "the broker refuses the credentials: check sasl and whether a token has expired; a changed password needs a restart"},
	{forAWhile, []error{kerr.UnsupportedSaslMechanism}, "the listener does not offer that login: check sasl.mechanism and the port"},
	{forAWhile, []error{kerr.IllegalSaslState}, "the login has expired, or the listener takes none: check the credentials and the port"},
	{forAWhile, []error{login.ErrCredentials}, "files and issuers are asked again for each attempt; a changed setting needs a restart"},
	{forAWhile, []error{errTLS}, "check the certificates in tls, and the broker's"},
	{forFewTries, []error{errDamaged, kerr.CorruptMessage}, "check the broker's log files and any proxy on the way"},
	{never, []error{recordbatch.ErrOldFormat}, "twg reads only what was written with message.format.version 0.11 or later; to pass all older records, give twg reset a time after that was raised"},
	{never, []error{kerr.InvalidSessionTimeout}, "set session_timeout between the brokers' group.min.session.timeout.ms and group.max.session.timeout.ms (6s and 30m by default)"},
	{never, []error{kerr.InvalidGroupID}, "correct group"},
	{never, []error{kerr.FencedInstanceID}, "another member has taken this instance_id: give each host its own; before Kafka 2.7 a broker's restart can cause this too: then restart twg"},
	{never, []error{kerr.UnsupportedAssignor}, `add uniform to the brokers' group.consumer.assignors, or set group_protocol to "classic"`},
	{never, []error{kerr.OffsetMetadataTooLarge}, "raise the brokers' offset.metadata.max.bytes"},
}

// The rules for what the list does not name.
var (
	// outage: no answer, or a code that the protocol calls retriable.
	outage = &rule{patience: forever}
	// unexpected: any other code.
	unexpected = &rule{patience: forAWhile, advice: "see the broker's log"}
)

func ruleFor(err error) *rule {
	if isTLSRefusal(err) {
		err = errTLS
	}
	for _, r := range rules {
		if slices.ContainsFunc(r.errs, func(e error) bool { return errors.Is(err, e) }) {
			return r
		}
	}
	if code, ok := errors.AsType[*kerr.Error](err); ok && !code.Retriable {
		return unexpected
	}
	return outage
}

// isTLSRefusal reports whether either side has rejected the other's handshake.
func isTLSRefusal(err error) bool {
	_, ours := errors.AsType[*tls.CertificateVerificationError](err)
	alert, ok := errors.AsType[*net.OpError](err)
	return ours || ok && alert.Op == "remote error"
}

// hint is the advice as the end of a message.
func (r *rule) hint() string {
	if r.advice == "" {
		return ""
	}
	return " (" + r.advice + ")"
}
