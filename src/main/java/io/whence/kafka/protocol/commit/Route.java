package io.whence.kafka.protocol.commit;

import java.util.List;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;

/**
 * Identifies the broker to send a request to: the coordinator of a group or transactional ID, or
 * the leader of partition 0 of a topic (the only partition that {@link PartitionClient} uses).
 */
record Route(Kind kind, String name) {
  enum Kind {
    GROUP,
    TRANSACTION,
    TOPIC
  }

  static Route group(String group) {
    return new Route(Kind.GROUP, group);
  }

  AbstractRequest.Builder<?> lookupRequest() {
    if (kind == Kind.TOPIC) {
      return MetadataRequest.Builder.forTopicNames(List.of(name), false);
    }
    CoordinatorType type = kind == Kind.GROUP ? CoordinatorType.GROUP : CoordinatorType.TRANSACTION;
    return new FindCoordinatorRequest.Builder(
        new FindCoordinatorRequestData().setKeyType(type.id()).setCoordinatorKeys(List.of(name)));
  }

  Endpoint endpoint(AbstractResponse response) {
    if (response instanceof FindCoordinatorResponse coordinatorResponse) {
      var coordinator = coordinatorResponse.coordinators().get(0);
      Errors.forCode(coordinator.errorCode()).maybeThrow();
      return new Endpoint(
          new Node(coordinator.nodeId(), coordinator.host(), coordinator.port()), Uuid.ZERO_UUID);
    }
    MetadataResponse metadata = (MetadataResponse) response;
    for (var topic : metadata.data().topics()) {
      Errors.forCode(topic.errorCode()).maybeThrow();
      for (var partition : topic.partitions()) {
        Node leader = metadata.brokersById().get(partition.leaderId());
        if (partition.partitionIndex() == 0 && leader != null) {
          return new Endpoint(leader, topic.topicId());
        }
      }
    }
    throw new LeaderNotAvailableException("topic '" + name + "' has no leader");
  }
}
