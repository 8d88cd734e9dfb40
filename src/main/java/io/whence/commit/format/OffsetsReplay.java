package io.whence.commit.format;

import io.whence.commit.Group;
import io.whence.log.LogSnapshot;
import io.whence.log.TransactionOutcome;
import io.whence.model.Cancellation;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import java.util.Map;

/**
 * Replays a partition of the offsets topic. Like Kafka's group coordinator, it ignores records of
 * aborted and open transactions. Not thread-safe.
 */
public final class OffsetsReplay {
  private final LogSnapshot log;
  private final String name;
  private final RequestListener requests;
  private final GroupsBuilder builder = new GroupsBuilder();

  /** Receives the stored responses found in the log. */
  @FunctionalInterface
  public interface RequestListener {
    void onRequest(OffsetsKey.Request request, long respondedMs, long position);
  }

  private OffsetsReplay(LogSnapshot log, String name, RequestListener requests) {
    this.log = log;
    this.name = name;
    this.requests = requests;
  }

  /**
   * Returns the groups of a partition, by name.
   *
   * @param name the partition's name, for error messages
   * @throws io.whence.model.WhenceException if any part of the log is unreadable or malformed
   */
  public static Map<String, Group> read(
      LogSnapshot log, String name, RequestListener requests, Cancellation cancellation) {
    OffsetsReplay replay = new OffsetsReplay(log, name, requests);
    log.readAll(log.logStartOffset(), replay::visit, cancellation);
    return replay.builder.groups();
  }

  private boolean visit(RecordBatch batch, RecordCursor record) {
    TransactionOutcome outcome = log.transactionOutcome(batch);
    byte[] key = record.key();
    if (key == null
        || outcome == TransactionOutcome.ABORTED
        || outcome == TransactionOutcome.OPEN) {
      return true;
    }
    try {
      OffsetsKey parsed = OffsetsKey.parse(key);
      if (parsed instanceof OffsetsKey.Request request) {
        requests.onRequest(request, record.timestampMs(), record.offset());
      } else if (!(parsed instanceof OffsetsKey.Other)) {
        builder.add(record.offset(), parsed, record.value(), record.headers());
      }
    } catch (MalformedRecordException e) {
      throw StoredCommits.malformed(name, record.offset(), e);
    }
    return true;
  }
}
