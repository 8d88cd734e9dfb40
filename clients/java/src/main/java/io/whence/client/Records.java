package io.whence.client;

import io.grpc.Deadline;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.whence.v1.ExportRange;
import io.whence.v1.ExportRecordsRequest;
import io.whence.v1.ExportRecordsResponse;
import io.whence.v1.ExportServiceGrpc;
import io.whence.v1.IsolationLevel;
import io.whence.v1.LatestPosition;
import io.whence.v1.Position;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolverServiceGrpc;
import io.whence.v1.TimestampAnswer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Queue;
import java.util.TreeMap;

/**
 * Yields each partition's matching records in offset order, exactly once. After a lost connection,
 * it retries for the client's timeout and continues where it stopped. It can be iterated once. Not
 * thread-safe.
 */
public final class Records implements Iterable<LogRecord>, AutoCloseable {
  /**
   * Explains a short or empty result: the records that were examined, and those that were omitted
   * because they could not be decoded, are not JSON for {@link Filter#where}, or have no event
   * time. Any of those three ends the iteration with {@link RecordsOmittedException}.
   */
  public record Counts(long examined, long undecodable, long notJson, long withoutEventTime) {}

  private final Calls calls;
  private final ExportRecordsRequest.Builder request;
  private final Queue<LogRecord> received = new ArrayDeque<>();
  private final Window window;
  private final Map<String, Long> fieldCounts = new TreeMap<>();
  private long searchedAsBytes;
  private boolean openTransaction;
  private Counts counts = new Counts(0, 0, 0, 0);

  /** The unread offsets, in the order of the current call's ranges. Null before the first read. */
  private List<ExportRange.Builder> ranges;

  private BlockingClientCall<?, ExportRecordsResponse> call;
  private boolean closed;

  Records(Calls calls, ExportRecordsRequest.Builder request, Window window) {
    this.calls = calls;
    this.request =
        request.setFromMs(window.start().toEpochMilli()).setToMs(window.end().toEpochMilli());
    request.setSource(window.source);
    this.window = window;
    openTransaction = window.openTransaction();
  }

  /** Counts the records with a schema ID that did not match so far, but might when decoded. */
  public long searchedAsBytes() {
    return searchedAsBytes;
  }

  /** Returns whether an open transaction may hold back records. Check it after iterating. */
  public boolean openTransaction() {
    return openTransaction;
  }

  /** Returns the {@link Filter#where} pointers that none of the JSON values tested so far has. */
  public List<String> absentFields() {
    return fieldCounts.keySet().stream().filter(pointer -> fieldCounts.get(pointer) == 0).toList();
  }

  /** Returns the counts so far. */
  public Counts counts() {
    return counts;
  }

  @Override
  public Iterator<LogRecord> iterator() {
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        if (ranges == null) {
          planRanges();
        }
        while (received.isEmpty() && !ranges.isEmpty()) {
          receive();
        }
        if (received.isEmpty()
            && !closed
            && counts.notJson() + counts.undecodable() + counts.withoutEventTime() > 0) {
          throw new RecordsOmittedException(counts);
        }
        return !received.isEmpty();
      }

