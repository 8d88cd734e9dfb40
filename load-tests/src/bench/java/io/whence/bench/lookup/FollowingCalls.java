package io.whence.bench.lookup;

import com.google.protobuf.MessageLite;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.whence.bench.Caller;
import io.whence.bench.Session;
import io.whence.bench.data.LogPlan;
import io.whence.bench.data.Shape;
import io.whence.testkit.BytesMarshaller;
import io.whence.v1.GetGroupLagRequest;
import io.whence.v1.GetHistogramRequest;
import io.whence.v1.GroupOffsetsServiceGrpc;
import io.whence.v1.GroupQuery;
import io.whence.v1.HistogramServiceGrpc;
import io.whence.v1.LatestPosition;
import io.whence.v1.OffsetQuery;
import io.whence.v1.Outcome;
import io.whence.v1.Position;
import io.whence.v1.ResolveOffsetRequest;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolveTimestampResponse;
import io.whence.v1.ResolveWindowRequest;
import io.whence.v1.ResolverServiceGrpc;
import io.whence.v1.TimePoint;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.WindowAnswer;
import io.whence.v1.WindowQuery;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.ToLongBiFunction;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/**
 * The calls that are measured against a {@link FollowingLab}. Each caller checks its first response
 * to each request.
 */
record FollowingCalls(FollowingLab lab, List<LookupRequest> lookups) {
  private static final long WINDOW_MS = 4_000;
  private static final int BUCKETS = 100;

  /** Calls with a staleness limit have every Nth response checked throughout the run. */
  private static final int SAMPLE_INTERVAL = 101;

  private static final MethodDescriptor<ResolveTimestampRequest, ResolveTimestampResponse> RESOLVE =
      ResolverServiceGrpc.getResolveTimestampMethod();

  FollowingCalls(FollowingLab lab, int partitions) {
    this(lab, LookupRequest.of(lab.plan, partitions, 16));
  }

  /** Callers and the resources that they hold. */
  record Callers(List<? extends Caller> callers, Runnable release) implements Session {
    @Override
    public void close() {
      release.run();
    }
  }

  Session atOrAfter() {
    return timestamps(
        query -> query.request().toBuilder(),
        (query, response) -> query.check(offsets(response), "Whence"));
  }

  /**
   * Runs {@code at_or_after} lookups that also include the idle partition. Without a staleness
   * limit, the request uses the default options.
   */
  Session atOrAfterWithIdle(OptionalLong limit) {
    return withIdle(
        query -> query.request().toBuilder(),
        limit,
        (query, partition) ->
            query.plan().expectedOffset(partition, query.timestampMs()).orElseThrow(),
        Outcome.OUTCOME_AFTER_END);
  }

  Session atOrBeforeWithIdle(OptionalLong limit) {
    ScanOracle oracle = oracle();
    return withIdle(
        query -> at(query, Position.newBuilder().setAtOrBefore(time(query.timestampMs()))),
        limit,
        (query, partition) -> oracle.lastAtOrBefore(partition, query.timestampMs()),
        Outcome.OUTCOME_FOUND);
  }

  private Session withIdle(
      Function<LookupRequest, ResolveTimestampRequest.Builder> request,
      OptionalLong limit,
      ToLongBiFunction<LookupRequest, Integer> expectedOffset,
      Outcome idleOutcome) {
    return bytes(
        RESOLVE,
        query -> {
          ResolveTimestampRequest.Builder builder = withIdle(request.apply(query));
          limit.ifPresent(builder::setAcceptStalenessMs);
          return builder.build();
        },
        limit.isPresent(),
        (query, response) -> {
          List<TimestampAnswer> results = response.getResults(0).getAnswersList();
          require(results.size() == query.partitions(), "number of partitions");
          requireAll(
              results,
              TimestampAnswer::getStalenessMs,
              limit,
              result ->
                  (result.hasOffset() ? result.getOffset() : -1)
                      == expectedOffset.applyAsLong(query, result.getPartition()));
          requireAll(
              List.of(response.getResults(1).getAnswers(0)),
              TimestampAnswer::getStalenessMs,
              limit,
              result -> result.getOutcome() == idleOutcome);
        });
  }

  private static <R> void requireAll(
      List<R> results, ToLongFunction<R> stalenessMs, OptionalLong limit, Predicate<R> isCorrect) {
    for (R result : results) {
      if (stalenessMs.applyAsLong(result) > limit.orElse(Long.MAX_VALUE)
          || !isCorrect.test(result)) {
        throw new WrongResultException("wrong result: " + result);
      }
    }
  }

