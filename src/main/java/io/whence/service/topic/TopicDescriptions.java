package io.whence.service.topic;

import com.google.common.math.LongMath;
import io.smallrye.mutiny.Uni;
import io.whence.log.LogSnapshot;
import io.whence.log.RangeStatistics;
import io.whence.log.SegmentInfo;
import io.whence.log.UnreplicatedPrefix;
import io.whence.log.file.Damage;
import io.whence.log.index.TimestampHealth;
import io.whence.lookup.PartitionLookups;
import io.whence.model.TopicPartition;
import io.whence.service.call.CallScope;
import io.whence.service.peer.PeerMethod;
import io.whence.service.request.BadRequests;
import io.whence.service.request.FieldPath;
import io.whence.service.request.PartitionBudget;
import io.whence.service.request.PartitionGuard;
import io.whence.service.request.Protos;
import io.whence.service.request.QueryChecks;
import io.whence.source.IndexProgress;
import io.whence.source.LogSource;
import io.whence.source.MetadataCheck;
import io.whence.source.PartitionLogs;
import io.whence.source.ReplicaProgress;
import io.whence.source.TopicInfo;
import io.whence.v1.DamagedRange;
import io.whence.v1.DescribeTopicRequest;
import io.whence.v1.DescribeTopicResponse;
import io.whence.v1.IndexState;
import io.whence.v1.IndexStatus;
import io.whence.v1.PartitionDescription;
import io.whence.v1.PreloadState;
import io.whence.v1.ReplicaDescription;
import io.whence.v1.SegmentDescription;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Handles the DescribeTopic RPC, which reports each partition's offsets, segments and index state.
 */
public final class TopicDescriptions {

  public static final PeerMethod<DescribeTopicRequest, DescribeTopicResponse> PEER_METHOD =
      new PeerMethod<>(
          "PeerDescribeTopic",
          DescribeTopicRequest.getDefaultInstance(),
          DescribeTopicResponse.getDefaultInstance());

  private TopicDescriptions() {}

  public static Uni<DescribeTopicResponse> describe(DescribeTopicRequest request, CallScope scope) {
    if (request.getTopic().isEmpty()) {
      throw BadRequests.missing(FieldPath.of("topic"), "specify a topic name");
    }
    if (request.getCheckWritable()) {
      DescribeTopicRequest plainRequest =
          request.toBuilder().clearCheckWritable().clearTrialBatch().build();
      return WritableTopicCheck.check(request, scope)
          .chain(
              appendFields ->
                  describe(plainRequest, scope)
                      .map(response -> response.toBuilder().mergeFrom(appendFields).build()));
    }
    List<Integer> requestedPartitions = request.getPartitionsList();
    for (int i = 0; i < requestedPartitions.size(); i++) {
      QueryChecks.requirePartition(requestedPartitions.get(i), FieldPath.of("partitions", i));
    }
    LogSource source = scope.source(request.getSource());
    return PartitionLookups.checkTopics(
            source, MetadataCheck.IF_REACHABLE, List.of(request.getTopic()), scope.brokerWait())
        .chain(() -> describe(request, scope, source));
  }

  private static Uni<DescribeTopicResponse> describe(
      DescribeTopicRequest request, CallScope scope, LogSource source) {
    List<Integer> requestedPartitions = request.getPartitionsList();
    TopicInfo topic = source.topic(request.getTopic());
    List<Integer> partitions =
        requestedPartitions.isEmpty()
            ? IntStream.range(0, topic.partitionCount()).boxed().toList()
            : requestedPartitions;
    PartitionBudget.forResults(scope).add(partitions.size(), FieldPath.of("partitions"));
    Function<List<Integer>, Uni<DescribeTopicResponse>> localDescriber =
        numbers -> describeLocally(request, scope, source, topic, numbers);
    return scope.peers().cluster(source).isPresent()
        ? new ClusterTopicDescriber(scope, source, topic, partitions)
            .describe(request, localDescriber)
        : localDescriber.apply(partitions);
  }

