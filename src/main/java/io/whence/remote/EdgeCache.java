package io.whence.remote;

import com.google.common.cache.Cache;
import io.whence.model.HeapShare;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the first record at or after a time, for the bucket edges of estimates. Appends cannot
 * change that record. Truncation changes the leader epoch and recreation changes the topic ID, and
 * both are part of the key. Thread-safe.
 */
public final class EdgeCache {

  /** Limits the life of a wrong entry on brokers that report no topic ID or leader epoch. */
  private static final Duration MAX_AGE = Duration.ofHours(1);

  private final Cache<Key, Brokers.ListedOffset> entries =
      HeapShare.ESTIMATES.cache(2, (edge, record) -> 150).expireAfterWrite(MAX_AGE).build();

  record Key(TopicPartition partition, TopicId topicId, int leaderEpoch, long timeMs) {}

  Brokers.@Nullable ListedOffset get(Key key) {
    return entries.getIfPresent(key);
  }

  void put(Key key, Brokers.ListedOffset record) {
    entries.put(key, record);
  }
}
