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
import io.whence.v1.ResolveTimestampRequest;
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
import java.util.stream.Stream;

/**
 * Calls Whence and Kafka, and checks every result against the history. Times exclude encoding and
 * decoding. Thread safety: single-writer.
 */
record CheckedCalls(History history, int partitionsPerCall, Channels channels, KafkaSocket kafka)
    implements AutoCloseable {
  /** A call's duration, and the number of its results that Whence did not find in memory. */
  record Timed(long nanos, long resultsFromFiles) {}

  private interface Oracle {
    long offset(int partition, long timeMs);
  }

  private record Response(byte[] bytes, long nanos) {}

  static CheckedCalls connect(Row row, HistoryBroker broker, WhenceServer server) {
    return new CheckedCalls(
        broker.history(),
        row.partitionsPerCall(),
        Channels.open(server.port(), 1),
        new KafkaSocket(broker.port(), List.of()));
  }

  LookupRequest lookup(int firstPartition, long timeMs) {
    int count = Math.min(partitionsPerCall, history.partitions() - firstPartition);
    return new LookupRequest(history.plan(), firstPartition, count, timeMs);
  }

  /** Returns lookups of one time that together cover every partition. */
  List<LookupRequest> everyPartition(double fraction) {
    return IntStream.iterate(
            0, first -> first < history.partitions(), first -> first + partitionsPerCall)
        .mapToObj(first -> lookup(first, history.timeAt(fraction)))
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
    check(lookup, results, history::firstAtOrAfter);
    return true;
  }

  /** Returns what DescribeTopic reports about each partition's index, in partition order. */
  List<PreloadState> preloadStates() throws IOException {
    Response response =
        call(
            LogServiceGrpc.getDescribeTopicMethod(),
            DescribeTopicRequest.newBuilder().setTopic(History.TOPIC).build());
    List<PreloadState> states =
        DescribeTopicResponse.parseFrom(response.bytes()).getPartitionsList().stream()
            .map(PartitionDescription::getPreload)
            .toList();
    for (PreloadState state : states) {
      if (state.hasInMemoryFromMs() != state.getUnloadedSegmentCount() > 0) {
        throw new WrongResultException("inconsistent preload state: " + state);
      }
    }
    return states;
  }

  /** Returns the time from which each partition's history is in memory. */
  long[] inMemoryFromMs() throws IOException {
    return preloadStates().stream()
        .mapToLong(state -> Math.min(state.getInMemoryFromMs(), history.timeAt(1)))
        .toArray();
  }

  /** Returns the share of the history that is in memory, on average. */
  double shareInMemory() throws IOException {
    long[] fromMs = inMemoryFromMs();
    double onDisk = 0;
    for (int partition = 0; partition < fromMs.length; partition++) {
      onDisk += history.firstAtOrAfter(partition, fromMs[partition]);
    }
    return 1 - onDisk / history.totalRecords();
  }

  Timed atOrAfter(LookupRequest lookup) throws IOException {
    return resolve(lookup, lookup.request(), history::firstAtOrAfter);
  }

  Timed atOrBefore(LookupRequest lookup) throws IOException {
    ResolveTimestampRequest.Builder request = lookup.request().toBuilder();
    request
        .getQueriesBuilder(0)
        .getPositionBuilder()
        .setAtOrBefore(TimePoint.newBuilder().setEpochMs(lookup.timestampMs()));
    return resolve(lookup, request.build(), history::lastAtOrBefore);
  }

  private Timed resolve(LookupRequest lookup, ResolveTimestampRequest request, Oracle oracle)
      throws IOException {
    Response response = call(ResolverServiceGrpc.getResolveTimestampMethod(), request);
    List<TimestampAnswer> results = results(response);
    check(lookup, results, oracle);
    return timed(response, results.stream().map(TimestampAnswer::getOrigin));
  }

  private static Timed timed(Response response, Stream<Origin> origins) {
    return new Timed(
        response.nanos(), origins.filter(origin -> origin != Origin.ORIGIN_MEMORY).count());
  }

  Timed window(LookupRequest lookup) throws IOException {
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
    return timed(response, results.getAnswersList().stream().map(WindowAnswer::getOrigin));
  }

  Timed listOffsets(LookupRequest lookup) throws IOException {
    byte[] request = KafkaSocket.request(List.of(lookup));
    long start = System.nanoTime();
    kafka.send(request);
    long nanos = System.nanoTime() - start;
    long[] offsets = kafka.offsets(lookup);
    for (int i = 0; i < offsets.length; i++) {
      long expected = history.firstAtOrAfter(lookup.firstPartition() + i, lookup.timestampMs());
      require(offsets[i] == expected, lookup, expected, offsets[i] + " from Kafka");
    }
    return new Timed(nanos, 0);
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

  private void check(LookupRequest lookup, List<TimestampAnswer> results, Oracle oracle) {
    require(results.size() == lookup.partitions(), lookup, "every partition", results);
    for (int i = 0; i < results.size(); i++) {
      TimestampAnswer result = results.get(i);
      int partition = lookup.firstPartition() + i;
      long expected = oracle.offset(partition, lookup.timestampMs());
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
