package io.whence.service.topic;

import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.UniEmitter;
import io.whence.auth.Resource;
import io.whence.model.ErrorReason;
import io.whence.model.HeapShare;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.service.call.CallScope;
import io.whence.service.call.Overload;
import io.whence.service.request.BadRequests;
import io.whence.service.request.FieldPath;
import io.whence.service.request.Protos;
import io.whence.service.request.QueryChecks;
import io.whence.service.request.TopicIdCheck;
import io.whence.source.LogSource;
import io.whence.source.RecordScan;
import io.whence.v1.ExportRange;
import io.whence.v1.ExportRecordsRequest;
import io.whence.v1.ExportRecordsResponse;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Handles ExportRecords. The records for each response are read in a separate worker task, which
 * starts only when the client is ready for that response. A slow client therefore does not block a
 * thread. Thread-safe.
 */
public final class ExportHandler {
  /** The maximum number of concurrent exports. They use just over half of the calls' share. */
  static final int MAX_EXPORTS = Math.max(2, HeapShare.CALLS.capacity(28 << 20, 16));

  private final Semaphore permits = new Semaphore(MAX_EXPORTS);

  public Multi<ExportRecordsResponse> export(ExportRecordsRequest request, CallScope scope) {
    scope.memory().reserve(HeapShare.scanBytes());
    ExportResponses responses = prepare(request, scope);
    if (!permits.tryAcquire()) {
      scope.listener().onOverload(scope.rpc());
      throw Overload.error(
          MAX_EXPORTS + " exports are already running", TimeUnit.SECONDS.toNanos(1));
    }
    RunningExport export = new RunningExport(responses, scope.brokerWait().executor());
    return Multi.createBy()
        .repeating()
        .uni(export::next)
        .whilst(response -> responses.hasNext())
        .onTermination()
        .invoke(export::end);
  }

  private static ExportResponses prepare(ExportRecordsRequest request, CallScope scope) {
    List<RecordScan.Range> ranges = ranges(request, scope.limits().partitions());
    ExportFilter.validate(request);
    long limit = request.hasLimit() ? request.getLimit() : Long.MAX_VALUE;
    QueryChecks.requirePositiveAtMost(Long.MAX_VALUE, limit, FieldPath.of("limit"));
    IsolationLevel isolation =
        Protos.isolation(request.getIsolationLevel(), request.getIsolationLevelValue());
    LogSource source = scope.source(request.getSource());
    Map<String, Optional<TopicId>> ids = topicIds(request, source);
    RecordMapper mapper =
        RecordMapper.of(
            request.getDecode(),
            request.getKeepRawKeys(),
            request.getDecodeSettings(),
            source,
            scope);
    EventTimes eventTimes =
        new EventTimes(request.getEventTime(), ids.keySet(), source, scope, mapper.decoder());
    audit(source, ranges, scope);
    RecordScan scan = source.scan(ranges, isolation, scope.cancellation());
    return new ExportResponses(
        scan,
        new ExportFilter(request, mapper, eventTimes),
        limit,
        () -> ids.forEach((topic, id) -> TopicIdCheck.require(source, topic, id)));
  }

  /** Returns the current ID of each topic, after checking it against the request. */
  private static Map<String, Optional<TopicId>> topicIds(
      ExportRecordsRequest request, LogSource source) {
    Map<String, Optional<TopicId>> ids = new HashMap<>();
    for (ExportRange range : request.getRangesList()) {
      String id =
          ids.computeIfAbsent(range.getTopic(), topic -> source.topic(topic).topicId())
              .map(TopicId::toString)
              .orElse("");
      if (!range.getTopicId().isEmpty() && !range.getTopicId().equals(id)) {
        throw WhenceException.of(
            ErrorReason.STALE_TOPIC,
            "topic '"
                + range.getTopic()
                + "' was recreated after its offsets were resolved; start again with the new topic",
            "topic",
            range.getTopic(),
            "topic_id",
            id);
      }
    }
    return ids;
  }

