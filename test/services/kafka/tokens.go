package kafka

import (
	"strconv"

	"github.com/twg-io/twg/test/services/daemon"
)

// TokenAddr is where the broker takes OAUTHBEARER logins, if Config.Tokens is set.
func (n *Node) TokenAddr() string { return n.tokenAddr }

func (n *Node) listenForTokens(set map[string]string) error {
	port, err := daemon.FreePort()
	if err != nil {
		return err
	}
	n.tokenAddr = "127.0.0.1:" + strconv.Itoa(port)
	set["listeners"] += ",TOKENS://" + n.tokenAddr
	set["listener.security.protocol.map"] += ",TOKENS:SASL_PLAINTEXT"
	set["sasl.enabled.mechanisms"] = "OAUTHBEARER"
	set["connections.max.reauth.ms"] = "4000"
	set["listener.name.tokens.oauthbearer.sasl.jaas.config"] = `org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="broker";`
	return nil
}
