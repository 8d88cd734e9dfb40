package io.whence.bench.lookup;

import com.google.protobuf.MessageLite;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.whence.bench.data.LogPlan;
import io.whence.testkit.BytesMarshaller;
import io.whence.v1.CommitOffsetRequest;
import io.whence.v1.CommitOutcome;
import io.whence.v1.CommitResult;
import io.whence.v1.GroupOffsetsServiceGrpc;
import io.whence.v1.Position;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolveWindowRequest;
import io.whence.v1.ResolverServiceGrpc;
import io.whence.v1.TimePoint;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/** Calls that each cover five small topics. Every response is checked. Not thread-safe. */
final class SmallTopicCalls {
  static final String AT_OR_AFTER = "`at_or_after`";
  static final String AT_OR_BEFORE = "`at_or_before`";
  static final String WINDOW = "Window";
  static final String KAFKA = "Kafka ListOffsets";
  private static final int TOPICS_PER_CALL = 5;
  private static final int REQUESTS = 256;
  private static final long WINDOW_MS = 1_000;

  private final List<List<LookupRequest>> requests = new ArrayList<>();
  private final ScanOracle oracle;
  private final String group = "start-" + UUID.randomUUID();
  private final Map<String, Long> committed = new HashMap<>();
  private int sent;

  /** The topics must differ only in their names. */
  SmallTopicCalls(List<LogPlan> topics) {
    oracle = new ScanOracle(topics.get(0));
    Random random = new Random(9);
    List<LogPlan> shuffled = new ArrayList<>(topics);
    for (int i = 0; i < REQUESTS; i++) {
      Collections.shuffle(shuffled, random);
      long timeMs = topics.get(0).timestampMs(random.nextDouble());
      requests.add(
          shuffled.stream()
              .limit(TOPICS_PER_CALL)
              .map(topic -> new LookupRequest(topic, 0, topic.partitions(), timeMs))
              .toList());
    }
  }

  /** Returns calls by name. Each returns its latency in nanoseconds. */
  Map<String, Callable<Long>> whence(Channel channel) {
    Map<String, Callable<Long>> calls = new LinkedHashMap<>();
    calls.put(AT_OR_AFTER, () -> resolve(channel, requests.get(next()), true));
    calls.put(AT_OR_BEFORE, () -> resolve(channel, requests.get(next()), false));
    calls.put(WINDOW, () -> window(channel, requests.get(next())));
    calls.put("Guarded commit", () -> commit(channel, requests.get(next())));
    return calls;
  }

  KafkaSocket connect(int brokerPort) {
    return new KafkaSocket(brokerPort, requests);
  }

  Map<String, Callable<Long>> kafka(KafkaSocket socket) {
    return Map.of(
        KAFKA,
        () -> {
          int index = next();
          long startNanos = System.nanoTime();
          socket.send(index);
          long nanos = System.nanoTime() - startNanos;
          requests.get(index).forEach(query -> query.check(socket.offsets(query), "Kafka"));
          return nanos;
        });
  }

  private int next() {
    return sent++ % REQUESTS;
  }

  private long resolve(Channel channel, List<LookupRequest> queries, boolean atOrAfter) {
    ResolveTimestampRequest.Builder request = ResolveTimestampRequest.newBuilder();
    LogPlan plan = queries.get(0).plan();
    long timeMs = queries.get(0).timestampMs();
    Position.Builder position =
        atOrAfter
            ? Position.newBuilder().setAtOrAfter(time(timeMs))
            : Position.newBuilder().setAtOrBefore(time(timeMs));
    for (LookupRequest query : queries) {
      request.addQueriesBuilder().setTopic(query.plan().topic()).setPosition(position);
    }
    return timeCall(
        channel,
        ResolverServiceGrpc.getResolveTimestampMethod(),
        request.build(),
        response ->
            response.getResultsList().stream()
                .flatMap(result -> result.getAnswersList().stream())
                .filter(
                    row ->
                        row.getOffset()
                            == (atOrAfter
                                ? plan.expectedOffset(row.getPartition(), timeMs).orElseThrow()
                                : oracle.lastAtOrBefore(row.getPartition(), timeMs))));
  }

  private long window(Channel channel, List<LookupRequest> queries) {
    ResolveWindowRequest.Builder request = ResolveWindowRequest.newBuilder();
    long toMs = queries.get(0).timestampMs();
    for (LookupRequest query : queries) {
      request
          .addQueriesBuilder()
          .setTopic(query.plan().topic())
          .setFrom(time(toMs - WINDOW_MS))
          .setTo(time(toMs));
    }
    return timeCall(
        channel,
        ResolverServiceGrpc.getResolveWindowMethod(),
        request.build(),
        response ->
            response.getResultsList().stream()
                .flatMap(result -> result.getAnswersList().stream())
                .filter(row -> oracle.matches(row, toMs - WINDOW_MS, toMs)));
  }

  /** At the end of the generated records, it repeats that offset, which costs the same write. */
  private long commit(Channel channel, List<LookupRequest> queries) {
    CommitOffsetRequest.Builder request = CommitOffsetRequest.newBuilder().setGroup(group);
    for (LookupRequest query : queries) {
      LogPlan plan = query.plan();
      long offset = Math.min(plan.records(), committed.merge(plan.topic(), 1L, Long::sum));
      for (int i = 0; i < plan.partitions(); i++) {
        request.addEntriesBuilder().setTopic(plan.topic()).setPartition(i).setNextOffset(offset);
      }
    }
    return timeCall(
        channel,
        GroupOffsetsServiceGrpc.getCommitOffsetMethod(),
        request.build(),
        response ->
            response.getResultsList().stream()
                .map(CommitResult::getOutcome)
                .filter(
                    outcome ->
                        outcome == CommitOutcome.COMMIT_OUTCOME_COMMITTED
                            || outcome == CommitOutcome.COMMIT_OUTCOME_UNCHANGED));
  }

  /** As for Kafka, the time excludes encoding the request and decoding the response. */
  private <Q extends MessageLite, R> long timeCall(
      Channel channel,
      MethodDescriptor<Q, R> method,
      Q request,
      Function<R, Stream<?>> correctRows) {
    var raw = BytesMarshaller.method(method.getServiceName(), method.getBareMethodName());
    byte[] bytes = request.toByteArray();
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS);
    long startNanos = System.nanoTime();
    bytes = ClientCalls.blockingUnaryCall(channel, raw, options, bytes);
    long nanos = System.nanoTime() - startNanos;
    R response = method.parseResponse(new ByteArrayInputStream(bytes));
    int rows = requests.get(0).stream().mapToInt(LookupRequest::partitions).sum();
    if (correctRows.apply(response).count() != rows) {
      throw new WrongResultException("wrong result: " + response);
    }
    return nanos;
  }

  private static TimePoint.Builder time(long ms) {
    return TimePoint.newBuilder().setEpochMs(ms);
  }
}