      @Override
      public LogRecord next() {
        if (!hasNext()) {
          throw new NoSuchElementException();
        }
        return received.remove();
      }
    };
  }

  private void planRanges() {
    boolean isStricter = request.getIsolationLevel() != window.isolation;
    Map<PartitionId, TimestampAnswer> limits =
        isStricter || window.maxLatenessMs.isPresent()
            ? limits(request.getIsolationLevel())
            : Map.of();
    Map<PartitionId, TimestampAnswer> uncommitted =
        isStricter ? limits(window.isolation) : Map.of();
    var unknown = TimestampAnswer.getDefaultInstance();
    ranges = new ArrayList<>();
    for (PartitionId id : window.partitions().keySet()) {
      var limit = limits.getOrDefault(id, unknown);
      var range = window.exportRange(id, limit.hasRecord() ? limit.getOffset() : Long.MAX_VALUE);
      long stableEnd = limit.getBounds().getEndOffset();
      long logEnd = uncommitted.getOrDefault(id, unknown).getBounds().getEndOffset();
      long end = range.getEndOffset();
      // If the log itself is shorter, it was truncated or recreated, which the export reports.
      if (limit.hasBounds() && Math.max(range.getStartOffset(), stableEnd) < end && end <= logEnd) {
        range.setEndOffset(stableEnd);
        openTransaction = true;
      }
      ranges.add(range);
    }
  }

  /** Looks up each partition's readable end and its first record past the maximum lateness. */
  private Map<PartitionId, TimestampAnswer> limits(IsolationLevel isolation) {
    var position = Position.newBuilder().setLatest(LatestPosition.getDefaultInstance());
    window.maxLatenessMs.ifPresent(
        ms -> position.getAtOrAfterBuilder().setEpochMs(request.getToMs() + ms));
    var lookup =
        ResolveTimestampRequest.newBuilder()
            .setSource(window.source)
            .setIsolationLevel(isolation)
            .setAllowUnusualTime(true)
            .setNoIndex(true)
            .setAcceptStalenessMs(0);
    for (String topic : window.topicIds.keySet()) {
      lookup.addQueriesBuilder().setTopic(topic).setPosition(position);
    }
    var response =
        calls.lookup(
            ResolverServiceGrpc::newBlockingStub, stub -> stub.resolveTimestamp(lookup.build()));
    Map<PartitionId, TimestampAnswer> limits = new HashMap<>();
    for (var result : response.getResultsList()) {
      for (var answer : result.getAnswersList()) {
        limits.put(new PartitionId(result.getTopic(), answer.getPartition()), answer);
      }
    }
    return limits;
  }

  private void receive() {
    Deadline deadline = null;
    try {
      for (int attempt = 1; ; attempt++) {
        try {
          read();
          return;
        } catch (StatusException e) {
          call = null;
          deadline = deadline == null ? calls.deadline() : deadline;
          var error = e.getStatus().asRuntimeException(e.getTrailers());
          if (!Retry.waitToRetry(Failure.of(error), attempt, deadline)) {
            throw calls.failed(error);
          }
          calls.channel().resetConnectBackoff();
        }
      }
    } catch (InterruptedException e) {
      throw calls.interrupted(e);
    }
  }

  private void read() throws StatusException, InterruptedException {
    if (call == null) {
      ranges = ranges.stream().filter(each -> each.getStartOffset() < each.getEndOffset()).toList();
      if (ranges.isEmpty()) {
        return;
      }
      request.clearRanges();
      ranges.forEach(request::addRanges);
      call = ExportServiceGrpc.newBlockingV2Stub(calls.channel()).exportRecords(request.build());
    }
    ExportRecordsResponse response = call.read();
    if (response == null) {
      ranges = List.of();
    } else {
      add(response);
    }
  }

  private void add(ExportRecordsResponse response) {
    if ((request.getDecode() && !response.getDecoded())
        || (request.getHeadersCount() > 0 && !response.getHeadersFiltered())
        || (request.getWhereCount() > 0 && !response.hasCounts())) {
      close();
      throw new UnsupportedOperationException(
          "the server ignored decode, header or where; upgrade it");
    }
    counts =
        new Counts(
            counts.examined() + response.getCounts().getExamined(),
            counts.undecodable() + response.getUndecodableOmittedCount(),
            counts.notJson() + response.getCounts().getNotJson(),
            counts.withoutEventTime() + response.getWithoutEventTimeCount());
    var added = response.getCounts();
    searchedAsBytes += added.getSearchedAsBytes();
    for (int i = 0; added.getJson() > 0 && i < added.getWithFieldCount(); i++) {
      fieldCounts.merge(request.getWhere(i).getPointer(), added.getWithField(i), Long::sum);
    }
    for (var chunk : response.getChunksList()) {
      ExportRange.Builder range = ranges.get(chunk.getRangeIndex());
      chunk
          .getRecordsList()
          .forEach(
              record -> received.add(LogRecord.of(range.getTopic(), range.getPartition(), record)));
      range.setStartOffset(chunk.getNextOffset()).clearLastLeaderEpoch();
      if (chunk.hasLastLeaderEpoch()) {
        range.setLastLeaderEpoch(chunk.getLastLeaderEpoch());
      }
    }
  }

  /** Cancels the stream. */
  @Override
  public void close() {
    if (call != null) {
      call.cancel("closed", null);
    }
    ranges = List.of();
    received.clear();
    closed = true;
  }
}
