"""The library's channel, and the stubs that this example uses."""

import grpc
from grpc_health.v1 import health_pb2_grpc
from whence.connection import SERVICE_CONFIG, Target
from whence.v1 import group_offsets_service_pb2_grpc, log_service_pb2_grpc, resolver_service_pb2_grpc

__all__ = ["SERVICE_CONFIG", "Stubs", "Target"]


class Stubs:
    """The stubs of all services. Thread-safe, as the channel is."""

    def __init__(self, channel: grpc.Channel):
        self.resolver = resolver_service_pb2_grpc.ResolverServiceStub(channel)
        self.logs = log_service_pb2_grpc.LogServiceStub(channel)
        self.groups = group_offsets_service_pb2_grpc.GroupOffsetsServiceStub(channel)
        self.health = health_pb2_grpc.HealthStub(channel)