  /**
   * Writes the offset ranges to the audit log. The filters are omitted, because they can contain
   * personal data.
   */
  private static void audit(LogSource source, List<RecordScan.Range> ranges, CallScope scope) {
    Map<String, Map<String, List<Long>>> byTopic = new TreeMap<>();
    for (RecordScan.Range range : ranges) {
      byTopic
          .computeIfAbsent(range.partition().topic(), topic -> new LinkedHashMap<>())
          .put(range.partition().toString(), List.of(range.startOffset(), range.endOffset()));
    }
    byTopic.forEach(
        (topic, offsets) ->
            scope
                .access()
                .audit("export", Resource.topic(source.name(), topic))
                .with("ranges", offsets)
                .write());
  }

  private static List<RecordScan.Range> ranges(ExportRecordsRequest request, int maxRanges) {
    QueryChecks.requireNonEmpty(request.getRangesList(), "ranges");
    if (request.getRangesCount() > maxRanges) {
      throw BadRequests.tooMany(
          FieldPath.of("ranges"), request.getRangesCount(), maxRanges, "partitions");
    }
    Map<TopicPartition, RecordScan.Range> ranges = new LinkedHashMap<>();
    for (ExportRange range : request.getRangesList()) {
      FieldPath field = FieldPath.of("ranges", ranges.size());
      QueryChecks.requireTopic(range.getTopic(), field);
      QueryChecks.requirePartition(range.getPartition(), field.child("partition"));
      QueryChecks.requireOffset(range.getStartOffset(), field.child("start_offset"));
      if (range.getEndOffset() <= range.getStartOffset()) {
        throw BadRequests.invalid(
            field.child("end_offset"), range.getEndOffset(), "must be above start_offset");
      }
      TopicPartition partition = new TopicPartition(range.getTopic(), range.getPartition());
      if (ranges.containsKey(partition)) {
        throw BadRequests.invalid(field, partition, "a partition may have only one range");
      }
      if (range.getLastLeaderEpoch() < 0) {
        throw BadRequests.invalid(
            field.child("last_leader_epoch"), range.getLastLeaderEpoch(), "must not be negative");
      }
      int epoch = range.hasLastLeaderEpoch() ? range.getLastLeaderEpoch() : -1;
      ranges.put(
          partition,
          new RecordScan.Range(partition, range.getStartOffset(), range.getEndOffset(), epoch));
    }
    return List.copyOf(ranges.values());
  }

  /** An export in progress. It closes its record scan exactly once, and never during a read. */
  private final class RunningExport {
    private final ExportResponses responses;
    private final Executor workers;

    /** A reference count: one for the open stream, plus one while a read is in progress. */
    private final AtomicInteger references = new AtomicInteger(1);

    private final AtomicBoolean closed = new AtomicBoolean();

    RunningExport(ExportResponses responses, Executor workers) {
      this.responses = responses;
      this.workers = workers;
    }

    Uni<ExportRecordsResponse> next() {
      return Uni.createFrom()
          .emitter(
              emitter -> {
                if (!submit(() -> read(emitter))) {
                  emitter.fail(Overload.error("server overloaded: too many calls are queued", 0));
                }
              });
    }

    private void read(UniEmitter<? super ExportRecordsResponse> emitter) {
      if (references.getAndUpdate(count -> count == 0 ? 0 : count + 1) == 0) {
        return;
      }
      try {
        Uni.createFrom()
            .item(this::nextResponse)
            .subscribe()
            .with(emitter::complete, emitter::fail);
      } finally {
        release();
      }
    }

    /**
     * Releases the export on a worker, because a cancellation arrives on an event loop and closing
     * connections can block.
     */
    void end() {
      if (!submit(this::release)) {
        release();
      }
    }

    private boolean submit(Runnable task) {
      try {
        workers.execute(task);
        return true;
      } catch (Overload.Rejection e) {
        return false;
      }
    }

    private ExportRecordsResponse nextResponse() {
      ExportRecordsResponse response = responses.next();
      if (!responses.hasNext()) {
        close(); // The client's next export needs the permit and the connections.
      }
      return response;
    }

    private void release() {
      if (references.decrementAndGet() == 0) {
        close();
      }
    }

    private void close() {
      if (!closed.getAndSet(true)) {
        try {
          responses.close();
        } finally {
          permits.release();
        }
      }
    }
  }
}
