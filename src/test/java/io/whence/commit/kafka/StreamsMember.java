package io.whence.commit.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.KafkaBroker;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.awaitility.Awaitility;

/** A member of a Streams group that sends the protocol's heartbeats without the Streams library. */
final class StreamsMember implements AutoCloseable {

  private static final short VERSION = 0;

  private final RawConnection connection;
  private final String group;
  private final String id = Uuid.randomUuid().toString();
  private int epoch;

  StreamsMember(KafkaBroker broker, String group) throws IOException {
    connection = new RawConnection(broker, "reader-of-" + group);
    this.group = group;
  }

  /** Joins with a topology that reads one topic, and waits for its tasks. */
  void join(String topic) {
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .until(
            () -> {
              var request =
                  new StreamsGroupHeartbeatRequestData()
                      .setGroupId(group)
                      .setMemberId(id)
                      .setMemberEpoch(epoch);
              var response = send(epoch == 0 ? joining(request, topic) : request);
              assertThat(response.errorCode()).as("%s", response).isZero();
              epoch = response.memberEpoch();
              return response.activeTasks() != null && !response.activeTasks().isEmpty();
            });
  }

  private StreamsGroupHeartbeatRequestData joining(
      StreamsGroupHeartbeatRequestData request, String topic) {
    var subtopology =
        new StreamsGroupHeartbeatRequestData.Subtopology()
            .setSubtopologyId("0")
            .setSourceTopics(List.of(topic));
    return request
        .setProcessId(id)
        .setRebalanceTimeoutMs(60_000)
        .setActiveTasks(List.of())
        .setStandbyTasks(List.of())
        .setWarmupTasks(List.of())
        .setTopology(
            new StreamsGroupHeartbeatRequestData.Topology().setSubtopologies(List.of(subtopology)));
  }

  private StreamsGroupHeartbeatResponseData send(StreamsGroupHeartbeatRequestData request)
      throws IOException {
    return (StreamsGroupHeartbeatResponseData)
        connection.send(new StreamsGroupHeartbeatRequest(request, VERSION));
  }

  @Override
  public void close() throws IOException {
    connection.close();
  }
}
