"""Adds a bearer token to every call. gRPC's call credentials would require TLS, which a sidecar may provide."""

from collections.abc import Callable
from typing import Any

import grpc


class _Details(grpc.ClientCallDetails):
    def __init__(self, original: grpc.ClientCallDetails, token: str) -> None:
        self.method = original.method
        self.timeout = original.timeout
        self.metadata = (*(original.metadata or ()), ("authorization", f"Bearer {token}"))
        self.credentials = original.credentials
        self.wait_for_ready = original.wait_for_ready
        self.compression = original.compression


class BearerToken(
    grpc.UnaryUnaryClientInterceptor, grpc.UnaryStreamClientInterceptor, grpc.StreamStreamClientInterceptor
):
    def __init__(self, token: str) -> None:
        self._token = token

    def _intercept(self, continuation: Callable[..., Any], details: grpc.ClientCallDetails, request: Any) -> Any:
        return continuation(_Details(details, self._token), request)

    intercept_unary_unary: Any = _intercept
    intercept_unary_stream: Any = _intercept
    intercept_stream_stream: Any = _intercept
