package io.whence.source.embedded;

import io.whence.log.LogSnapshot;
import io.whence.log.leader.AppendBatch;
import io.whence.log.segment.RecordRetentionFilter;
import io.whence.model.OffsetRange;
import io.whence.source.InternalTopic;
import java.io.IOException;
import java.util.concurrent.CompletionStage;

/**
 * An internal topic of the embedded source, which holds the topics that this server stores itself.
 *
 * @param topic the underlying topic. Clients cannot delete it, so its logs stay open.
 */
record EmbeddedInternalTopic(EmbeddedTopic topic) implements InternalTopic {
  @Override
  public int partitionCount() {
    return topic.logs().size();
  }

  @Override
  public LogSnapshot snapshot(int partition) {
    return topic.log(partition).snapshot();
  }

  @Override
  public CompletionStage<OffsetRange> append(
      int partition, AppendBatch batch, long expectedBaseOffset) {
    return topic.log(partition).append(batch, expectedBaseOffset);
  }

  @Override
  public long compact(int partition, RecordRetentionFilter filter) throws IOException {
    return topic.log(partition).compact(filter);
  }
}
