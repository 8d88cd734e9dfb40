package whence

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"
)

// ServiceConfig lets gRPC retry lookups on UNAVAILABLE. Commits and watches only wait for a connection; the caller
// must retry them.
const ServiceConfig = `{
  "loadBalancingConfig": [{"round_robin": {}}],
  "retryThrottling": {"maxTokens": 100, "tokenRatio": 0.1},
  "methodConfig": [{
    "name": [
      {"service": "whence.v1.ResolverService"},
      {"service": "whence.v1.LogService", "method": "Read"},
      {"service": "whence.v1.LogService", "method": "ListTopics"},
      {"service": "whence.v1.LogService", "method": "DescribeTopic"},
      {"service": "whence.v1.GroupOffsetsService", "method": "FetchOffset"},
      {"service": "whence.v1.GroupOffsetsService", "method": "GetGroupLag"},
      {"service": "whence.v1.GroupOffsetsService", "method": "ListGroups"}
    ],
    "waitForReady": true,
    "retryPolicy": {
      "maxAttempts": 4,
      "initialBackoff": "0.2s",
      "maxBackoff": "2s",
      "backoffMultiplier": 2,
      "retryableStatusCodes": ["UNAVAILABLE"]
    }
  }, {
    "name": [
      {"service": "whence.v1.ResolverService", "method": "WatchTimestamp"},
      {"service": "whence.v1.GroupOffsetsService", "method": "CommitOffset"}
    ],
    "waitForReady": true
  }]
}`

// Target is a server address and credentials. Any PEM file enables TLS. Token defaults to WHENCE_TOKEN.
type Target struct {
	Server                 string
	TLS                    bool
	TLSCA, TLSCert, TLSKey string
	Token                  string
	// ConnectTimeout limits a Client's wait for its first connection. The default is five seconds.
	ConnectTimeout time.Duration
}

// ErrHalfCertificate reports that only one of TLSCert and TLSKey is set.
var ErrHalfCertificate = errors.New("the TLS certificate and key must be used together")

// Open returns a connection that connects on its first call.
func (t Target) Open() (*grpc.ClientConn, error) {
	creds, err := t.credentials()
	if err != nil {
		return nil, err
	}
	reconnect := backoff.DefaultConfig
	reconnect.MaxDelay = 2 * time.Second
	return grpc.NewClient(t.Server,
		grpc.WithTransportCredentials(creds),
		grpc.WithPerRPCCredentials(bearerToken(strings.TrimSpace(cmp.Or(t.Token, os.Getenv("WHENCE_TOKEN"))))),
		grpc.WithDefaultServiceConfig(ServiceConfig),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(16<<20)),
		grpc.WithConnectParams(grpc.ConnectParams{Backoff: reconnect, MinConnectTimeout: 20 * time.Second}),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 30 * time.Second}))
}

func (t Target) credentials() (credentials.TransportCredentials, error) {
	if (t.TLSCert == "") != (t.TLSKey == "") {
		return nil, ErrHalfCertificate
	}
	if !t.TLS && t.TLSCA == "" && t.TLSCert == "" {
		return insecure.NewCredentials(), nil
	}
	config := &tls.Config{}
	if t.TLSCA != "" {
		ca, err := os.ReadFile(t.TLSCA)
		if err != nil {
			return nil, err
		}
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(ca) {
			return nil, fmt.Errorf("%s contains no PEM certificate", t.TLSCA)
		}
	}
	if t.TLSCert != "" {
		own, err := tls.LoadX509KeyPair(t.TLSCert, t.TLSKey)
		if err != nil {
			return nil, err
		}
		config.Certificates = []tls.Certificate{own}
	}
	return credentials.NewTLS(config), nil
}

type bearerToken string

func (t bearerToken) GetRequestMetadata(context.Context, ...string) (map[string]string, error) {
	if t == "" {
		return nil, nil
	}
	return map[string]string{"authorization": "Bearer " + string(t)}, nil
}

// RequireTransportSecurity is false because a sidecar may provide TLS.
func (bearerToken) RequireTransportSecurity() bool { return false }
