package io.whence.reset;

import io.whence.model.RecordStamp;
import io.whence.source.SourceKind;
import org.jspecify.annotations.Nullable;

/**
 * The offset that a reset commits. Immutable.
 *
 * @param record the first record at or after the offset; null if there is none
 * @param leaderEpoch the leader epoch to commit, or -1. It is part of the plan, so that nodes of
 *     every release send the same commit for one plan.
 */
public record PlannedOffset(long offset, @Nullable RecordStamp record, int leaderEpoch) {
  /** Commits the leader epoch of the record at exactly this offset, if there is one. */
  public PlannedOffset(long offset, @Nullable RecordStamp record) {
    this(
        offset,
        record,
        record == null || record.offset() != offset ? -1 : record.leaderEpoch().orElse(-1));
  }

  /**
   * Plans an offset for a source. Kafka gets no leader epoch, as from kafka-consumer-groups. Sarama
   * would repeat the epoch with all later offsets, which other consumers then mistake for a
   * truncation.
   */
  static PlannedOffset of(SourceKind source, long offset, @Nullable RecordStamp record) {
    return source == SourceKind.KAFKA
        ? new PlannedOffset(offset, record, -1)
        : new PlannedOffset(offset, record);
  }
}
