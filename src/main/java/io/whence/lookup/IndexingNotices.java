package io.whence.lookup;

import io.smallrye.mutiny.Uni;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.remote.RemoteSearch;
import io.whence.source.BrokerWait;
import io.whence.source.Indexing;
import io.whence.source.OnDemandIndex;
import io.whence.text.ByteSizes;
import java.util.HashMap;
import java.util.Map;

/** Adds the download that a failed scan has started to the scan's error. Not thread-safe. */
final class IndexingNotices {
  private final Map<String, TopicPartition> failedByTopic = new HashMap<>();

  /** The size of each started download, or 0 if it is unknown. */
  private final Map<String, Long> bytesByTopic = new HashMap<>();

  void onFailure(TopicPartition partition, WhenceException failure) {
    if (RemoteSearch.isIncomplete(failure)) {
      failedByTopic.put(partition.topic(), partition);
    }
  }

  /** Estimates the downloads. Call it after {@link LogViews#requestIndexes}. */
  Uni<?> estimate(LogViews views, BrokerWait wait) {
    Uni<?> done = Uni.createFrom().voidItem();
    for (TopicPartition partition : failedByTopic.values()) {
      Indexing indexing = views.reads().source().indexing();
      String topic = partition.topic();
      long fromMs = views.requiredIndexStartMs(topic);
      if (fromMs != Long.MAX_VALUE
          && indexing.indexesOnDemand(fromMs)
          && !indexing.isBackfillBlocked(partition)) {
        OnDemandIndex index = indexing.onDemandIndex().orElseThrow();
        bytesByTopic.put(topic, 0L);
        done =
            done.chain(() -> index.estimate(topic, Math.max(0, fromMs), Map.of(), wait))
                .invoke(size -> size.ifPresent(known -> bytesByTopic.put(topic, known.bytes())))
                .onFailure(WhenceException.class)
                .recoverWithNull();
      }
    }
    return done;
  }

  WhenceException addTo(WhenceException failure) {
    Long bytes = bytesByTopic.get(failure.metadata().getOrDefault("topic", ""));
    if (bytes == null || !RemoteSearch.isIncomplete(failure)) {
      return failure;
    }
    Map<String, String> metadata = new HashMap<>(failure.metadata());
    metadata.put("indexing", "true");
    if (bytes > 0) {
      metadata.put("index_bytes", bytes.toString());
    }
    String message =
        "%s, so indexing has started (%s to download). Retry when it has finished, raise the scan budget, or allow a bounded result"
            .formatted(
                failure.getMessage().split("[;.] ", 2)[0],
                bytes > 0 ? "about " + ByteSizes.format(bytes) : "an unknown amount");
    return WhenceException.withMetadata(failure.reason(), message, metadata);
  }
}
