package io.whence.lag;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.whence.model.RecordStamp;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import java.time.Duration;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the aborted transactions that follow committed offsets. Kafka does not report a group's
 * isolation level, and a read committed consumer has nothing to commit there. Thread-safe.
 */
final class AbortedTails {
  private record Key(TopicPartition partition, @Nullable TopicId id, long committed) {
    Key(TopicPartition partition, PartitionLag lag) {
      this(partition, lag.topicId(), lag.committed());
    }
  }

  /** A tail is complete once a visible record follows it. */
  private record Tail(long end, boolean isComplete) {}

  private final Cache<Key, Tail> tails;

  AbortedTails(int capacity) {
    tails =
        CacheBuilder.newBuilder()
            .maximumSize(capacity)
            .expireAfterAccess(Duration.ofHours(1))
            .build();
  }

  /** Returns whether to repeat a lookup as a read committed consumer. */
  boolean needsCheck(TopicPartition partition, PartitionLag lag, boolean isLate) {
    if (lag.status() != LagStatus.BEHIND
        || lag.fetchError() != null
        || lag.recordLag().equals(lag.offsetLag())) {
      return false;
    }
    Tail tail = tails.getIfPresent(new Key(partition, lag));
    return tail == null
        ? isLate
        : !tail.isComplete && tail.end < lag.bounds().orElseThrow().endOffset();
  }

  /** Records such a lookup. An open transaction ends the tail, so that its records wait. */
  void add(TopicPartition partition, PartitionLag readCommitted) {
    Key key = new Key(partition, readCommitted);
    if (readCommitted.status() == LagStatus.CAUGHT_UP) {
      tails.put(key, new Tail(readCommitted.bounds().orElseThrow().endOffset(), false));
    }
    readCommitted.nextUnread().ifPresent(next -> tails.put(key, new Tail(next.offset(), true)));
  }

  /** Returns the offset after the known aborted records, or empty if the next record is not one. */
  OptionalLong end(TopicPartition partition, PartitionLag lag) {
    RecordStamp next = lag.unread().first();
    Tail tail = next == null ? null : tails.getIfPresent(new Key(partition, lag));
    return next == null || tail == null || tail.end <= next.offset()
        ? OptionalLong.empty()
        : OptionalLong.of(tail.end);
  }
}
