from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class NodeState(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    NODE_STATE_UNSPECIFIED: _ClassVar[NodeState]
    NODE_STATE_WARMING: _ClassVar[NodeState]
    NODE_STATE_SERVING: _ClassVar[NodeState]
    NODE_STATE_DEGRADED: _ClassVar[NodeState]
    NODE_STATE_UNREACHABLE: _ClassVar[NodeState]
NODE_STATE_UNSPECIFIED: NodeState
NODE_STATE_WARMING: NodeState
NODE_STATE_SERVING: NodeState
NODE_STATE_DEGRADED: NodeState
NODE_STATE_UNREACHABLE: NodeState

class ListNodesRequest(_message.Message):
    __slots__ = ("source",)
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    source: str
    def __init__(self, source: _Optional[str] = ...) -> None: ...

class ListNodesResponse(_message.Message):
    __slots__ = ("nodes",)
    NODES_FIELD_NUMBER: _ClassVar[int]
    nodes: _containers.RepeatedCompositeFieldContainer[NodeDescription]
    def __init__(self, nodes: _Optional[_Iterable[_Union[NodeDescription, _Mapping]]] = ...) -> None: ...

class NodeDescription(_message.Message):
    __slots__ = ("source", "cluster", "node_id", "address", "zone", "local", "state", "replica_count", "warming_replica_count", "lag_offset_count", "max_staleness_ms", "problem")
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    CLUSTER_FIELD_NUMBER: _ClassVar[int]
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    ADDRESS_FIELD_NUMBER: _ClassVar[int]
    ZONE_FIELD_NUMBER: _ClassVar[int]
    LOCAL_FIELD_NUMBER: _ClassVar[int]
    STATE_FIELD_NUMBER: _ClassVar[int]
    REPLICA_COUNT_FIELD_NUMBER: _ClassVar[int]
    WARMING_REPLICA_COUNT_FIELD_NUMBER: _ClassVar[int]
    LAG_OFFSET_COUNT_FIELD_NUMBER: _ClassVar[int]
    MAX_STALENESS_MS_FIELD_NUMBER: _ClassVar[int]
    PROBLEM_FIELD_NUMBER: _ClassVar[int]
    source: str
    cluster: str
    node_id: str
    address: str
    zone: str
    local: bool
    state: NodeState
    replica_count: int
    warming_replica_count: int
    lag_offset_count: int
    max_staleness_ms: int
    problem: str
    def __init__(self, source: _Optional[str] = ..., cluster: _Optional[str] = ..., node_id: _Optional[str] = ..., address: _Optional[str] = ..., zone: _Optional[str] = ..., local: bool = ..., state: _Optional[_Union[NodeState, str]] = ..., replica_count: _Optional[int] = ..., warming_replica_count: _Optional[int] = ..., lag_offset_count: _Optional[int] = ..., max_staleness_ms: _Optional[int] = ..., problem: _Optional[str] = ...) -> None: ...
