"""Creates channels with a retry policy, TLS and a bearer token."""

import dataclasses
import json
import os
import pathlib
from typing import Any

import grpc

from whence._bearer import BearerToken

GROUPS = "whence.v1.GroupOffsetsService"
LOGS = "whence.v1.LogService"
RESOLVER = "whence.v1.ResolverService"

# gRPC retries lookups on UNAVAILABLE. Commits and watches only wait for a connection; the caller must retry them.
SERVICE_CONFIG: dict[str, Any] = {
    "loadBalancingConfig": [{"round_robin": {}}],
    "retryThrottling": {"maxTokens": 100, "tokenRatio": 0.1},
    "methodConfig": [
        {
            "name": [
                {"service": RESOLVER},
                *({"service": LOGS, "method": method} for method in ("Read", "ListTopics", "DescribeTopic")),
                *({"service": GROUPS, "method": method} for method in ("FetchOffset", "GetGroupLag", "ListGroups")),
            ],
            "waitForReady": True,
            "retryPolicy": {
                "maxAttempts": 4,
                "initialBackoff": "0.2s",
                "maxBackoff": "2s",
                "backoffMultiplier": 2,
                "retryableStatusCodes": ["UNAVAILABLE"],
            },
        },
        {
            "name": [
                {"service": RESOLVER, "method": "WatchTimestamp"},
                {"service": GROUPS, "method": "CommitOffset"},
            ],
            "waitForReady": True,
        },
    ],
}


@dataclasses.dataclass(frozen=True)
class Target:
    """A server address and credentials. Any PEM file enables TLS. The token defaults to WHENCE_TOKEN.

    A Client fails if its first connection takes `connect_timeout` seconds. Later, calls wait out an outage.
    """

    server: str
    tls: bool = False
    tls_ca: str | None = None
    tls_cert: str | None = None
    tls_key: str | None = None
    token: str | None = dataclasses.field(default=None, repr=False)
    connect_timeout: float = 5

    def __post_init__(self) -> None:
        if (self.tls_cert is None) != (self.tls_key is None):
            raise ValueError("the TLS certificate and key must be used together")

    def open(self) -> grpc.Channel:
        """Returns a channel that connects on its first call."""
        token = (os.environ.get("WHENCE_TOKEN", "") if self.token is None else self.token).strip()
        channel = self._channel()
        return grpc.intercept_channel(channel, BearerToken(token)) if token else channel

    def _channel(self) -> grpc.Channel:
        options = [
            ("grpc.service_config", json.dumps(SERVICE_CONFIG)),
            ("grpc.keepalive_time_ms", 30_000),
            ("grpc.max_reconnect_backoff_ms", 2_000),
            ("grpc.max_receive_message_length", 16 << 20),
        ]
        if not self.tls and self.tls_ca is None and self.tls_cert is None:
            return grpc.insecure_channel(self.server, options)
        credentials = grpc.ssl_channel_credentials(_read(self.tls_ca), _read(self.tls_key), _read(self.tls_cert))
        return grpc.secure_channel(self.server, credentials, options)


def _read(path: str | None) -> bytes | None:
    return None if path is None else pathlib.Path(path).read_bytes()
