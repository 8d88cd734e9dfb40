package io.whence.bench.lookup;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.ResponseHeader;

/**
 * Sends serialized ListOffsets requests over one socket, which gives a broker's lookup latency
 * without client overhead. Thread safety: single-writer.
 */
public final class KafkaSocket implements AutoCloseable {
  private static final ApiKeys API = ApiKeys.LIST_OFFSETS;
  private static final short VERSION = 8;
  private static final int TIME_LIMIT_MS = 60_000;

  private final Socket socket;
  private final DataInputStream in;
  private final List<byte[]> requests;
  private byte[] response = {};

  /** Each inner list becomes one request. */
  public KafkaSocket(int port, List<List<LookupRequest>> lookups) {
    this.requests = lookups.stream().map(KafkaSocket::request).toList();
    try {
      socket = new Socket(InetAddress.getLoopbackAddress(), port);
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(TIME_LIMIT_MS);
      in = new DataInputStream(new java.io.BufferedInputStream(socket.getInputStream(), 1 << 16));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Serializes one request. */
  public static byte[] request(List<LookupRequest> lookups) {
    Map<TopicPartition, ListOffsetsPartition> partitions = new HashMap<>();
    for (LookupRequest lookup : lookups) {
      for (int i = 0; i < lookup.partitions(); i++) {
        TopicPartition partition = lookup.partition(i);
        partitions.put(
            partition,
            new ListOffsetsPartition()
                .setPartitionIndex(partition.partition())
                .setTimestamp(lookup.timestampMs()));
      }
    }
    ListOffsetsRequest message =
        ListOffsetsRequest.Builder.forConsumer(true, IsolationLevel.READ_UNCOMMITTED)
            .setTargetTimes(ListOffsetsRequest.toListOffsetsTopics(partitions))
            .build(VERSION);
    return frame(message);
  }

  private static RequestHeader header(AbstractRequest request) {
    return new RequestHeader(request.apiKey(), request.version(), "load", 0);
  }

  private static byte[] frame(AbstractRequest request) {
    ByteBuffer bytes = request.serializeWithHeader(header(request));
    ByteBuffer framed = ByteBuffer.allocate(Integer.BYTES + bytes.remaining());
    return framed.putInt(bytes.remaining()).put(bytes).array();
  }

  AbstractResponse exchange(AbstractRequest request) {
    try {
      socket.getOutputStream().write(frame(request));
      return AbstractResponse.parseResponse(
          ByteBuffer.wrap(in.readNBytes(in.readInt())), header(request));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Sends the request with this index and waits for the response. */
  void send(int index) throws IOException {
    send(requests.get(index));
  }

  /** Sends a serialized request and waits for the response. */
  public void send(byte[] request) throws IOException {
    socket.getOutputStream().write(request);
    response = in.readNBytes(in.readInt());
  }

  /** Returns a lookup's offsets in the last response, in partition order. */
  public long[] offsets(LookupRequest lookup) {
    ByteBuffer bytes = ByteBuffer.wrap(response);
    ResponseHeader.parse(bytes, API.responseHeaderVersion(VERSION));
    ListOffsetsResponseData data =
        new ListOffsetsResponseData(new ByteBufferAccessor(bytes), VERSION);
    Map<Integer, Long> offsets = new HashMap<>();
    data.topics().removeIf(topic -> !topic.name().equals(lookup.plan().topic()));
    for (ListOffsetsPartitionResponse partition : data.topics().get(0).partitions()) {
      if (partition.errorCode() != 0) {
        throw new IllegalStateException("Kafka returned an error: " + partition);
      }
      offsets.put(partition.partitionIndex(), partition.offset());
    }
    long[] inOrder = new long[lookup.partitions()];
    for (int i = 0; i < inOrder.length; i++) {
      inOrder[i] = offsets.get(lookup.firstPartition() + i);
    }
    return inOrder;
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
