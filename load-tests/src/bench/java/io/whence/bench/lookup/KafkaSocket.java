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
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.ResponseHeader;

/**
 * Sends serialized ListOffsets requests over one socket, which gives a broker's lookup latency
 * without client overhead. Thread safety: single-writer.
 */
final class KafkaSocket implements AutoCloseable {
  private static final ApiKeys API = ApiKeys.LIST_OFFSETS;
  private static final short VERSION = 8;
  private static final int TIME_LIMIT_MS = 60_000;

  private final Socket socket;
  private final DataInputStream in;
  private final List<LookupRequest> lookups;
  private final List<byte[]> requests;
  private LookupRequest current;
  private byte[] response = {};

  KafkaSocket(int port, List<LookupRequest> lookups) {
    this.lookups = List.copyOf(lookups);
    this.requests = lookups.stream().map(KafkaSocket::request).toList();
    this.current = lookups.get(0);
    try {
      socket = new Socket(InetAddress.getLoopbackAddress(), port);
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(TIME_LIMIT_MS);
      in = new DataInputStream(new java.io.BufferedInputStream(socket.getInputStream(), 1 << 16));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static byte[] request(LookupRequest lookup) {
    Map<TopicPartition, ListOffsetsPartition> partitions = new HashMap<>();
    for (int i = 0; i < lookup.partitions(); i++) {
      TopicPartition partition = lookup.partition(i);
      partitions.put(
          partition,
          new ListOffsetsPartition()
              .setPartitionIndex(partition.partition())
              .setTimestamp(lookup.timestampMs()));
    }
    ListOffsetsRequest message =
        ListOffsetsRequest.Builder.forConsumer(true, IsolationLevel.READ_UNCOMMITTED)
            .setTargetTimes(ListOffsetsRequest.toListOffsetsTopics(partitions))
            .build(VERSION);
    ByteBuffer bytes = message.serializeWithHeader(new RequestHeader(API, VERSION, "load", 0));
    ByteBuffer framed = ByteBuffer.allocate(Integer.BYTES + bytes.remaining());
    return framed.putInt(bytes.remaining()).put(bytes).array();
  }

  /** Sends the request with this index and waits for the response. */
  void send(int index) throws IOException {
    current = lookups.get(index);
    socket.getOutputStream().write(requests.get(index));
    response = in.readNBytes(in.readInt());
  }

  /** Returns the offsets of the last response, in partition order. */
  long[] offsets() {
    ByteBuffer bytes = ByteBuffer.wrap(response);
    ResponseHeader.parse(bytes, API.responseHeaderVersion(VERSION));
    ListOffsetsResponseData data =
        new ListOffsetsResponseData(new ByteBufferAccessor(bytes), VERSION);
    Map<Integer, Long> offsets = new HashMap<>();
    for (ListOffsetsPartitionResponse partition : data.topics().get(0).partitions()) {
      if (partition.errorCode() != 0) {
        throw new IllegalStateException("Kafka returned an error: " + partition);
      }
      offsets.put(partition.partitionIndex(), partition.offset());
    }
    long[] inOrder = new long[current.partitions()];
    for (int i = 0; i < inOrder.length; i++) {
      inOrder[i] = offsets.get(current.firstPartition() + i);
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
