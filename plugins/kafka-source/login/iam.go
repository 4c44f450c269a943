package login

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/credentials/stscreds"
	"github.com/aws/aws-sdk-go-v2/service/sts"
	"github.com/twmb/franz-go/pkg/sasl"
	msk "github.com/twmb/franz-go/pkg/sasl/aws"
)

// sessionName stays the same over renewals: MSK ends a connection whose
// principal changes when it logs in again.
const sessionName = "twg"

// iam asks AWS for credentials through client; nil: the SDK's own.
func (s *SASL) iam(client config.HTTPClient) sasl.Mechanism {
	chain := &awsChain{profile: s.Profile, role: s.RoleARN, client: client}
	return iamLogin{msk.ManagedStreamingIAM(chain.auth)}
}

// iamLogin explains the one way in which signing fails.
type iamLogin struct{ sasl.Mechanism }

// Authenticate implements sasl.Mechanism.
func (l iamLogin) Authenticate(ctx context.Context, host string) (sasl.Session, []byte, error) {
	session, first, err := l.Mechanism.Authenticate(ctx, host)
	if err != nil && !errors.Is(err, ErrCredentials) {
		err = unusable("%v; set AWS_REGION", err)
	}
	return session, first, err
}

// awsChain finds credentials where the AWS tools do.
type awsChain struct {
	profile, role string
	client        config.HTTPClient

	mu sync.Mutex
	// renewing is kept only if it renews its credentials by itself. Those in a
	// file are read again for each login.
	renewing aws.CredentialsProvider
}

func (c *awsChain) auth(ctx context.Context) (msk.Auth, error) {
	ctx, cancel := context.WithTimeout(ctx, attemptTimeout)
	defer cancel()
	found, err := c.retrieve(ctx)
	if err != nil {
		return msk.Auth{}, noAWSCredentials(err.Error())
	}
	return msk.Auth{AccessKey: found.AccessKeyID, SecretKey: found.SecretAccessKey, SessionToken: found.SessionToken, UserAgent: "twg"}, nil
}

func noAWSCredentials(why string) error {
	return unusable("AWS: %s; give twg a role, sasl.profile, or AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY", why)
}

func (c *awsChain) retrieve(ctx context.Context) (found aws.Credentials, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.renewing == nil {
		if c.renewing, err = c.load(ctx); err != nil {
			return found, fmt.Errorf("load configuration: %w", err)
		}
	}
	if found, err = c.renewing.Retrieve(ctx); err != nil || !found.CanExpire {
		c.renewing = nil
	}
	return found, err
}

func (c *awsChain) load(ctx context.Context) (aws.CredentialsProvider, error) {
	cfg, err := config.LoadDefaultConfig(ctx,
		config.WithHTTPClient(c.client),
		config.WithSharedConfigProfile(c.profile),
		config.WithDefaultRegion("aws-global"), // for STS; a broker's region is in its name
		config.WithCredentialsCacheOptions(renewEarly),
		config.WithAssumeRoleCredentialOptions(nameSession),
		config.WithWebIdentityRoleCredentialOptions(nameWebSession))
	if err != nil || c.role == "" {
		return cfg.Credentials, err
	}
	return aws.NewCredentialsCache(stscreds.NewAssumeRoleProvider(sts.NewFromConfig(cfg), c.role, nameSession), renewEarly), nil
}

func renewEarly(o *aws.CredentialsCacheOptions) { o.ExpiryWindow = 5 * time.Minute }

func nameSession(o *stscreds.AssumeRoleOptions) {
	o.RoleSessionName = cmp.Or(o.RoleSessionName, sessionName)
}

func nameWebSession(o *stscreds.WebIdentityRoleOptions) {
	o.RoleSessionName = cmp.Or(o.RoleSessionName, sessionName)
}
