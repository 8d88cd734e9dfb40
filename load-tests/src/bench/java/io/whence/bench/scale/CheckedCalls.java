package io.whence.bench.scale;

import com.google.protobuf.MessageLite;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.whence.bench.Channels;
import io.whence.bench.WhenceServer;
import io.whence.bench.lookup.KafkaSocket;
import io.whence.bench.lookup.LookupRequest;
import io.whence.bench.lookup.WrongResultException;
import io.whence.testkit.BytesMarshaller;
import io.whence.v1.DescribeTopicRequest;
import io.whence.v1.DescribeTopicResponse;
import io.whence.v1.LogServiceGrpc;
import io.whence.v1.Origin;
import io.whence.v1.PartitionDescription;
import io.whence.v1.PreloadState;
import io.whence.v1.ResolveTimestampResponse;
import io.whence.v1.ResolveWindowRequest;
import io.whence.v1.ResolveWindowResponse;
import io.whence.v1.ResolverServiceGrpc;
import io.whence.v1.StartIndexRequest;
import io.whence.v1.TimePoint;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.WindowAnswer;
import io.whence.v1.WindowQuery;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Calls Whence and Kafka, and checks every result against the history. The timed calls return
 * nanoseconds, without encoding and decoding. Thread safety: single-writer.
 */
