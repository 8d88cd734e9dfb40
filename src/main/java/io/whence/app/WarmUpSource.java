package io.whence.app;

import io.whence.source.LogSource;
import io.whence.source.PartitionLogs;
import io.whence.source.SourceKind;
import io.whence.source.TopicInfo;
import java.util.List;

/**
 * Wraps a source for the lookups that warm up the JVM at startup. These lookups run the same code
 * as a client request with default options, except that they do not ask the partition leader
 * whether it has newer records. The results may be stale and must be discarded.
 */
record WarmUpSource(LogSource source) implements LogSource {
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
  public long stalenessMs() {
    return source.stalenessMs();
  }
}
