package io.whence.testkit;

import io.whence.log.LogSnapshot;
import io.whence.source.Indexing;
import io.whence.source.LogSource;
import io.whence.source.PartitionLogs;
import io.whence.source.Replication;
import io.whence.source.SourceKind;
import io.whence.source.TopicInfo;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

/** A source whose logs a test supplies. It is always ready and has no warnings. */
public abstract class StubLogSource implements LogSource, Replication, Indexing {
  private final String name;

  protected StubLogSource(String name) {
    this.name = name;
  }

  protected static PartitionLogs partitions(int count, IntFunction<LogSnapshot> logs) {
    return new PartitionLogs() {
      @Override
      public int count() {
        return count;
      }

      @Override
      public LogSnapshot snapshot(int partition) {
        return logs.apply(partition);
      }
    };
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public SourceKind kind() {
    return SourceKind.ARCHIVE;
  }

  @Override
  public boolean isReady() {
    return true;
  }

  @Override
  public List<String> warnings() {
    return List.of();
  }

  @Override
  public List<TopicInfo> topics() {
    return List.of();
  }

  @Override
  public TopicInfo topic(String topic) {
    return new TopicInfo(topic, null, logs(topic).count(), Map.of());
  }

  @Override
  public long stalenessMs() {
    return 0;
  }

  @Override
  public Replication replication() {
    return this;
  }

  @Override
  public Indexing indexing() {
    return this;
  }
}
