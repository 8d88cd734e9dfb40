package io.whence.source.kafka.write;

import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.SourceWriter;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.PolicyViolationException;

/**
 * Combines the trims (deletions of the records before an offset) of one client call into as few
 * DeleteRecords requests as possible, because each request has to wait until the follower brokers
 * have also deleted the records. Not thread-safe.
 */
final class TrimBatch {
  private final String source;
  private final TopicAdmin admin;
  private final Map<TopicPartition, Entry> pending = new HashMap<>();

  private record Entry(SourceWriter.Trim trim, CompletableFuture<Long> result) {}

  TrimBatch(String source, TopicAdmin admin) {
    this.source = source;
    this.admin = admin;
  }

  /**
   * Adds a trim, and returns a future for the partition's new log start offset. {@link #flush}
   * completes the future.
   */
  CompletableFuture<Long> add(SourceWriter.Trim trim) {
    if (pending.containsKey(trim.partition())) {
      flush();
    }
    Entry entry = new Entry(trim, new CompletableFuture<>());
    pending.put(trim.partition(), entry);
    return entry.result();
  }

  void flush() {
    if (pending.isEmpty()) {
      return;
    }
    ToLongFunction<SourceWriter.Trim> newLogStarts =
        admin.deleteRecords(pending.values().stream().map(Entry::trim).toList());
    for (Entry entry : pending.values()) {
      try {
        entry.result().complete(newLogStarts.applyAsLong(entry.trim()));
      } catch (KafkaException e) {
        entry.result().completeExceptionally(error(entry.trim(), e));
      }
    }
    pending.clear();
  }

  private WhenceException error(SourceWriter.Trim trim, KafkaException failure) {
    if (failure instanceof OffsetOutOfRangeException) {
      try {
        long start = admin.offset(trim, OffsetSpec.earliest());
        long end = admin.offset(trim, OffsetSpec.latest());
        return WhenceException.of(
            ErrorReason.OFFSET_OUT_OF_RANGE,
            "before_offset: " + trim.beforeOffset() + " is above the high watermark " + end,
            "offset",
            trim.beforeOffset(),
            "log_start_offset",
            start,
            "end_offset",
            end);
      } catch (KafkaException e) {
        // The log start and end offsets are unavailable, so report the original error below.
      }
    }
    KafkaException cause =
        failure instanceof PolicyViolationException
            ? new PolicyViolationException(
                "Kafka trims only topics whose cleanup.policy includes delete")
            : failure;
    return AdminErrors.of(source, trim.partition().topic(), "trim", "DELETE", cause);
  }
}
