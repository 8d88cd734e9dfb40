package io.whence.ops;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.whence.commit.local.GroupOffsetCounts;
import jakarta.inject.Singleton;
import org.jboss.logging.Logger;

/**
 * Records metrics and logs events for the expiry and compaction of consumer group offsets.
 * Thread-safe.
 */
@Singleton
public class GroupMetrics {
  private static final Logger LOG = Logger.getLogger("io.whence.commit");

  private final Counter expiredOffsets;
  private final Counter compactedRecords;
  private final Counter warnings;

  /** Cached, so that a scrape does not iterate over all groups. */
  private volatile GroupOffsetCounts latestCounts = new GroupOffsetCounts(0, 0, 0, 0);

  GroupMetrics(MeterRegistry registry) {
    expiredOffsets = GroupMetric.EXPIRED_OFFSETS.counter(registry);
    compactedRecords = GroupMetric.COMPACTED_RECORDS.counter(registry);
    warnings = GroupMetric.WARNINGS.counter(registry);
    GroupMetric.GROUPS.gauge(registry, () -> latestCounts.groups());
    GroupMetric.OFFSETS.gauge(registry, () -> latestCounts.offsets());
    GroupMetric.EXPIRING_OFFSETS.gauge(registry, () -> latestCounts.expiringSoon());
    GroupMetric.REQUESTS.gauge(registry, () -> latestCounts.requests());
  }

  public void update(GroupOffsetCounts latest) {
    latestCounts = latest;
  }

  /** Counts offsets deleted on expiry. */
  public void recordExpiredOffsets(int offsetCount) {
    if (offsetCount > 0) {
      expiredOffsets.increment(offsetCount);
      LOG.infof("offsets expired: offsets=%d", offsetCount);
    }
  }

  /** Counts superseded commits that compaction removed. */
  public void recordCompactedRecords(long recordCount) {
    compactedRecords.increment((double) recordCount);
  }

  public void recordWarning(String source, String warning) {
    warnings.increment();
    LOG.warnf("source=%s warning=%s", source, warning);
  }
}