  private static ResolveTimestampRequest.Builder withIdle(ResolveTimestampRequest.Builder request) {
    return request.addQueries(
        request.getQueries(0).toBuilder()
            .setTopic(FollowingLab.IDLE_TOPIC)
            .clearPartitions()
            .addPartitions(0));
  }

  private ScanOracle oracle() {
    return new ScanOracle(lookups.get(0).plan());
  }

  Session latest() {
    return timestamps(
        query -> at(query, Position.newBuilder().setLatest(LatestPosition.getDefaultInstance())),
        (query, response) -> checkEnds(offsets(response)));
  }

  Session window() {
    return window(false, OptionalLong.empty());
  }

  Session windowWithIdle(OptionalLong limit) {
    return window(true, limit);
  }

  private Session window(boolean withIdle, OptionalLong limit) {
    ScanOracle oracle = oracle();
    return bytes(
        ResolverServiceGrpc.getResolveWindowMethod(),
        query -> windowRequest(query, withIdle, limit),
        limit.isPresent(),
        (query, response) -> {
          List<WindowAnswer> results = response.getResults(0).getAnswersList();
          require(results.size() == query.partitions(), "number of partitions");
          requireAll(
              results,
              WindowAnswer::getStalenessMs,
              limit,
              result ->
                  oracle.matches(result, query.timestampMs() - WINDOW_MS, query.timestampMs()));
          if (withIdle) {
            requireAll(
                List.of(response.getResults(1).getAnswers(0)),
                WindowAnswer::getStalenessMs,
                limit,
                result -> result.getOutcome() == Outcome.OUTCOME_AFTER_END);
          }
        });
  }

  private static ResolveWindowRequest windowRequest(
      LookupRequest query, boolean withIdle, OptionalLong limit) {
    WindowQuery.Builder windowQuery =
        WindowQuery.newBuilder()
            .setTopic(query.plan().topic())
            .addAllPartitions(query.request().getQueries(0).getPartitionsList())
            .setFrom(time(query.timestampMs() - WINDOW_MS))
            .setTo(time(query.timestampMs()));
    ResolveWindowRequest.Builder request =
        ResolveWindowRequest.newBuilder().addQueries(windowQuery);
    if (withIdle) {
      request.addQueries(
          windowQuery.setTopic(FollowingLab.IDLE_TOPIC).clearPartitions().addPartitions(0));
    }
    limit.ifPresent(request::setAcceptStalenessMs);
    return request.build();
  }

  /** Looks up one offset in each partition. */
  Session offsets() {
    ScanOracle oracle = oracle();
    return bytes(
        ResolverServiceGrpc.getResolveOffsetMethod(),
        query -> {
          ResolveOffsetRequest.Builder request = ResolveOffsetRequest.newBuilder();
          for (int partition : query.request().getQueries(0).getPartitionsList()) {
            request.addQueries(
                OffsetQuery.newBuilder()
                    .setTopic(query.plan().topic())
                    .setPartition(partition)
                    .addOffsets(offsetOf(query, partition)));
          }
          return request.build();
        },
        (query, response) ->
            require(
                response.getResultsCount() == query.partitions()
                    && response.getResultsList().stream()
                        .allMatch(
                            result ->
                                result.getAnswers(0).getRecord().getTimestampMs()
                                    == oracle.timestampMs(
                                        result.getPartition(),
                                        offsetOf(query, result.getPartition()))),
                "offsets"));
  }

  private static long offsetOf(LookupRequest lookup, int partition) {
    return lookup.plan().expectedOffset(partition, lookup.timestampMs()).orElseThrow();
  }

  /** Requests a histogram that covers approximately the whole log of every partition. */
  Session histogram() {
    ScanOracle oracle = oracle();
    LogPlan plan = lookups.get(0).plan();
    long bucketMs = (plan.timestampMs(1) - Shape.BASE_MS) * 3 / 2 / BUCKETS;
    return bytes(
        HistogramServiceGrpc.getGetHistogramMethod(),
        query ->
            GetHistogramRequest.newBuilder()
                .setTopic(plan.topic())
                .setFrom(time(Shape.BASE_MS))
                .setTo(time(Shape.BASE_MS + BUCKETS * bucketMs))
                .setBucketMs(bucketMs)
                .build(),
        (query, response) ->
            require(
                response.getPartitionsCount() == plan.partitions()
                    && response.getPartitionsList().stream()
                        .allMatch(
                            result -> oracle.matches(result, Shape.BASE_MS, bucketMs, BUCKETS)),
                "histogram"));
  }

