package io.whence.log.leader;

import io.whence.log.index.BatchStats;
import io.whence.log.index.TransactionEvent;
import io.whence.log.segment.LogConfig;
import io.whence.log.segment.LogSetting;
import io.whence.model.ErrorReason;
import io.whence.model.TimestampType;
import io.whence.model.WhenceException;
import io.whence.record.RecordBatchBuilder;
import io.whence.record.SourceRecord;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A validated and encoded batch that has no offsets yet. Built before taking the log's lock,
 * because validation and compression are slow. Not thread-safe.
 */
final class EncodedBatch {
  private final ByteBuffer bytes;
  private final int recordCount;
  private final long maxTimestampMs;
  private final BatchStats.TimestampAccumulator timestamps;

  private EncodedBatch(
      ByteBuffer bytes,
      int recordCount,
      long maxTimestampMs,
      BatchStats.TimestampAccumulator timestamps) {
    this.bytes = bytes;
    this.recordCount = recordCount;
    this.maxTimestampMs = maxTimestampMs;
    this.timestamps = timestamps;
  }

  /**
   * Checks and encodes a batch.
   *
   * @throws WhenceException {@code INVALID_TIMESTAMP} or {@code RECORD_TOO_LARGE}
   */
  static EncodedBatch of(AppendBatch batch, LogConfig config, long nowMs) {
    boolean usesCreateTime = config.timestampType() == TimestampType.CREATE_TIME;
    BatchStats.TimestampAccumulator timestamps =
        new BatchStats.TimestampAccumulator(config.timestampType(), PartitionLog.LEADER_EPOCH);
    long beforeMaxMs = config.getLong(LogSetting.MESSAGE_TIMESTAMP_BEFORE_MAX_MS);
    long afterMaxMs = config.getLong(LogSetting.MESSAGE_TIMESTAMP_AFTER_MAX_MS);
    long maxMs = -1;
    for (int i = 0; i < batch.records().size(); i++) {
      long timestampMs = usesCreateTime ? batch.records().get(i).timestamp().orElse(nowMs) : nowMs;
      requireTimestampInRange(i, timestampMs, beforeMaxMs, afterMaxMs, nowMs);
      timestamps.add(i, timestampMs);
      maxMs = Math.max(maxMs, timestampMs);
    }
    ByteBuffer bytes = encode(batch, usesCreateTime, nowMs);
    requireSizeWithinLimit(bytes.limit(), config);
    return new EncodedBatch(bytes, batch.records().size(), maxMs, timestamps);
  }

  private static ByteBuffer encode(AppendBatch batch, boolean usesCreateTime, long nowMs) {
    List<SourceRecord> records = batch.records();
    return usesCreateTime
        ? RecordBatchBuilder.buildWithCreateTime(records, batch.codec(), nowMs)
        : RecordBatchBuilder.buildWithLogAppendTime(records, batch.codec(), nowMs);
  }

  /** Assigns the base offset and leader epoch, and returns the encoded bytes. */
  ByteBuffer assignOffsets(long baseOffset, int leaderEpoch) {
    RecordBatchBuilder.assignOffsets(bytes, baseOffset, leaderEpoch);
    return bytes.duplicate();
  }

  BatchStats stats(long baseOffset) {
    return timestamps.toStats(
        baseOffset,
        baseOffset + recordCount - 1,
        bytes.limit(),
        maxTimestampMs,
        TransactionEvent.NONE);
  }

  private static void requireTimestampInRange(
      int index, long timestampMs, long beforeMaxMs, long afterMaxMs, long nowMs) {
    if (nowMs - timestampMs > beforeMaxMs) {
      throw invalidTimestamp(
          index, timestampMs, beforeMaxMs, "before", LogSetting.MESSAGE_TIMESTAMP_BEFORE_MAX_MS);
    }
    // Compare before subtracting: the difference could overflow for extreme timestamps.
    if (timestampMs > nowMs && timestampMs - nowMs > afterMaxMs) {
      throw invalidTimestamp(
          index, timestampMs, afterMaxMs, "after", LogSetting.MESSAGE_TIMESTAMP_AFTER_MAX_MS);
    }
  }

  private static WhenceException invalidTimestamp(
      int index, long timestampMs, long limitMs, String direction, LogSetting setting) {
    return WhenceException.of(
        ErrorReason.INVALID_TIMESTAMP,
        "records["
            + index
            + "].timestamp_ms: "
            + timestampMs
            + " is more than "
            + limitMs
            + " ms "
            + direction
            + " the server time; correct the timestamp or raise the topic's "
            + setting.key(),
        "record_index",
        index,
        "timestamp_ms",
        timestampMs);
  }

  private static void requireSizeWithinLimit(int size, LogConfig config) {
    LogSetting setting = config.batchSizeLimitSetting();
    int limit = config.getInt(setting);
    if (size > limit) {
      throw WhenceException.of(
          ErrorReason.RECORD_TOO_LARGE,
          "records: the batch has "
              + size
              + " bytes, which exceeds "
              + setting.key()
              + "="
              + limit
              + "; split it, compress it, or raise that topic setting",
          "size_bytes",
          size,
          "limit_bytes",
          limit);
    }
  }
}
