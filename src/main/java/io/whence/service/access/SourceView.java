package io.whence.service.access;

import io.smallrye.mutiny.Uni;
import io.whence.auth.Permission;
import io.whence.auth.Resource;
import io.whence.cluster.Cluster;
import io.whence.commit.format.OffsetsTopic;
import io.whence.decode.EventTimeSetting;
import io.whence.log.LogSnapshot;
import io.whence.log.LogWatch;
import io.whence.log.StoredRecord;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicPartition;
import io.whence.source.BrokerWait;
import io.whence.source.Indexing;
import io.whence.source.LogSource;
import io.whence.source.PartitionLogs;
import io.whence.source.ReadRange;
import io.whence.source.RecordScan;
import io.whence.source.Replication;
import io.whence.source.SourceHealth;
import io.whence.source.SourceKind;
import io.whence.source.SourceWriter;
import io.whence.source.TopicInfo;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Restricts a source to the topics that one call may access. It must override every method,
 * including default ones, so that none bypasses the checks. Partition logs are not wrapped, so a
 * lookup needs only one check per topic. Thread-safe.
 */
final class SourceView implements LogSource {
  private final LogSource source;
  private final CallAccess access;
  private final Replication replication;
  private final Indexing indexing;

  SourceView(LogSource source, CallAccess access) {
    this.source = source;
    this.access = access;
    this.replication = new ReplicationView(source.name(), source.replication(), access);
    this.indexing = new IndexingView(source.name(), source.indexing(), access);
  }

  @Override
  public String name() {
    return source.name();
  }

  @Override
  public SourceKind kind() {
    return source.kind();
  }

  @Override
  public Optional<EventTimeSetting> eventTime() {
    return source.eventTime();
  }

  @Override
  public boolean isReady() {
    return source.isReady();
  }

  @Override
  public boolean isFollower() {
    return source.isFollower();
  }

  @Override
  public Optional<Cluster> cluster() {
    return source.cluster();
  }

  @Override
  public SourceHealth health() {
    SourceHealth health = source.health();
    return access.canSeeAll(Resource.Type.TOPIC, name())
        ? health
        : SourceHealth.of(health.state(), "");
  }

  @Override
  public List<String> warnings() {
    return access.redact(name(), source.warnings());
  }

  @Override
  public Optional<SourceWriter> writer() {
    return source.writer().map(writer -> new WriterView(source, writer, access));
  }

  @Override
  public Replication replication() {
    return replication;
  }

  @Override
  public Indexing indexing() {
    return indexing;
  }

  @Override
  public List<TopicInfo> topics() {
    return source.topics().stream().filter(topic -> isVisible(topic.name())).toList();
  }

  @Override
  public TopicInfo topic(String topic) {
    require(topic);
    return source.topic(topic);
  }

  @Override
  public Uni<Map<String, Map<String, String>>> topicConfigs(
      Collection<String> topics, BrokerWait wait) {
    return source.topicConfigs(topics.stream().filter(this::isVisible).toList(), wait);
  }

  @Override
  public Uni<Map<String, Map<Integer, Long>>> logSizes(Collection<String> topics, BrokerWait wait) {
    return source.logSizes(topics.stream().filter(this::isVisible).toList(), wait);
  }

  private boolean isVisible(String topic) {
    return access.allows(Permission.LOOKUP, resource(topic));
  }

  @Override
  public PartitionLogs logs(String topic) {
    require(topic);
    return source.logs(topic);
  }

  @Override
  public LogSnapshot snapshot(TopicPartition partition) {
    require(partition.topic());
    return source.snapshot(partition);
  }

  @Override
  public Uni<LogSnapshot> snapshotForRead(TopicPartition partition, BrokerWait wait) {
    requireRecords(partition.topic());
    return source.snapshotForRead(partition, wait);
  }

  @Override
  public RecordScan scan(
      List<RecordScan.Range> ranges, IsolationLevel isolation, Cancellation cancellation) {
    ranges.forEach(range -> requireRecords(range.partition().topic()));
    return source.scan(ranges, isolation, cancellation);
  }

  @Override
  public Uni<List<StoredRecord>> readWhenAvailable(
      LogSnapshot log, ReadRange range, BrokerWait wait) {
    requireRecords(range.partition().topic());
    return source.readWhenAvailable(log, range, wait);
  }

  @Override
  public Uni<PartitionLogs> logsForDescribe(
      String topic, List<Integer> partitions, BrokerWait wait) {
    require(topic);
    return source.logsForDescribe(topic, partitions, wait);
  }

  @Override
  public LogWatch watch(TopicPartition partition, long targetMs, Runnable onRecords) {
    require(partition.topic());
    return source.watch(partition, targetMs, onRecords);
  }

  @Override
  public long stalenessMs() {
    return source.stalenessMs();
  }

  private Resource resource(String topic) {
    return Resource.topic(name(), topic);
  }

  /**
   * Requires the {@code lookup} permission on a topic. An operation that returns records requires
   * {@code read-records} instead, because a log snapshot gives direct access to the records.
   */
  private void require(String topic) {
    if (access.permission() == Permission.READ_RECORDS) {
      requireRecords(topic);
    } else {
      access.require(Permission.LOOKUP, resource(topic));
    }
  }

  private void requireRecords(String topic) {
    access.require(Permission.READ_RECORDS, resource(topic));
    if (topic.equals(OffsetsTopic.NAME)
        && !(access.canSeeAll(Resource.Type.GROUP, name())
            && access.canSeeAll(Resource.Type.TOPIC, name()))) {
      throw access.permissionDenied(
          Permission.LOOKUP, "some of the groups or topics stored in " + topic);
    }
  }
}