  Session lag() {
    ScanOracle oracle = oracle();
    LogPlan plan = lookups.get(0).plan();
    long committed = plan.records() / 2;
    return bytes(
        GroupOffsetsServiceGrpc.getGetGroupLagMethod(),
        query ->
            GetGroupLagRequest.newBuilder()
                .addQueries(GroupQuery.newBuilder().setGroup(FollowingLab.groupOf(plan)))
                .build(),
        (query, response) ->
            require(
                response.getResults(0).getSum().getRecordLag()
                        == plan.partitions() * (plan.records() - committed)
                    && response.getResults(0).getPartitionsList().stream()
                        .allMatch(
                            lag ->
                                lag.getNextUnread().getTimestampMs()
                                    == oracle.timestampMs(lag.getPartition(), committed)),
                "lag"));
  }

  private <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
    return ClientCalls.blockingUnaryCall(
        lab.channels.of(0),
        method,
        CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS),
        request);
  }

  Session kafkaByTime() {
    return kafka(lookups, (query, socket) -> query.check(socket.offsets(query), "Kafka"));
  }

  Session kafkaLatest() {
    return kafka(
        List.of(new LookupRequest(lab.plan, 0, lookups.get(0).partitions(), -1)),
        (query, socket) -> checkEnds(socket.offsets(query)));
  }

  private Session kafka(
      List<LookupRequest> requests, BiConsumer<LookupRequest, KafkaSocket> check) {
    KafkaSocket socket =
        new KafkaSocket(lab.brokerPort(), requests.stream().map(List::of).toList());
    IntFunction<KafkaSocket> call =
        n -> {
          try {
            socket.send(n);
            return socket;
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        };
    return new Callers(List.of(new CheckingCaller<>(requests, false, call, check)), socket::close);
  }

  private void checkEnds(long[] ends) {
    require(
        LongStream.of(ends).filter(end -> end >= lab.plan.records()).count()
            == lookups.get(0).partitions(),
        "latest");
  }

  private Session timestamps(
      Function<LookupRequest, ResolveTimestampRequest.Builder> request,
      BiConsumer<LookupRequest, ResolveTimestampResponse> check) {
    return bytes(RESOLVE, query -> request.apply(query).build(), check);
  }

  private <Q extends MessageLite, R> Session bytes(
      MethodDescriptor<Q, R> method,
      Function<LookupRequest, Q> request,
      BiConsumer<LookupRequest, R> check) {
    return bytes(method, request, false, check);
  }

  private <Q extends MessageLite, R> Session bytes(
      MethodDescriptor<Q, R> method,
      Function<LookupRequest, Q> request,
      boolean sampled,
      BiConsumer<LookupRequest, R> check) {
    var raw = BytesMarshaller.method(method.getServiceName(), method.getBareMethodName());
    List<byte[]> requests =
        lookups.stream().map(query -> request.apply(query).toByteArray()).toList();
    return new Callers(
        List.of(
            new CheckingCaller<>(
                lookups,
                sampled,
                n -> call(raw, requests.get(n)),
                (query, response) ->
                    check.accept(query, method.parseResponse(new ByteArrayInputStream(response))))),
        () -> {});
  }

  private static ResolveTimestampRequest.Builder at(
      LookupRequest lookup, Position.Builder position) {
    return ResolveTimestampRequest.newBuilder()
        .addQueries(lookup.request().getQueries(0).toBuilder().setPosition(position));
  }

  private static TimePoint.Builder time(long ms) {
    return TimePoint.newBuilder().setEpochMs(ms);
  }

  private static long[] offsets(ResolveTimestampResponse response) {
    return response.getResults(0).getAnswersList().stream()
        .mapToLong(row -> row.hasOffset() ? row.getOffset() : -1)
        .toArray();
  }

  private static void require(boolean correct, String description) {
    if (!correct) {
      throw new WrongResultException("wrong result: " + description);
    }
  }

  private static final class CheckingCaller<R> implements Caller {
    private final List<LookupRequest> lookups;
    private final boolean sampled;
    private final IntFunction<R> send;
    private final BiConsumer<LookupRequest, R> check;
    private int calls = -1;
    private R response;

    CheckingCaller(
        List<LookupRequest> lookups,
        boolean sampled,
        IntFunction<R> send,
        BiConsumer<LookupRequest, R> check) {
      this.lookups = lookups;
      this.sampled = sampled;
      this.send = send;
      this.check = check;
    }

    @Override
    public void prepare() {
      calls++;
    }

    @Override
    public void call() {
      response = send.apply(calls % lookups.size());
    }

    @Override
    public void check() {
      if (calls < lookups.size() || (sampled && calls % SAMPLE_INTERVAL == 0)) {
        check.accept(lookups.get(calls % lookups.size()), response);
      }
    }
  }
}
