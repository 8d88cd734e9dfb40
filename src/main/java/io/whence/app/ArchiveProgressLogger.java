package io.whence.app;

import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.archive.ArchiveProgress;
import org.jboss.logging.Logger;

/** Logs the progress of loading an archive (a broker's log directories). Thread-safe. */
final class ArchiveProgressLogger implements ArchiveProgress {
  private static final Logger LOG = Logger.getLogger("io.whence.archive");

  /** The approximate number of progress lines per archive. */
  private static final int PROGRESS_LINE_COUNT = 20;

  private final String source;

  ArchiveProgressLogger(String source) {
    this.source = source;
  }

  @Override
  public void started(String name, int partitionCount) {
    LOG.infof("loading archive: source=%s partitions=%d", name, partitionCount);
  }

  @Override
  public void loaded(TopicPartition partition, int loadedCount, int partitionCount) {
    if (loadedCount % Math.max(1, partitionCount / PROGRESS_LINE_COUNT) == 0
        && partitionCount > PROGRESS_LINE_COUNT) {
      LOG.infof(
          "loading archive: source=%s loaded=%d total=%d", source, loadedCount, partitionCount);
    }
  }

  @Override
  public void failed(TopicPartition partition, WhenceException failure) {
    LOG.warnf(
        "partition not loaded: source=%s partition=%s reason=%s: %s",
        source, partition, failure.reason(), failure.getMessage());
  }

  @Override
  public void finished(String name, int partitionCount, long elapsedMs) {
    LOG.infof("archive loaded: source=%s partitions=%d ms=%d", name, partitionCount, elapsedMs);
  }
}
