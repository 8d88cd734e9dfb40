package io.whence.commit.format;

import io.whence.commit.Group;
import io.whence.log.LogSnapshot;
import io.whence.log.TransactionOutcome;
import io.whence.model.Cancellation;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import java.util.Map;

/**
 * Rebuilds the state of consumer groups by replaying a partition of {@code __consumer_offsets}.
 * Like Kafka's group coordinator, it ignores records of aborted and open transactions. Not
 * thread-safe.
 */
public final class OffsetsReplay {

  private final String name;
  private final StoredResponseListener responseListener;
  private final GroupsBuilder builder = new GroupsBuilder();

  /**
   * A listener that is called for each record that stores the response to a commit request. Whence
   * writes these records so that it can deduplicate retried requests.
   */
  @FunctionalInterface
  public interface StoredResponseListener {
    void onStoredResponse(OffsetsKey.Request request, long responseTimeMs, long recordOffset);
  }

  private OffsetsReplay(String name, StoredResponseListener listener) {

    this.name = name;
    this.responseListener = listener;
  }

  /**
   * Returns the groups of a partition, by name.
   *
   * @param name the partition's name, for error messages
   * @throws io.whence.model.WhenceException if any part of the log is unreadable or malformed
   */
  public static Map<String, Group> read(
      LogSnapshot log, String name, StoredResponseListener listener, Cancellation cancellation) {
    OffsetsReplay replay = new OffsetsReplay(name, listener);
    log.readWithOutcomes(log.logStartOffset(), replay::visit, cancellation);
    return replay.builder.groups();
  }

  private boolean visit(RecordBatch batch, RecordCursor record, TransactionOutcome outcome) {
    byte[] key = record.key();
    if (key == null
        || outcome == TransactionOutcome.ABORTED
        || outcome == TransactionOutcome.OPEN) {
      return true;
    }
    try {
      OffsetsKey parsed = OffsetsKey.parse(key);
      if (parsed instanceof OffsetsKey.Request request) {
        responseListener.onStoredResponse(request, record.timestampMs(), record.offset());
      } else if (!(parsed instanceof OffsetsKey.Other)) {
        builder.add(record.offset(), parsed, record.value(), record.headers());
      }
    } catch (MalformedRecordException e) {
      throw StoredCommits.malformed(name, record.offset(), e);
    }
    return true;
  }
}
