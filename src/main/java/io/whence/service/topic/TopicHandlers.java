package io.whence.service.topic;

import io.smallrye.mutiny.Uni;
import io.whence.lookup.PartitionLookups;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.TopicName;
import io.whence.model.WhenceException;
import io.whence.service.call.CallScope;
import io.whence.service.request.BadRequests;
import io.whence.service.request.EventTimeFields;
import io.whence.service.request.FieldPath;
import io.whence.service.request.QueryChecks;
import io.whence.source.KafkaStatistics;
import io.whence.source.LogSource;
import io.whence.source.MetadataCheck;
import io.whence.source.SourceKind;
import io.whence.source.SourceWriter;
import io.whence.source.TopicActivity;
import io.whence.source.TopicInfo;
import io.whence.v1.CreateTopicRequest;
import io.whence.v1.CreateTopicResponse;
import io.whence.v1.DeleteTopicRequest;
import io.whence.v1.DeleteTopicResponse;
import io.whence.v1.DownloadPurpose;
import io.whence.v1.DownloadVolume;
import io.whence.v1.ListTopicsRequest;
import io.whence.v1.ListTopicsResponse;
import io.whence.v1.SourceInfo;
import io.whence.v1.TopicSummary;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Creates, deletes and lists topics. */
public final class TopicHandlers {
  private static final int MAX_PARTITIONS = 10_000;

  private TopicHandlers() {}

  public static CreateTopicResponse create(CreateTopicRequest request, CallScope scope) {
    FieldPath field = FieldPath.of("topic");
    try {
      TopicName.requireValid(request.getTopic());
    } catch (IllegalArgumentException e) {
      throw BadRequests.invalid(
          field,
          request.getTopic(),
          BadRequests.truncateForDisplay(String.valueOf(e.getMessage())));
    }
    int count = request.hasPartitionCount() ? request.getPartitionCount() : 1;
    QueryChecks.requirePositiveAtMost(MAX_PARTITIONS, count, FieldPath.of("partition_count"));
    SourceWriter writer = scope.writer(request.getSource());
    LogSource source = scope.source(request.getSource());
    try {
      TopicSummary created =
          summary(source, writer.createTopic(request.getTopic(), count, request.getConfigMap()));
      // Wait until lookups on every reachable Whence node can see the new topic.
      ChangeBarrier.CREATED.await(created, source, scope);
      return CreateTopicResponse.newBuilder().setTopic(created).build();
    } catch (WhenceException e) {
      // A "follower" source replicates its logs from Kafka, so lookups may not see an existing
      // topic yet either.
      if (e.reason() == ErrorReason.TOPIC_EXISTS && source.isFollower()) {
        ChangeBarrier.CREATED.await(
            summary(source, source.topic(request.getTopic())), source, scope);
      }
      throw e;
    }
  }

  public static DeleteTopicResponse delete(DeleteTopicRequest request, CallScope scope) {
    if (request.getTopic().isEmpty()) {
      throw BadRequests.missing(FieldPath.of("topic"), "specify a topic name");
    }
    Optional<TopicId> expectedId = parseTopicId(request.getTopicId());
    SourceWriter writer = scope.writer(request.getSource());
    LogSource source = scope.source(request.getSource());
    TopicSummary deleted = summary(source, writer.deleteTopic(request.getTopic(), expectedId));
    ChangeBarrier.DELETED.await(deleted, source, scope);
    return DeleteTopicResponse.newBuilder().setTopic(deleted).build();
  }

  public static Uni<ListTopicsResponse> list(ListTopicsRequest request, CallScope scope) {
    List<LogSource> sources =
        request.getSource().isEmpty()
            ? scope.catalog().all()
            : List.of(scope.catalog(request.getSource()).source(request.getSource()));
    ListTopicsResponse.Builder response = ListTopicsResponse.newBuilder();
    Uni<Void> pipeline = Uni.createFrom().voidItem();
    for (LogSource source : request.getRefresh() ? sources : List.<LogSource>of()) {
      pipeline = pipeline.chain(() -> refresh(source, response, scope));
    }
    for (LogSource source : sources) {
      pipeline =
          pipeline.chain(
              () -> addSourceAndTopics(source, request.getIncludeActivity(), response, scope));
    }
    return pipeline.replaceWith(response::build);
  }

  /**
   * Returns whether a source can list its topics. A Kafka source reports that it is not ready while
   * a new partition catches up, but it can still list topics.
   */
  private static boolean canListTopics(LogSource source) {
    return source.isReady() || source.health().isServing();
  }

