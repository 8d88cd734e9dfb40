package io.whence.service.access;

import com.google.common.collect.Maps;
import io.smallrye.mutiny.Uni;
import io.whence.auth.Permission;
import io.whence.auth.Resource;
import io.whence.remote.EdgeCache;
import io.whence.source.BrokerWait;
import io.whence.source.DownloadPurpose;
import io.whence.source.KafkaStatistics;
import io.whence.source.TopicActivity;
import io.whence.source.TopicTraits;
import java.util.Map;

/** Restricts a source's statistics to the topics that the caller may see. Thread-safe. */
record StatisticsView(String source, KafkaStatistics statistics, CallAccess access)
    implements KafkaStatistics {
  /**
   * Returns an empty map unless the caller may see all topics, because the totals would reveal the
   * traffic of hidden topics.
   */
  @Override
  public Map<DownloadPurpose, Long> lastDayBytes() {
    return access.canSeeAll(Resource.Type.TOPIC, source) ? statistics.lastDayBytes() : Map.of();
  }

  @Override
  public boolean isIndexed(String topic) {
    return isVisible(topic) && statistics.isIndexed(topic);
  }

  @Override
  public Uni<Map<String, TopicActivity>> activity(BrokerWait wait) {
    return statistics.activity(wait).map(topics -> Maps.filterKeys(topics, this::isVisible));
  }

  @Override
  public Uni<TimeRange> timeRange(String topic, boolean withFirst, BrokerWait wait) {
    access.require(Permission.LOOKUP, Resource.topic(source, topic));
    return statistics.timeRange(topic, withFirst, wait);
  }

  @Override
  public Uni<TopicTraits> traits(String topic, BrokerWait wait) {
    access.require(Permission.LOOKUP, Resource.topic(source, topic));
    return statistics.traits(topic, wait);
  }

  /** No permission check is needed, because only a search of a permitted log can read the cache. */
  @Override
  public EdgeCache edgeCache() {
    return statistics.edgeCache();
  }

  private boolean isVisible(String topic) {
    return access.allows(Permission.LOOKUP, Resource.topic(source, topic));
  }

  @Override
  public Settings settings() {
    return access.canSeeAll(Resource.Type.TOPIC, source) ? statistics.settings() : Settings.HIDDEN;
  }
}
