package io.whence.commit.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.KafkaBroker;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.awaitility.Awaitility;

/** A member of a Streams group that sends the protocol's heartbeats without the Streams library. */
final class StreamsMember implements AutoCloseable {
  private static final ApiKeys API = ApiKeys.STREAMS_GROUP_HEARTBEAT;
  private static final short VERSION = 0;

  private final Socket socket;
  private final String group;
  private final String id = Uuid.randomUuid().toString();
  private int epoch;

  StreamsMember(KafkaBroker broker, String group) throws IOException {
    URI address = URI.create("kafka://" + broker.bootstrapServers());
    socket = new Socket(address.getHost(), address.getPort());
    socket.setSoTimeout(60_000);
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
    RequestHeader header = new RequestHeader(API, VERSION, "reader-of-" + group, 0);
    ByteBuffer bytes =
        new StreamsGroupHeartbeatRequest(request, VERSION).serializeWithHeader(header);
    ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + bytes.remaining());
    socket.getOutputStream().write(frame.putInt(bytes.remaining()).put(bytes).array());
    DataInputStream in = new DataInputStream(socket.getInputStream());
    ByteBuffer response = ByteBuffer.wrap(in.readNBytes(in.readInt()));
    return (StreamsGroupHeartbeatResponseData)
        AbstractResponse.parseResponse(response, header).data();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
