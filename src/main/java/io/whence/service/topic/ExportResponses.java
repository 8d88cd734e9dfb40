package io.whence.service.topic;

import io.whence.log.StoredRecord;
import io.whence.model.WhenceException;
import io.whence.source.RecordScan;
import io.whence.source.RecordScan.Chunk;
import io.whence.v1.ExportChunk;
import io.whence.v1.ExportRecordsResponse;
import io.whence.v1.ReadRecord;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Packs the matching records of a scan into responses. Not thread-safe. */
final class ExportResponses implements AutoCloseable {
  private static final int RESPONSE_BYTES = 256 << 10;

  /**
   * The maximum time spent on one response, so that an export with few matches still reports
   * progress and releases its worker.
   */
  private static final long RESPONSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final RecordScan scan;
  private final ExportFilter filter;

  /** Throws if an exported topic was recreated during the export. */
  private final Runnable topicCheck;

  private long remainingRecords;
  private long responseBytes;
  private long startNanos;

  /**
   * The remaining records of a chunk (consecutive records from one partition) that did not fit into
   * the previous response.
   */
  private @Nullable Chunk pendingChunk;

  /** A read failure that is thrown once the records before it have been sent. */
  private @Nullable WhenceException pendingFailure;

  private long reportedThrottleMs;

  ExportResponses(RecordScan scan, ExportFilter filter, long limit, Runnable topicCheck) {
    this.scan = scan;
    this.filter = filter;
    this.remainingRecords = limit;
    this.topicCheck = topicCheck;
  }

  boolean hasNext() {
    return remainingRecords > 0
        && (pendingChunk != null || pendingFailure != null || scan.hasNext());
  }

  ExportRecordsResponse next() {
    ExportRecordsResponse.Builder response = ExportRecordsResponse.newBuilder();
    startNanos = System.nanoTime();
    responseBytes = 0;
    try {
      fill(response);
    } finally {
      topicCheck.run(); // An exception from this check replaces any read failure.
    }
    if (!hasNext()) {
      scan.verifyTopics();
    }
    filter.report(response);
    response.setThrottledMs(scan.throttledMs() - reportedThrottleMs);
    reportedThrottleMs = scan.throttledMs();
    return response.build();
  }

  private void fill(ExportRecordsResponse.Builder response) {
    if (pendingFailure != null) {
      throw pendingFailure;
    }
    do {
      Chunk chunk;
      try {
        chunk = pendingChunk == null ? scan.next() : pendingChunk;
      } catch (WhenceException e) {
        if (response.getChunksCount() == 0) {
          throw e;
        }
        pendingFailure = e;
        return;
      }
      response.addChunks(filterChunk(chunk));
    } while (hasNext() && responseBytes < RESPONSE_BYTES && !isTimeLimitReached());
  }

  /**
   * Returns whether the current response has reached its size or time limit. This method runs for
   * every record, so it checks the time limit only if the filter can block on the Schema Registry.
   */
  private boolean isFull() {
    return responseBytes >= RESPONSE_BYTES || (filter.mayBlock() && isTimeLimitReached());
  }

  private boolean isTimeLimitReached() {
    return System.nanoTime() - startNanos >= RESPONSE_NANOS;
  }

  private ExportChunk filterChunk(Chunk chunk) {
    ExportChunk.Builder result = ExportChunk.newBuilder().setRangeIndex(chunk.rangeIndex());
    List<StoredRecord> records = chunk.records();
    for (int i = 0; i < records.size(); i++) {
      StoredRecord record = records.get(i);
      if (remainingRecords == 0 || (i > 0 && isFull())) {
        pendingChunk = chunk.withRecords(records.subList(i, records.size()));
        int epoch = chunk.lastEpoch() < 0 ? -1 : record.stamp().partitionLeaderEpoch();
        return endingAt(result, record.stamp().offset(), epoch);
      }
      ReadRecord match = filter.match(chunk.rangeIndex(), record);
      if (match != null) {
        result.addRecords(match);
        responseBytes += match.getSerializedSize();
        remainingRecords--;
      }
    }
    pendingChunk = null;
    return endingAt(result, chunk.nextOffset(), chunk.lastEpoch());
  }

  private static ExportChunk endingAt(ExportChunk.Builder chunk, long nextOffset, int epoch) {
    if (epoch >= 0) {
      chunk.setLastLeaderEpoch(epoch);
    }
    return chunk.setNextOffset(nextOffset).build();
  }

  @Override
  public void close() {
    scan.close();
  }
}
