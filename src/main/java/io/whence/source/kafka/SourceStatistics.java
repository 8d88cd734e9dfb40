package io.whence.source.kafka;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.smallrye.mutiny.Uni;
import io.whence.kafka.Deadline;
import io.whence.remote.EdgeCache;
import io.whence.source.BrokerWait;
import io.whence.source.DownloadPurpose;
import io.whence.source.KafkaStatistics;
import io.whence.source.TopicActivity;
import io.whence.source.TopicTraits;
import io.whence.source.kafka.index.IndexDemand;
import io.whence.source.kafka.replica.FollowedPartition;
import io.whence.source.kafka.replica.FollowedTopic;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The statistics of one Kafka source. Concurrent callers share one run of the {@link TopicSurvey}
 * that measures topic activity. Thread-safe.
 */
final class SourceStatistics implements KafkaStatistics {
  private static final Duration ACTIVITY_CACHE_TTL = Duration.ofSeconds(30);
  private static final Duration TRAITS_CACHE_TTL = Duration.ofMinutes(1);
  private static final int MAX_CACHED_TRAITS = 1000;

  private final KafkaTopicCache topics;
  private final IndexDemand indexDemand;
  private final DownloadLedger downloads;
  private final TopicSurvey survey;
  private final SilenceSurvey silence;
  private final ReportThreads threads;
  private final KafkaOptions options;
  private final EdgeCache edgeCache = new EdgeCache();
  private final Cache<FollowedTopic, TopicTraits> recentTraits =
      CacheBuilder.newBuilder()
          .weakKeys()
          .maximumSize(MAX_CACHED_TRAITS)
          .expireAfterWrite(TRAITS_CACHE_TTL)
          .build();

  @GuardedBy("this")
  private CompletableFuture<Optional<SurveyResult>> lastSurvey =
      CompletableFuture.completedFuture(Optional.empty());

  private record SurveyResult(
      List<FollowedTopic> topics, Map<String, TopicActivity> activity, Deadline expiry) {}

  SourceStatistics(
      KafkaTopicCache topics,
      IndexDemand indexDemand,
      DownloadLedger downloads,
      TopicSurvey survey,
      ReportThreads threads,
      KafkaOptions options) {
    this.topics = topics;
    this.indexDemand = indexDemand;
    this.downloads = downloads;
    this.survey = survey;
    silence = new SilenceSurvey(survey.admin());
    this.threads = threads;
    this.options = options;
  }

  @Override
  public Map<DownloadPurpose, Long> lastDayBytes() {
    return downloads.bytesInLastDay();
  }

  @Override
  public boolean isIndexed(String topic) {
    // A topic that is selected for indexing counts even if this node has no replica of it. The
    // exception is a topic that has local replicas, none of whose leaders support replication by
    // Whence.
    return topics
        .find(topic)
        .filter(found -> indexDemand.includes(found.id()))
        .filter(
            found ->
                !found.isIndexed()
                    || !found.partitions().stream().allMatch(FollowedPartition::isUnsupported))
        .isPresent();
  }

  @Override
  public Uni<Map<String, TopicActivity>> activity(BrokerWait wait) {
    return threads
        .await(wait, this::recentSurvey)
        .map(result -> result.map(this::activityOfCurrentTopics).orElse(Map.of()));
  }

  private synchronized CompletableFuture<Optional<SurveyResult>> recentSurvey() {
    if (lastSurvey.isDone()
        && lastSurvey.join().filter(completed -> !completed.expiry().isExpired()).isEmpty()) {
      List<FollowedTopic> all = List.copyOf(topics.all().values());
      Deadline expiry = Deadline.in(ACTIVITY_CACHE_TTL);
      lastSurvey =
          threads.submit(
              () ->
                  new SurveyResult(
                      all,
                      survey.activity(all, options.resources().clock().millis(), silence),
                      expiry));
    }
    return lastSurvey;
  }

  /** Returns the measured activity, omitting topics that have since been deleted or recreated. */
  private Map<String, TopicActivity> activityOfCurrentTopics(SurveyResult result) {
    Map<String, TopicActivity> current = new HashMap<>(result.activity());
    for (FollowedTopic topic : result.topics()) {
      if (topics.find(topic.name()).filter(latest -> latest.id().equals(topic.id())).isEmpty()) {
        current.remove(topic.name());
      }
    }
    return current;
  }

  @Override
  public Uni<TimeRange> timeRange(String topic, boolean withFirst, BrokerWait wait) {
    Optional<FollowedTopic> found = topics.find(topic);
    return found.isEmpty()
        ? Uni.createFrom().item(TimeRange.UNKNOWN)
        : threads
            .await(wait, () -> threads.submit(() -> survey.timeRange(found.get(), withFirst)))
            .map(range -> range.orElse(TimeRange.UNKNOWN));
  }

  @Override
  public Uni<TopicTraits> traits(String topic, BrokerWait wait) {
    FollowedTopic found = topics.find(topic).orElse(null);
    TopicTraits known = found == null ? TopicTraits.UNKNOWN : recentTraits.getIfPresent(found);
    if (found == null || known != null) {
      return Uni.createFrom().item(known);
    }
    return threads
        .await(wait, () -> threads.submit(() -> TraitSurvey.traits(survey.admin(), found)))
        .invoke(traits -> traits.ifPresent(each -> recentTraits.put(found, each)))
        .map(traits -> traits.orElse(TopicTraits.UNKNOWN));
  }

  @Override
  public EdgeCache edgeCache() {
    return edgeCache;
  }

  @Override
  public Settings settings() {
    String servers = String.valueOf(options.client().get("bootstrap.servers"));
    return new Settings(servers, options.start().label());
  }
}
