package io.whence.lookup;

import io.smallrye.mutiny.Uni;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.remote.RemoteSearch;
import io.whence.source.BrokerWait;
import io.whence.source.ExpectedDownload;
import io.whence.source.Indexing;
import io.whence.source.OnDemandIndex;
import io.whence.text.ByteSizes;
import java.util.HashMap;
import java.util.Map;

/** Adds the download that a failed scan has started to the scan's error. Not thread-safe. */
final class IndexingNotices {
  private final Map<String, TopicPartition> failedByTopic = new HashMap<>();
  private final Map<String, Download> downloads = new HashMap<>();

  private record Download(ExpectedDownload size, boolean exceedsLimit) {}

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
        done =
            done.chain(() -> index.estimate(topic, Math.max(0, fromMs), Map.of(), wait))
                .map(size -> size.orElse(ExpectedDownload.UNKNOWN))
                .invoke(size -> add(topic, size, index.state(topic)))
                .onFailure(WhenceException.class)
                .recoverWithNull();
      }
    }
    return done;
  }

  private void add(String topic, ExpectedDownload size, OnDemandIndex.State index) {
    boolean exceedsLimit = !index.pinned() && size.bytes() > index.maxBackfillBytes();
    downloads.put(topic, new Download(size, exceedsLimit));
  }

  static String describe(ExpectedDownload size) {
    boolean isKnown = size.partitionsOfUnknownSize() == 0;
    if (size.bytes() == 0) {
      return isKnown ? "nothing" : "an unknown amount";
    }
    return (isKnown ? "about " : "at least ") + ByteSizes.format(size.bytes());
  }

  WhenceException addTo(WhenceException failure) {
    Download download = downloads.get(failure.metadata().getOrDefault("topic", ""));
    if (download == null || !RemoteSearch.isIncomplete(failure)) {
      return failure;
    }
    Map<String, String> metadata = new HashMap<>(failure.metadata());
    metadata.put("indexing", "true");
    if (download.size.partitionsOfUnknownSize() == 0) {
      metadata.put("index_bytes", Long.toString(download.size.bytes()));
    }
    String message =
        "%s, so indexing has started (%s to download)%s. Retry when it has finished, raise the scan budget, or allow a bounded result"
            .formatted(
                failure.getMessage().split("[;.] ", 2)[0],
                describe(download.size),
                download.exceedsLimit
                    ? ", but needs 'whence index start' to exceed max-backfill"
                    : "");
    return WhenceException.withMetadata(failure.reason(), message, metadata);
  }
}