record CheckedCalls(History history, Channels channels, KafkaSocket kafka)
    implements AutoCloseable {
  /** The partitions per call. */
  static final int PARTITIONS = 48;

  private record Response(byte[] bytes, long nanos) {}

  static CheckedCalls connect(HistoryBroker broker, WhenceServer server) {
    return new CheckedCalls(
        broker.history(),
        Channels.open(server.port(), 1),
        new KafkaSocket(broker.port(), List.of()));
  }

  LookupRequest lookup(int firstPartition, double fraction) {
    int count = Math.min(PARTITIONS, history.partitions() - firstPartition);
    return new LookupRequest(history.plan(), firstPartition, count, history.timeAt(fraction));
  }

  /** Returns lookups of one time that together cover every partition. */
  List<LookupRequest> everyPartition(double fraction) {
    return IntStream.iterate(0, first -> first < history.partitions(), first -> first + PARTITIONS)
        .mapToObj(first -> lookup(first, fraction))
        .toList();
  }

  void startIndex() {
    call(
        LogServiceGrpc.getStartIndexMethod(),
        StartIndexRequest.newBuilder().setTopic(History.TOPIC).build());
  }

  /** Returns whether the index serves a lookup, and has reached each partition's given offset. */
  boolean isIndexed(LookupRequest lookup, long[] endOffsets) throws IOException {
    List<TimestampAnswer> results;
    try {
      results =
          results(
              call(
                  ResolverServiceGrpc.getResolveTimestampMethod(),
                  lookup.request().toBuilder().setLocalOnly(true).build()));
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() == Status.Code.UNAVAILABLE) {
        return false;
      }
      throw e;
    }
    if (results.isEmpty()
        || results.stream()
            .anyMatch(
                result ->
                    result.hasError()
                        || result.getBounds().getEndOffset() < endOffsets[result.getPartition()])) {
      return false;
    }
    check(lookup, results);
    return true;
  }

  /** Returns the share of the history that DescribeTopic reports as in memory, on average. */
  double shareInMemory() throws IOException {
    Response response =
        call(
            LogServiceGrpc.getDescribeTopicMethod(),
            DescribeTopicRequest.newBuilder().setTopic(History.TOPIC).build());
    double onDisk = 0;
    for (PartitionDescription partition :
        DescribeTopicResponse.parseFrom(response.bytes()).getPartitionsList()) {
      PreloadState preload = partition.getPreload();
      if (preload.hasInMemoryFromMs() != preload.getUnloadedSegmentCount() > 0) {
        throw new WrongResultException("inconsistent preload state: " + preload);
      }
      long fromMs = Math.min(preload.getInMemoryFromMs(), history.timeAt(1));
      onDisk += history.firstAtOrAfter(partition.getPartition(), fromMs);
    }
    return 1 - onDisk / history.totalRecords();
  }

  long atOrAfter(LookupRequest lookup) throws IOException {
    Response response = call(ResolverServiceGrpc.getResolveTimestampMethod(), lookup.request());
    check(lookup, results(response));
    return response.nanos();
  }

  long window(LookupRequest lookup) throws IOException {
    WindowQuery.Builder query =
        WindowQuery.newBuilder()
            .setTopic(History.TOPIC)
            .addAllPartitions(lookup.request().getQueries(0).getPartitionsList())
            .setFrom(TimePoint.newBuilder().setEpochMs(lookup.timestampMs()))
            .setTo(TimePoint.newBuilder().setEpochMs(lookup.timestampMs() + History.WINDOW_MS));
    Response response =
        call(
            ResolverServiceGrpc.getResolveWindowMethod(),
            ResolveWindowRequest.newBuilder().addQueries(query).build());
    var results = ResolveWindowResponse.parseFrom(response.bytes()).getResults(0);
    require(results.getAnswersCount() == lookup.partitions(), lookup, "every partition", results);
    for (int i = 0; i < lookup.partitions(); i++) {
      WindowAnswer result = results.getAnswers(i);
      History.Window expected = history.window(lookup.firstPartition() + i, lookup.timestampMs());
      History.Window actual =
          new History.Window(
              result.getRange().getStartOffset(),
              result.getRange().getEndOffset(),
              result.getOutsideCount());
      require(
          actual.equals(expected)
              && result.getRecordCount() == expected.end() - expected.start()
              && !result.hasBounded(),
          lookup,
          expected,
          result);
      requireIndex(result.getOrigin(), lookup);
    }
    return response.nanos();
  }

  long listOffsets(LookupRequest lookup) throws IOException {
    byte[] request = KafkaSocket.request(List.of(lookup));
    long start = System.nanoTime();
    kafka.send(request);
    long nanos = System.nanoTime() - start;
    long[] offsets = kafka.offsets(lookup);
    for (int i = 0; i < offsets.length; i++) {
      long expected = history.firstAtOrAfter(lookup.firstPartition() + i, lookup.timestampMs());
      require(offsets[i] == expected, lookup, expected, offsets[i] + " from Kafka");
    }
    return nanos;
  }

  private Response call(MethodDescriptor<?, ?> method, MessageLite message) {
    var raw = BytesMarshaller.method(method.getServiceName(), method.getBareMethodName());
    byte[] request = message.toByteArray();
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES);
    long start = System.nanoTime();
    byte[] bytes = ClientCalls.blockingUnaryCall(channels.of(0), raw, options, request);
    return new Response(bytes, System.nanoTime() - start);
  }

  private static List<TimestampAnswer> results(Response response) throws IOException {
    return ResolveTimestampResponse.parseFrom(response.bytes()).getResults(0).getAnswersList();
  }

  private void check(LookupRequest lookup, List<TimestampAnswer> results) {
    require(results.size() == lookup.partitions(), lookup, "every partition", results);
    for (int i = 0; i < results.size(); i++) {
      TimestampAnswer result = results.get(i);
      int partition = lookup.firstPartition() + i;
      long expected = history.firstAtOrAfter(partition, lookup.timestampMs());
      require(
          result.getOffset() == expected
              && result.getRecord().getTimestampMs() == history.timestampMs(partition, expected),
          lookup,
          expected,
          result);
      requireIndex(result.getOrigin(), lookup);
    }
  }

  private static void requireIndex(Origin origin, LookupRequest lookup) {
    require(
        origin == Origin.ORIGIN_MEMORY || origin == Origin.ORIGIN_LOG_SCAN,
        lookup,
        "a result from the index",
        origin);
  }

  private static void require(
      boolean correct, LookupRequest lookup, Object expected, Object actual) {
    if (!correct) {
      throw new WrongResultException(
          "time %d: expected %s, but got %s".formatted(lookup.timestampMs(), expected, actual));
    }
  }

  @Override
  public void close() {
    channels.close();
    kafka.close();
  }
}
