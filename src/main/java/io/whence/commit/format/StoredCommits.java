package io.whence.commit.format;

import io.whence.commit.ChangeCause;
import io.whence.commit.CommittedOffset;
import io.whence.commit.OffsetChange;
import io.whence.log.LogSnapshot;
import io.whence.log.StoredRecord;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads individual records of {@code __consumer_offsets}. In this class, a <i>position</i> is the
 * offset of a record in that topic, as opposed to the consumer offset that the record stores.
 */
public final class StoredCommits {
  private StoredCommits() {}

  /**
   * Returns the commit response at the given position. Responses are stored to deduplicate retries.
   */
  public static StoredResponse responseAt(LogSnapshot log, long position) {
    byte[] value = recordAt(log, position, Cancellation.NONE).map(StoredRecord::value).orElse(null);
    if (value == null) {
      throw WhenceException.of(
          ErrorReason.INTERNAL,
          "the stored response at offset "
              + position
              + " is missing; fetch the group's offsets before retrying");
    }
    return parse(position, () -> StoredResponse.parse(value));
  }

  /**
   * Returns the history of a committed offset, newest first, by following each record's link to the
   * previous change. Stops when a linked record has been removed by compaction.
   */
  public static List<OffsetChange> history(
      LogSnapshot log, CommittedOffset offset, int limit, Cancellation cancellation) {
    List<OffsetChange> changes = new ArrayList<>();
    long position = offset.changePosition();
    while (position >= 0 && changes.size() < limit) {
      cancellation.check();
      Optional<StoredRecord> record = recordAt(log, position, cancellation);
      byte[] value = record.map(StoredRecord::value).orElse(null);
      if (record.isEmpty() || value == null) {
        break;
      }
      long recordOffset = position;
      OffsetValue committed = parse(recordOffset, () -> OffsetValue.parse(value));
      Optional<ChangeNote> note =
          parse(recordOffset, () -> ChangeNote.find(record.get().headers()));
      changes.add(change(committed, note));
      position = note.map(ChangeNote::previousPosition).orElse(-1L);
    }
    return changes;
  }

  private static OffsetChange change(OffsetValue committed, Optional<ChangeNote> note) {
    return note.map(
            n ->
                new OffsetChange(
                    committed.commitTimeMs(),
                    n.writer(),
                    n.previousOffset(),
                    committed.nextOffset(),
                    n.requestId(),
                    n.cause()))
        .orElseGet(
            () ->
                new OffsetChange(
                    committed.commitTimeMs(),
                    "",
                    -1,
                    committed.nextOffset(),
                    "",
                    ChangeCause.UNKNOWN));
  }

  private static Optional<StoredRecord> recordAt(
      LogSnapshot log, long position, Cancellation cancellation) {
    if (position < log.logStartOffset() || position >= log.highWatermark()) {
      return Optional.empty();
    }
    return log
        .read(position, 1, Long.MAX_VALUE, IsolationLevel.READ_UNCOMMITTED, cancellation)
        .stream()
        .filter(record -> record.stamp().offset() == position)
        .findFirst();
  }

  /** Runs a parser, and reports a malformed record with its offset. */
  public static <T> T parse(long position, java.util.function.Supplier<T> parser) {
    try {
      return parser.get();
    } catch (MalformedRecordException e) {
      throw malformed(OffsetsTopic.NAME, position, e);
    }
  }

  static WhenceException malformed(
      String partition, long position, MalformedRecordException cause) {
    return WhenceException.of(
        ErrorReason.UNSUPPORTED_FORMAT,
        partition + ", record at offset " + position + ": " + cause.getMessage(),
        "path",
        partition,
        "position",
        position);
  }

  public static String partitionName(int partition) {
    return new TopicPartition(OffsetsTopic.NAME, partition).toString();
  }
}