  private static Uni<DescribeTopicResponse> describeLocally(
      DescribeTopicRequest request,
      CallScope scope,
      LogSource source,
      TopicInfo topic,
      List<Integer> partitions) {
    // Replicas that do not catch up are ignored, because DescribeTopic must work during an outage.
    return ReadYourWrites.awaitCatchUp(source, topic.name(), partitions, scope.brokerWait())
        .chain(() -> source.logsForDescribe(topic.name(), partitions, scope.brokerWait()))
        .map(logs -> describeLogs(request, scope, source, topic, partitions, logs));
  }

  private static DescribeTopicResponse describeLogs(
      DescribeTopicRequest request,
      CallScope scope,
      LogSource source,
      TopicInfo topic,
      List<Integer> partitions,
      PartitionLogs logs) {
    Map<Integer, ReplicaProgress> replicas = new HashMap<>();
    if (source.cluster().isPresent()) {
      source
          .replication()
          .replicas(topic.name()::equals)
          .forEach(replica -> replicas.put(replica.partition().partition(), replica));
    }
    DescribeTopicResponse.Builder response =
        DescribeTopicResponse.newBuilder()
            .setTopic(TopicHandlers.summary(source, topic))
            .putAllConfig(topic.config());
    Map<Integer, PartitionDescription> descriptions = new HashMap<>();
    TimestampReports reports = new TimestampReports(scope, source, topic);
    for (int number : partitions) {
      TopicPartition partition = new TopicPartition(topic.name(), number);
      // Read the index progress before taking the log snapshot. Otherwise, the response could
      // report a backfill (the download of older offsets) as finished, but omit the offsets that
      // the backfill added.
      Optional<IndexProgress> progress = source.indexing().indexProgress(partition);
      PartitionDescription.Builder description =
          descriptions
              .computeIfAbsent(
                  number, unused -> describePartition(request, partition, logs, reports, scope))
              .toBuilder();
      progress.ifPresent(
          indexProgress -> setProgress(description.getIndexBuilder(), indexProgress));
      ReplicaProgress replica = replicas.get(number);
      if (replica != null) {
        addReplica(description, source.cluster().orElseThrow().self().id(), replica);
      }
      response.addPartitions(description);
    }
    return response.build();
  }

  private static PartitionDescription describePartition(
      DescribeTopicRequest request,
      TopicPartition partition,
      PartitionLogs logs,
      TimestampReports reports,
      CallScope scope) {
    scope.cancellation().check();
    return PartitionGuard.isolate(
        scope,
        partition.topic(),
        partition.partition(),
        () -> {
          LogSnapshot log = logs.snapshot(partition.partition());
          PartitionDescription.Builder description =
              describe(log, request.getIncludeSegments(), scope)
                  .setPartition(partition.partition());
          if (request.getIncludeTimestampReport()) {
            description.setTimestampReport(reports.report(partition, log));
          }
          return description.build();
        },
        error ->
            PartitionDescription.newBuilder()
                .setPartition(partition.partition())
                .setError(error)
                .build());
  }

  private static PartitionDescription.Builder describe(
      LogSnapshot log, boolean withSegments, CallScope scope) {
    List<SegmentInfo> segments = log.segments();
    TimestampHealth health = RangeStatistics.retained(log, scope.cancellation());
    PartitionDescription.Builder description =
        PartitionDescription.newBuilder()
            .setLogStartOffset(log.logStartOffset())
            .setHighWatermark(log.highWatermark())
            .setLastStableOffset(log.lastStableOffset())
            .setSizeBytes(log.sizeBytes())
            .setSegmentCount(segments.size())
            .setTimestamps(toProto(health, scope.serverTimeMs()))
            .setPreload(preloadState(segments));
    UnreplicatedPrefix unreplicatedPrefix = log.unreplicatedPrefix();
    if (unreplicatedPrefix != null && !segments.isEmpty()) {
      // followed_from is the first offset that Whence has replicated from the leader.
      description.setFollowedFrom(log.firstOffset());
      if (unreplicatedPrefix.timestampBoundMs() < Long.MAX_VALUE) {
        description.getIndexBuilder().setCompleteFromMs(unreplicatedPrefix.timestampBoundMs());
      }
    }
    log.damages().forEach(damage -> description.addDamages(toDamagedRange(damage)));
    if (withSegments) {
      segments.forEach(segment -> description.addSegments(describeSegment(segment)));
    }
    return description;
  }

