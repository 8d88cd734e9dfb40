"""Client for Whence, which maps timestamps to Kafka offsets. The generated messages are in whence.v1."""

from whence.client import Client, LookupFailed
from whence.connection import Target

__all__ = ["Client", "LookupFailed", "Target"]
