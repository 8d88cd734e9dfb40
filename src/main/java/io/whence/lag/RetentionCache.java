package io.whence.lag;

import com.google.common.collect.Maps;
import io.smallrye.mutiny.Uni;
import io.whence.model.TopicId;
import io.whence.model.WhenceException;
import io.whence.source.BrokerWait;
import io.whence.source.LogSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Caches the retention settings and log sizes of one source's topics, because DescribeConfigs
 * returns more than a kilobyte per topic. Thread-safe.
 */
final class RetentionCache {
  static final long MAX_AGE_MS = 300_000;

  private final Map<Key, Entry> entries = new ConcurrentHashMap<>();

  private record Key(String topic, Optional<TopicId> id) {}

  private record Entry(Retention retention, long readAtMs) {}

  /** Emits the settings by topic name, omitting topics whose settings could not be read. */
  Uni<Map<String, Retention>> read(
      LogSource source, Collection<String> topics, long nowMs, BrokerWait wait) {
    entries.values().removeIf(entry -> Math.abs(nowMs - entry.readAtMs()) >= MAX_AGE_MS);
    Map<String, Retention> retentionByTopic = new HashMap<>();
    Map<String, Key> uncachedTopics = new HashMap<>();
    for (String topic : topics) {
      Key key = key(source, topic).orElse(null);
      Entry entry = key == null ? null : entries.get(key);
      if (entry != null) {
        retentionByTopic.put(topic, entry.retention());
      } else if (key != null) {
        uncachedTopics.put(topic, key);
      }
    }
    if (uncachedTopics.isEmpty()) {
      return Uni.createFrom().item(retentionByTopic);
    }
    return source
        .topicConfigs(uncachedTopics.keySet(), wait)
        .chain(configs -> withSizes(source, Maps.transformValues(configs, Retention::of), wait))
        .invoke(
            read ->
                uncachedTopics.forEach(
                    (topic, key) -> {
                      Retention retention = read.get(topic);
                      if (retention != null) {
                        entries.put(key, new Entry(retention, nowMs));
                        retentionByTopic.put(topic, retention);
                      }
                    }))
        .replaceWith(retentionByTopic);
  }

  private static Uni<Map<String, Retention>> withSizes(
      LogSource source, Map<String, Retention> topics, BrokerWait wait) {
    Set<String> limited =
        Set.copyOf(Maps.filterValues(topics, each -> each.maxBytes() >= 0).keySet());
    if (limited.isEmpty()) {
      return Uni.createFrom().item(topics);
    }
    return source
        .logSizes(limited, wait)
        .map(
            sizes -> {
              Map<String, Retention> sized = new HashMap<>();
              topics.forEach(
                  (topic, each) ->
                      sized.put(topic, each.withSizes(sizes.getOrDefault(topic, Map.of()))));
              return sized;
            });
  }

  private static Optional<Key> key(LogSource source, String topic) {
    try {
      return Optional.of(new Key(topic, source.topic(topic).topicId()));
    } catch (WhenceException e) {
      return Optional.empty(); // The per-partition lag lookups will report this failure.
    }
  }
}