  private static void addReplica(
      PartitionDescription.Builder partition, String nodeId, ReplicaProgress progress) {
    ReplicaDescription.Builder replica =
        ReplicaDescription.newBuilder()
            .setNodeId(nodeId)
            .setIndex(partition.getIndex())
            .setProblem(partition.getError().getMessage());
    progress.lagOffsets().ifPresent(replica::setLagOffsetCount);
    progress.stalenessMs().ifPresent(replica::setStalenessMs);
    partition.addReplicas(replica);
  }

  private static void setProgress(IndexStatus.Builder status, IndexProgress progress) {
    status
        .setState(
            switch (progress.state()) {
              case NOT_INDEXED -> IndexState.INDEX_STATE_NOT_INDEXED;
              case CATCHING_UP -> IndexState.INDEX_STATE_CATCHING_UP;
              case BACKFILLING -> IndexState.INDEX_STATE_BACKFILLING;
              case FOLLOWING -> IndexState.INDEX_STATE_FOLLOWING;
            })
        .setFetchedOffsetCount(progress.fetchedOffsets())
        .setRemainingOffsetCount(progress.remainingOffsets());
    progress.remainingMs().ifPresent(status::setRemainingMs);
    progress.problem().ifPresent(status::setProblem);
  }

  /** Reports how many segments have their time index (timeline) in memory, and its total size. */
  private static PreloadState preloadState(List<SegmentInfo> segments) {
    List<SegmentInfo> loaded = segments.stream().filter(SegmentInfo::preloaded).toList();
    PreloadState.Builder state = PreloadState.newBuilder();
    segments.stream()
        .filter(segment -> !segment.preloaded())
        .flatMapToLong(segment -> segment.timestamps().maxTimestampMs().stream())
        .max()
        .ifPresent(maxMs -> state.setInMemoryFromMs(LongMath.saturatedAdd(maxMs, 1)));
    return state
        .setLoadedSegmentCount(loaded.size())
        .setUnloadedSegmentCount(segments.size() - loaded.size())
        .setMemoryBytes(loaded.stream().mapToLong(SegmentInfo::timelineBytes).sum())
        .build();
  }

  private static SegmentDescription describeSegment(SegmentInfo segment) {
    SegmentDescription.Builder description =
        SegmentDescription.newBuilder()
            .setBaseOffset(segment.baseOffset())
            .setNextOffset(segment.nextOffset())
            .setSizeBytes(segment.sizeBytes())
            .setRecordCount(segment.timestamps().recordCount())
            .setActive(segment.active())
            .setPreloaded(segment.preloaded())
            .setTimelineBytes(segment.timelineBytes());
    segment.timestamps().minTimestampMs().ifPresent(description::setMinTimestampMs);
    segment.timestamps().maxTimestampMs().ifPresent(description::setMaxTimestampMs);
    return description.build();
  }

  /** Converts a corrupt region of the log to its Protobuf message. */
  private static DamagedRange toDamagedRange(Damage damage) {
    return DamagedRange.newBuilder()
        .setRange(Protos.range(damage.range()))
        .setPath(damage.path())
        .setPosition(damage.position())
        .setExpected(damage.expected())
        .setFound(damage.found())
        .build();
  }

  private static io.whence.v1.TimestampHealth toProto(TimestampHealth health, long serverTimeMs) {
    io.whence.v1.TimestampHealth.Builder proto =
        io.whence.v1.TimestampHealth.newBuilder()
            .setRecordCount(health.recordCount())
            .setWithoutTimestampCount(health.withoutTimestampCount())
            .setMaxDisorderMs(health.maxDisorderMs())
            .setFuture(health.maxMs() > serverTimeMs);
    health.minTimestampMs().ifPresent(proto::setMinTimestampMs);
    health.maxTimestampMs().ifPresent(proto::setMaxTimestampMs);
    return proto.build();
  }
}