  /**
   * Refreshes a source's topics. If the refresh fails, the response lists the cached topics and
   * reports the failure.
   */
  private static Uni<Void> refresh(
      LogSource source, ListTopicsResponse.Builder response, CallScope scope) {
    if (!canListTopics(source)) {
      return Uni.createFrom().voidItem();
    }
    return source
        .replication()
        .listTopicNames(scope.brokerWait())
        .chain(
            names ->
                PartitionLookups.checkTopics(
                    source, MetadataCheck.CURRENT, names, scope.brokerWait()))
        .onFailure(WhenceException.class)
        .recoverWithUni(
            failure -> {
              scope.cancellation().check();
              response.setRefreshProblem(String.valueOf(failure.getMessage()));
              return Uni.createFrom().voidItem();
            });
  }

  private static Uni<Void> addSourceAndTopics(
      LogSource source,
      boolean withActivity,
      ListTopicsResponse.Builder response,
      CallScope scope) {
    boolean canList = canListTopics(source);
    response.addSources(sourceInfo(source, source.health().isServing(), scope));
    if (!canList) {
      return Uni.createFrom().voidItem();
    }
    Uni<Map<String, TopicActivity>> activities =
        withActivity ? TopicActivities.of(source, scope) : Uni.createFrom().item(Map.of());
    return activities
        .invoke(
            activity -> {
              for (TopicInfo topic : source.topics()) {
                TopicSummary.Builder summary = summary(source, topic).toBuilder();
                source
                    .replication()
                    .statistics()
                    .ifPresent(
                        statistics -> summary.setIndexed(statistics.isIndexed(topic.name())));
                Optional.ofNullable(activity.get(topic.name()))
                    .map(TopicActivities::toProto)
                    .ifPresent(summary::setActivity);
                response.addTopics(summary);
              }
            })
        .replaceWithVoid();
  }

  private static List<DownloadVolume> downloadVolumes(LogSource source) {
    return source.replication().statistics().stream()
        .flatMap(statistics -> statistics.lastDayBytes().entrySet().stream())
        .map(
            bytes ->
                DownloadVolume.newBuilder()
                    .setPurpose(
                        DownloadPurpose.valueOf("DOWNLOAD_PURPOSE_" + bytes.getKey().name()))
                    .setLastDayBytes(bytes.getValue())
                    .build())
        .toList();
  }

  static TopicSummary summary(LogSource source, TopicInfo topic) {
    return TopicSummary.newBuilder()
        .setSource(source.name())
        .setTopic(topic.name())
        .setTopicId(topic.topicId().map(TopicId::toString).orElse(""))
        .setPartitionCount(topic.partitionCount())
        .setEventTime(EventTimeFields.of(source, topic.name()))
        .build();
  }

  private static SourceInfo sourceInfo(LogSource source, boolean ready, CallScope scope) {
    var statistics = source.replication().statistics();
    var settings =
        statistics.map(KafkaStatistics::settings).orElse(KafkaStatistics.Settings.HIDDEN);
    return SourceInfo.newBuilder()
        .setBootstrapServers(settings.bootstrapServers())
        .setIndexStart(settings.start())
        .setName(source.name())
        .setKind(kind(source.kind()))
        .setReady(ready)
        .setEventTime(source.eventTime().map(setting -> setting.spec().toString()).orElse(""))
        .setHasSchemaRegistry(scope.decoder(source).isPresent())
        .setIndexesOnDemand(source.indexing().onDemandIndex().isPresent())
        .addAllDownloads(downloadVolumes(source))
        .addAllWarnings(source.warnings())
        .addAllWarnings(scope.groupWarnings(source))
        .build();
  }

  private static io.whence.v1.SourceKind kind(SourceKind kind) {
    return switch (kind) {
      case EMBEDDED -> io.whence.v1.SourceKind.SOURCE_KIND_EMBEDDED;
      case ARCHIVE -> io.whence.v1.SourceKind.SOURCE_KIND_ARCHIVE;
      case KAFKA -> io.whence.v1.SourceKind.SOURCE_KIND_KAFKA;
    };
  }

  private static Optional<TopicId> parseTopicId(String text) {
    try {
      return text.isEmpty() ? Optional.empty() : Optional.of(TopicId.parse(text));
    } catch (IllegalArgumentException e) {
      throw BadRequests.invalid(
          FieldPath.of("topic_id"),
          text,
          BadRequests.truncateForDisplay(String.valueOf(e.getMessage())));
    }
  }
}
