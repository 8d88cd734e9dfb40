package io.whence.remote;

import io.whence.model.RecordStamp;
import io.whence.model.RecordTimes;
import io.whence.model.TimestampType;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Accumulates counts and timestamp bounds for a run of consecutive records, and tracks which of
 * them match a filter. Uses constant memory. Not thread-safe.
 */
public final class RecordSummary {
  private long count;
  private long timestampedCount;
  private long matchCount;
  private long countBeforeFirstMatch;
  private long countThroughLastMatch;
  private long minMs = Long.MAX_VALUE;
  private long maxMs = -1;
  private @Nullable RecordStamp firstMatch;
  private @Nullable RecordStamp lastMatch;

  void add(RecordStamp record, boolean matches) {
    count++;
    if (record.hasTimestamp()) {
      timestampedCount++;
      minMs = Math.min(minMs, record.timestampMs());
      maxMs = Math.max(maxMs, record.timestampMs());
    }
    if (matches) {
      if (firstMatch == null) {
        firstMatch = record;
        countBeforeFirstMatch = count - 1;
      }
      matchCount++;
      lastMatch = record;
      countThroughLastMatch = count;
    }
  }

  public RecordTimes times() {
    return new RecordTimes(count, timestampedCount, timestampedCount == 0 ? -1 : minMs);
  }

  /** Returns the largest timestamp, or -1 if there is none. */
  public long maxMs() {
    return maxMs;
  }

  long matchCount() {
    return matchCount;
  }

  Optional<RecordStamp> firstMatch() {
    return Optional.ofNullable(firstMatch);
  }

  Optional<RecordStamp> lastMatch() {
    return Optional.ofNullable(lastMatch);
  }

  /**
   * Returns the number of records.
   *
   * @param fromFirstMatch whether to exclude the records before the first match
   * @param throughLastMatch whether to exclude the records after the last match
   */
  long count(boolean fromFirstMatch, boolean throughLastMatch) {
    if (matchCount == 0) {
      return fromFirstMatch || throughLastMatch ? 0 : count;
    }
    return (throughLastMatch ? countThroughLastMatch : count)
        - (fromFirstMatch ? countBeforeFirstMatch : 0);
  }

  void write(ByteBuffer out) {
    out.putLong(count).putLong(timestampedCount).putLong(matchCount);
    out.putLong(countBeforeFirstMatch).putLong(countThroughLastMatch).putLong(minMs).putLong(maxMs);
    firstMatch().ifPresent(record -> write(record, out));
    lastMatch().ifPresent(record -> write(record, out));
  }

  private static void write(RecordStamp record, ByteBuffer out) {
    out.putLong(record.offset()).putLong(record.timestampMs());
    out.put((byte) (record.timestampType() == TimestampType.LOG_APPEND_TIME ? 1 : 0));
    out.putInt(record.partitionLeaderEpoch());
  }

  void read(ByteBuffer in) {
    count = in.getLong();
    timestampedCount = in.getLong();
    matchCount = in.getLong();
    countBeforeFirstMatch = in.getLong();
    countThroughLastMatch = in.getLong();
    minMs = in.getLong();
    maxMs = in.getLong();
    if (matchCount > 0) {
      firstMatch = readRecord(in);
      lastMatch = readRecord(in);
    }
  }

  private static RecordStamp readRecord(ByteBuffer in) {
    return new RecordStamp(
        in.getLong(),
        in.getLong(),
        in.get() == 1 ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME,
        in.getInt());
  }
}
