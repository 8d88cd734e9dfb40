package io.whence.commit.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.KafkaBroker;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.SyncGroupRequest;

/** Sends requests that Kafka's clients cannot. */
final class RawConnection implements AutoCloseable {
  private final Socket socket;
  private final String clientId;

  RawConnection(KafkaBroker broker, String clientId) throws IOException {
    URI address = URI.create("kafka://" + broker.bootstrapServers());
    socket = new Socket(address.getHost(), address.getPort());
    socket.setSoTimeout(60_000);
    this.clientId = clientId;
  }

  /** Becomes the only member of a classic group, with the given bytes as its assignment. */
  void join(String group, byte[] assignment) throws IOException {
    var join =
        new JoinGroupRequestData()
            .setGroupId(group)
            .setProtocolType("consumer")
            .setSessionTimeoutMs(300_000)
            .setRebalanceTimeoutMs(60_000);
    join.protocols().add(new JoinGroupRequestProtocol().setName("range"));
    var joined = (JoinGroupResponseData) send(new JoinGroupRequest(join, (short) 3));
    var own =
        new SyncGroupRequestAssignment().setMemberId(joined.memberId()).setAssignment(assignment);
    var sync =
        new SyncGroupRequestData()
            .setGroupId(group)
            .setMemberId(joined.memberId())
            .setGenerationId(joined.generationId())
            .setAssignments(List.of(own));
    assertThat(((SyncGroupResponseData) send(new SyncGroupRequest(sync, (short) 2))).errorCode())
        .isZero();
  }

  ApiMessage send(AbstractRequest request) throws IOException {
    RequestHeader header = new RequestHeader(request.apiKey(), request.version(), clientId, 0);
    ByteBuffer bytes = request.serializeWithHeader(header);
    ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + bytes.remaining());
    socket.getOutputStream().write(frame.putInt(bytes.remaining()).put(bytes).array());
    DataInputStream in = new DataInputStream(socket.getInputStream());
    return AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header)
        .data();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
