package io.whence.client;

import io.grpc.ManagedChannel;
import io.whence.v1.ApplyResetRequest;
import io.whence.v1.CommitOffsetRequest;
import io.whence.v1.DescribeTopicRequest;
import io.whence.v1.ErrorReason;
import io.whence.v1.FallbackChoice;
import io.whence.v1.GetGroupLagRequest;
import io.whence.v1.GroupOffsetsServiceGrpc;
import io.whence.v1.IsolationLevel;
import io.whence.v1.LogServiceGrpc;
import io.whence.v1.PartitionError;
import io.whence.v1.PlanResetRequest;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolveTimestampResponse;
import io.whence.v1.ResolverServiceGrpc;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.TimestampColumns;
import io.whence.v1.TimestampQueryResult;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A connection to Whence. A method throws {@link CallException} if its call fails, and {@link
 * LookupException} if a topic, partition or group does. The {@code with} methods return clients
 * that share the connection, and do not affect {@code offsetsForTime}. Thread-safe.
 */
public final class WhenceClient implements AutoCloseable {
  /** Beyond this age, a result may lack partitions that were added since. */
  private static final long MAX_PARTITION_LIST_AGE_MS = 5_000;

  private final ManagedChannel channel;
  private final Calls calls;
  private final String source;
  private final IsolationLevel isolation;
  private final OptionalLong acceptStalenessMs;

  /** Takes ownership of a channel, usually from {@link Connection#open()}. */
  public WhenceClient(ManagedChannel channel) {
    this(
        new Calls(channel, new AtomicBoolean(), Duration.ofSeconds(5), Duration.ofSeconds(30)),
        "",
        IsolationLevel.ISOLATION_LEVEL_READ_UNCOMMITTED,
        OptionalLong.empty());
  }

  private WhenceClient(
      Calls calls, String source, IsolationLevel isolation, OptionalLong acceptStalenessMs) {
    this.channel = calls.channel();
    this.calls = calls;
    this.source = source;
    this.isolation = isolation;
    this.acceptStalenessMs = acceptStalenessMs;
  }

  /** Connects to {@code HOST:PORT} without TLS. */
  public static WhenceClient connect(String server) throws IOException {
    return new WhenceClient(new Connection(server, false, null, null, null).open());
  }

  /** Returns the channel, for use with the stubs in {@code io.whence.v1}. */
  public ManagedChannel channel() {
    return channel;
  }

  /** Selects a source, which is required if the server has several. */
  public WhenceClient withSource(String name) {
    return new WhenceClient(calls, name, isolation, acceptStalenessMs);
  }

  public WhenceClient withReadCommitted() {
    return new WhenceClient(
        calls, source, IsolationLevel.ISOLATION_LEVEL_READ_COMMITTED, acceptStalenessMs);
  }

  /** Restores the default isolation level. */
  public WhenceClient withReadUncommitted() {
    return new WhenceClient(
        calls, source, IsolationLevel.ISOLATION_LEVEL_READ_UNCOMMITTED, acceptStalenessMs);
  }

  /**
   * Lets start offsets, windows and lag skip the check for newer records in partitions whose
   * replica was in sync that recently.
   */
  public WhenceClient withAcceptStaleness(Duration staleness) {
    return new WhenceClient(calls, source, isolation, OptionalLong.of(staleness.toMillis()));
  }

  /** Limits the wait for the first connection (5 seconds by default) and each call (30 seconds). */
  public WhenceClient withTimeouts(Duration connect, Duration call) {
    return new WhenceClient(
        new Calls(channel, calls.connected(), connect, call), source, isolation, acceptStalenessMs);
  }

  /** Returns where a consumer starts in each partition to read everything from the time on. */
  public StartOffsets startOffsets(Collection<String> topics, Instant time) {
    var request =
        ResolveTimestampRequest.newBuilder().setSource(source).setIsolationLevel(isolation);
    acceptStalenessMs.ifPresent(request::setAcceptStalenessMs);
    for (String topic : topics) {
      request
          .addQueriesBuilder()
          .setTopic(topic)
          .getPositionBuilder()
          .setAtOrAfter(Fields.point(time));
    }
    var response = resolve(request.build());
    if (response.getResultsList().stream()
        .anyMatch(
            result ->
                result.getPartitionListAgeMs() > MAX_PARTITION_LIST_AGE_MS || mayBeNew(result))) {
      response = resolve(request.setMaxStalenessMs(MAX_PARTITION_LIST_AGE_MS).build());
    }
    return StartOffsets.of(response);
  }

