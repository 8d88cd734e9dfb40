package io.whence.source.kafka;

import io.whence.log.LogSnapshot;
import io.whence.model.OffsetRange;
import io.whence.model.TopicPartition;
import io.whence.source.kafka.index.IndexDemand;
import io.whence.source.kafka.replica.FollowedPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.OffsetSpec;

/** Reports the {@link ExpectedDownload} once at startup, on a thread of its own. */
record DownloadForecast(
    String source, CleanerQueries cluster, IndexDemand demand, KafkaOptions options) {
  private record Replica(OffsetRange indexed, long fromMs) {
    OffsetSpec start() {
      if (fromMs == IndexDemand.LOG_END) {
        return OffsetSpec.latest();
      }
      return fromMs == 0 ? OffsetSpec.earliest() : OffsetSpec.forTimestamp(fromMs);
    }
  }

  void announceAfter(CompletionStage<Void> listing, Supplier<List<FollowedPartition>> partitions) {
    listing.thenRunAsync(
        () -> announce(partitions.get()),
        task -> options.resources().threads().newThread(task).start());
  }

  private void announce(List<FollowedPartition> partitions) {
    Map<TopicPartition, Replica> replicas = new HashMap<>();
    for (FollowedPartition partition : partitions) {
      LogSnapshot log = partition.log().snapshot();
      replicas.put(
          partition.partition(),
          new Replica(
              new OffsetRange(log.firstOffset(), log.highWatermark()),
              demand.fromMs(partition.topicId())));
    }
    try {
      options
          .resources()
          .events()
          .expectsDownload(source, replicas.isEmpty() ? ExpectedDownload.NONE : estimate(replicas));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      options.resources().events().taskFailed(source, e);
    }
  }

  private ExpectedDownload estimate(Map<TopicPartition, Replica> replicas)
      throws InterruptedException {
    Set<TopicPartition> led = cluster.leaders(replicas.keySet()).keySet();
    var starts = cluster.offsets(led, name -> OffsetSpec.earliest());
    var localStarts = cluster.offsets(starts.keySet(), name -> OffsetSpec.earliestLocal());
    var wanted =
        cluster.offsets(
            starts.keySet(), name -> Objects.requireNonNull(replicas.get(name)).start());
    var ends = cluster.offsets(starts.keySet(), name -> OffsetSpec.latest());
    var sizes = cluster.sizes(ends.keySet());
    ExpectedDownload total = ExpectedDownload.NONE;
    for (Map.Entry<TopicPartition, Replica> replica : replicas.entrySet()) {
      TopicPartition name = replica.getKey();
      Long start = starts.get(name);
      Long first = wanted.get(name);
      Long end = ends.get(name);
      if (start == null || first == null || end == null) {
        total = total.plus(ExpectedDownload.UNKNOWN);
        continue;
      }
      OffsetRange indexed = replica.getValue().indexed();
      long resumeAt = indexed.endOffset() > start ? indexed.endOffset() : end;
      long localStart = Math.min(end, Math.max(start, localStarts.getOrDefault(name, start)));
      var size = sizes.get(name);
      total =
          total.plus(
              ExpectedDownload.of(
                  Math.min(resumeAt, first < 0 ? end : first),
                  indexed,
                  new OffsetRange(localStart, end),
                  size == null ? 0 : size.sizeBytes()));
    }
    return total;
  }
}
