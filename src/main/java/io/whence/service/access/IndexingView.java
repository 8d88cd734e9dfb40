package io.whence.service.access;

import io.whence.auth.Permission;
import io.whence.auth.Resource;
import io.whence.model.TopicPartition;
import io.whence.source.IndexProgress;
import io.whence.source.Indexing;
import io.whence.source.OnDemandIndex;
import java.util.Optional;

/** Restricts a source's {@link Indexing} to the topics that one call may access. */
record IndexingView(String source, Indexing indexing, CallAccess access) implements Indexing {
  @Override
  public void requestIndex(String topic, long fromMs) {
    if (isVisible(topic)) {
      indexing.requestIndex(topic, fromMs);
    }
  }

  @Override
  public void recordQuery(String topic, boolean localOnly) {
    if (indexing.onDemandIndex().isPresent() && isVisible(topic)) {
      indexing.recordQuery(topic, localOnly);
    }
  }

  @Override
  public boolean countMiss(String topic, long fromMs) {
    return isVisible(topic) && indexing.countMiss(topic, fromMs);
  }

  @Override
  public Optional<OnDemandIndex> onDemandIndex() {
    return indexing.onDemandIndex().map(index -> new IndexView(source, index, access));
  }

  @Override
  public boolean indexesOnDemand(long fromMs) {
    return indexing.indexesOnDemand(fromMs);
  }

  @Override
  public boolean isBackfillBlocked(TopicPartition partition) {
    access.require(Permission.LOOKUP, Resource.topic(source, partition.topic()));
    return indexing.isBackfillBlocked(partition);
  }

  @Override
  public Optional<IndexProgress> indexProgress(TopicPartition partition) {
    access.require(Permission.LOOKUP, Resource.topic(source, partition.topic()));
    return indexing.indexProgress(partition);
  }

  private boolean isVisible(String topic) {
    return access.allows(Permission.LOOKUP, Resource.topic(source, topic));
  }
}