  /** The server looks for an unknown topic in Kafka only if the request limits staleness. */
  private static boolean mayBeNew(TimestampQueryResult result) {
    return result.getError().getReason() == ErrorReason.ERROR_REASON_UNKNOWN_TOPIC;
  }

  private ResolveTimestampResponse resolve(ResolveTimestampRequest request) {
    return calls.lookup(
        ResolverServiceGrpc::newBlockingStub, stub -> stub.resolveTimestamp(request));
  }

  /**
   * Returns the offsets and counts of {@code [start, end)}. Fails beyond the server's scan budget.
   */
  public Window window(Collection<String> topics, Instant start, Instant end) {
    return window(topics, start, end, Scan.EXACT);
  }

  /** Like {@link #window}, but marks a range as bounded if it exceeds the scan budget. */
  public Window boundedWindow(Collection<String> topics, Instant start, Instant end) {
    return window(topics, start, end, Scan.BOUNDED);
  }

  /** Returns a window with other limits on its scan. */
  public Window window(Collection<String> topics, Instant start, Instant end, Scan scan) {
    var request = scan.request().setSource(source).setIsolationLevel(isolation);
    acceptStalenessMs.ifPresent(request::setAcceptStalenessMs);

    // Includes partitions that were just added.
    request.setMaxStalenessMs(acceptStalenessMs.orElse(0));
    Map<String, String> topicIds = new TreeMap<>();
    for (String topic : topics) {
      // Read before the offsets, so that Records detects a topic that is recreated at any later
      // time.
      var describe =
          DescribeTopicRequest.newBuilder().setSource(source).setTopic(topic).addPartitions(0);
      var description =
          calls.lookup(
              LogServiceGrpc::newBlockingStub, stub -> stub.describeTopic(describe.build()));
      topicIds.put(topic, description.getTopic().getTopicId());
      request
          .addQueriesBuilder()
          .setTopic(topic)
          .setFrom(Fields.point(start))
          .setTo(Fields.point(end));
    }
    return new Window(
        calls.lookup(
            ResolverServiceGrpc::newBlockingStub, stub -> stub.resolveWindow(request.build())),
        topicIds,
        request.build());
  }

  /**
   * Returns the window's records that pass the filter. A bounded window without a maximum lateness
   * is read to the log end. It reads committed if the window or this client does.
   */
  public Records records(Window window, Filter filter) {
    boolean committed = isolation == IsolationLevel.ISOLATION_LEVEL_READ_COMMITTED;
    return new Records(
        calls,
        filter.request().setIsolationLevel(committed ? isolation : window.isolation),
        window);
  }

  /**
   * Commits all of the next offsets to read. The group must not be running.
   *
   * @throws CommitException if a partition fails
   */
  public Committed commit(String group, Map<PartitionId, Long> offsets, Guards guards) {
    var request =
        CommitOffsetRequest.newBuilder()
            .setSource(source)
            .setGroup(group)
            .setAtomic(true)
            .setRequestId(UUID.randomUUID().toString())
            .addAllEntries(guards.entries(offsets))
            .build();
    var sent =
        calls.send(GroupOffsetsServiceGrpc::newBlockingStub, stub -> Retry.commit(stub, request));
    Map<PartitionId, PartitionError> errors = new LinkedHashMap<>();
    for (var result : sent.response().getResultsList()) {
      if (result.hasError()) {
        errors.put(new PartitionId(result.getTopic(), result.getPartition()), result.getError());
      }
    }
    if (!errors.isEmpty() && !sent.appliedEarlier()) {
      throw new CommitException(errors);
    }
    return new Committed(Map.copyOf(offsets), sent.response().getWarningsList());
  }

  /** Plans to move a group to a time, and changes nothing. */
  public ResetPlan planReset(String group, Collection<String> topics, Instant time) {
    if (topics.isEmpty()) {
      throw new IllegalArgumentException("name at least one topic");
    }
    var request = PlanResetRequest.newBuilder().setSource(source).setIsolationLevel(isolation);
    request.setGroup(group).getTargetBuilder().setAtOrAfter(Fields.point(time));
    topics.forEach(topic -> request.addTopicsBuilder().setTopic(topic));
    return ResetPlan.of(
        calls.send(
            GroupOffsetsServiceGrpc::newBlockingStub,
            groups -> Retry.retrying(groups, stub -> stub.planReset(request.build()))));
  }

