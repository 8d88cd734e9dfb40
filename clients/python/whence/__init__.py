"""Client for Whence, which maps timestamps to Kafka offsets. The generated messages are in whence.v1."""

from whence.client import Client, LookupFailed
from whence.connection import Target
from whence.consumer import SeekOnce
from whence.errors import CallFailed, CommitFailed, RecordsOmitted, ServerTooOld
from whence.records import Record, Records
from whence.results import (
    Committed,
    GroupLag,
    Marks,
    PartitionLag,
    PlannedOffset,
    ResetPlan,
    StartOffset,
    TopicPartition,
    Window,
    WindowRange,
)

__all__ = [
    "CallFailed",
    "Client",
    "CommitFailed",
    "Committed",
    "GroupLag",
    "LookupFailed",
    "Marks",
    "PartitionLag",
    "PlannedOffset",
    "Record",
    "Records",
    "RecordsOmitted",
    "ResetPlan",
    "SeekOnce",
    "ServerTooOld",
    "StartOffset",
    "Target",
    "TopicPartition",
    "Window",
    "WindowRange",
]
