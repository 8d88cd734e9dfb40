package io.whence.app;

import io.smallrye.mutiny.Uni;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.remote.Brokers;
import io.whence.source.BrokerWait;
import io.whence.source.LogSource;
import io.whence.source.MetadataCheck;
import io.whence.source.PartitionLogs;
import io.whence.source.Replication;
import io.whence.source.SourceKind;
import io.whence.source.TopicInfo;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Wraps a source for the lookups that warm up the JVM at startup. They check metadata and confirm
 * log ends as a client's do, but they search {@link WarmUpLeaders} instead of a broker, and neither
 * start an index nor keep one from expiring.
 */
record WarmUpSource(LogSource source) implements LogSource, Replication {
  @Override
  public String name() {
    return source.name();
  }

  @Override
  public SourceKind kind() {
    return source.kind();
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
  public List<String> warnings() {
    return source.warnings();
  }

  @Override
  public List<TopicInfo> topics() {
    return source.topics();
  }

  @Override
  public TopicInfo topic(String topic) {
    return source.topic(topic);
  }

  @Override
  public PartitionLogs logs(String topic) {
    return source.logs(topic);
  }

  @Override
  public Replication replication() {
    return this;
  }

  @Override
  public Uni<Map<String, WhenceException>> checkTopics(
      Collection<String> topics, MetadataCheck check, BrokerWait wait) {
    return source.replication().checkTopics(topics, check, wait.withoutRetries());
  }

  @Override
  public Uni<Map<TopicPartition, WhenceException>> catchUp(
      Collection<TopicPartition> partitions, BrokerWait wait) {
    return source.replication().catchUp(partitions, wait.withoutRetries());
  }

  @Override
  public Optional<Brokers> brokers() {
    return source.replication().brokers().map(real -> new WarmUpLeaders(real.limits()));
  }

  @Override
  public long stalenessMs() {
    return source.stalenessMs();
  }
}