  /**
   * Applies exactly this plan, at most once. Fails if the group is running or has committed since.
   *
   * @param fallbacks what to do with fallback offsets; unspecified rejects a plan that has one
   */
  public Committed applyReset(ResetPlan plan, FallbackChoice fallbacks) {
    var request =
        ApplyResetRequest.newBuilder()
            .setSource(plan.source())
            .setPlanId(plan.id())
            .setFallbacks(fallbacks)
            .build();
    var response =
        calls.send(
            GroupOffsetsServiceGrpc::newBlockingStub,
            groups -> Retry.retrying(groups, stub -> stub.applyReset(request)));
    Map<PartitionId, Long> offsets = new LinkedHashMap<>();
    for (var each : response.getPartitionsList()) {
      offsets.put(new PartitionId(each.getTopic(), each.getPartition()), each.getOffsetAfter());
    }
    return new Committed(Collections.unmodifiableMap(offsets), response.getWarningsList());
  }

  /** Applies a plan that has no fallback offsets. */
  public Committed applyReset(ResetPlan plan) {
    return applyReset(plan, FallbackChoice.FALLBACK_CHOICE_UNSPECIFIED);
  }

  /** Returns how far a group is behind in all topics for which it has committed offsets. */
  public Lag lag(String group) {
    var request = GetGroupLagRequest.newBuilder().setSource(source).setIsolationLevel(isolation);
    acceptStalenessMs.ifPresent(request::setAcceptStalenessMs);
    request.addQueriesBuilder().setGroup(group);
    request.getScanBuilder().setAllowBounded(true);
    return Lag.of(
        calls
            .lookup(
                GroupOffsetsServiceGrpc::newBlockingStub, stub -> stub.getGroupLag(request.build()))
            .getResults(0));
  }

  /** Queries the server's only source, with read uncommitted isolation and a 30-second timeout. */
  public Map<Integer, Long> offsetsForTime(String topic, Instant time) {
    return offsetsForTime(
        "", topic, time, IsolationLevel.ISOLATION_LEVEL_READ_UNCOMMITTED, Duration.ofSeconds(30));
  }

  /**
   * Returns each partition's first offset at or after the time, or its end offset if there is none.
   *
   * @throws LookupException if the topic or a partition fails
   * @throws io.grpc.StatusRuntimeException if the call fails
   */
  public Map<Integer, Long> offsetsForTime(
      String source, String topic, Instant time, IsolationLevel isolation, Duration timeout) {
    var request = ResolveTimestampRequest.newBuilder().setSource(source).setColumnar(true);
    var query = request.setIsolationLevel(isolation).addQueriesBuilder().setTopic(topic);
    query.getPositionBuilder().getAtOrAfterBuilder().setRfc3339(time.toString());
    var stub = ResolverServiceGrpc.newBlockingStub(channel).withDeadlineAfter(timeout);
    var result = stub.resolveTimestamp(request.build()).getResults(0);
    if (mayBeNew(result)) {
      request.setMaxStalenessMs(MAX_PARTITION_LIST_AGE_MS);
      result = stub.resolveTimestamp(request.build()).getResults(0);
    }
    if (result.hasError()) {
      throw new LookupException(topic, result.getError());
    }
    Map<Integer, Long> offsets = new TreeMap<>();
    TimestampColumns columns = result.getColumns();
    for (int i = 0; i < columns.getPartitionCount(); i++) {
      offsets.put(columns.getPartition(i), startOffset(topic, columns, i));
    }
    // Older servers ignore columnar.
    for (TimestampAnswer answer : result.getAnswersList()) {
      offsets.put(answer.getPartition(), StartOffsets.offset(topic, answer));
    }
    return offsets;
  }

  private static long startOffset(String topic, TimestampColumns columns, int index) {
    return switch (columns.getOutcome(index)) {
      case OUTCOME_FOUND -> columns.getOffset(index);
      case OUTCOME_AFTER_END, OUTCOME_EMPTY -> columns.getEndOffset(index);
      default -> {
        boolean failed = columns.getErrorsCount() > 0 && columns.getErrors(0).getIndex() == index;
        var error = failed ? columns.getErrors(0).getError() : PartitionError.getDefaultInstance();
        throw new LookupException(topic + "-" + columns.getPartition(index), error);
      }
    };
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
