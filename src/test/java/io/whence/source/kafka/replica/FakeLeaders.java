package io.whence.source.kafka.replica;

import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.remote.Brokers;
import io.whence.remote.FetchedBatches;
import io.whence.service.request.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * Fake leaders whose logs are single segments that map offsets to timestamps. A test can make a
 * partition's requests fail, hang or return no record, or remove its leader. Not thread-safe.
 */
public final class FakeLeaders implements Leaders {
  /** The leader epoch that is returned with a log end. */
  static final int EPOCH = 7;

  private final Set<String> recreatedTopics = new HashSet<>();
  private final Map<String, Throwable> failingIds = new HashMap<>();
  private final Map<TopicPartition, Log> logs = new HashMap<>();
  private final Map<TopicPartition, Throwable> failing = new HashMap<>();
  private final Set<TopicPartition> hanging = new HashSet<>();
  private final Set<TopicPartition> withoutTimestampResults = new HashSet<>();
  private final Set<TopicPartition> leaderless = new HashSet<>();
  private final List<Map<TopicPartition, Position>> requests = new ArrayList<>();

  /** A leader's log, all of which is committed. */
  static final class Log {
    final TreeMap<Long, Long> records = new TreeMap<>();
    long start;
    long end;

    Log add(long... timestampsMs) {
      for (long ms : timestampsMs) {
        records.put(end++, ms);
      }
      return this;
    }
  }

  Log log(TopicPartition partition) {
    return logs.computeIfAbsent(partition, any -> new Log());
  }

  void fail(TopicPartition partition, Throwable failure) {
    failing.put(partition, failure);
  }

  void hang(TopicPartition partition) {
    hanging.add(partition);
  }

  /** Makes every timestamp search of a partition return nothing. */
  void returnNoTimestampResults(TopicPartition partition) {
    withoutTimestampResults.add(partition);
  }

  void loseLeader(TopicPartition partition) {
    leaderless.add(partition);
  }

  /** Recreates a topic with a new ID. */
  public void recreate(String topic) {
    recreatedTopics.add(topic);
  }

  /** Makes lookups of a topic's ID fail. */
  public void failIds(String topic, Throwable failure) {
    failingIds.put(topic, failure);
  }

  /** Ends the injected failures. */
  void clearFailures() {
    failing.clear();
    hanging.clear();
    withoutTimestampResults.clear();
    leaderless.clear();
  }

  /** Returns the ListOffsets calls in order. */
  List<Map<TopicPartition, Position>> requests() {
    return requests;
  }

  @Override
  public Map<TopicPartition, CompletableFuture<LeaderOffset>> listOffsets(
      Map<TopicPartition, Position> positions, IsolationLevel isolation, Duration limit) {
    requests.add(Map.copyOf(positions));
    Map<TopicPartition, CompletableFuture<LeaderOffset>> responses = new HashMap<>();
    positions.forEach((partition, position) -> responses.put(partition, list(partition, position)));
    return responses;
  }

  private CompletableFuture<LeaderOffset> list(TopicPartition partition, Position position) {
    if (hanging.contains(partition)) {
      return new CompletableFuture<>();
    }
    if (withoutTimestampResults.contains(partition) && position instanceof Position.AtOrAfter) {
      return CompletableFuture.completedFuture(new LeaderOffset(-1, -1, -1));
    }
    Throwable failure = failing.get(partition);
    return failure == null
        ? CompletableFuture.completedFuture(result(log(partition), position))
        : CompletableFuture.failedFuture(failure);
  }

  private static LeaderOffset result(Log log, Position position) {
    if (position instanceof Position.Earliest) {
      return new LeaderOffset(log.start, -1, -1);
    } else if (position instanceof Position.Latest) {
      return new LeaderOffset(log.end, -1, EPOCH);
    } else if (position instanceof Position.AtOrAfter p) {
      return log.records.tailMap(log.start).entrySet().stream()
          .filter(each -> each.getValue() >= p.targetTimestampMs())
          .findFirst()
          .map(each -> new LeaderOffset(each.getKey(), each.getValue(), 5))
          .orElse(new LeaderOffset(-1, -1, -1));
    }
    // Like a broker, this ignores the log start.
    return log.records.entrySet().stream()
        .max(
            Map.Entry.<Long, Long>comparingByValue()
                .thenComparing(Map.Entry.<Long, Long>comparingByKey(Comparator.reverseOrder())))
        .map(each -> new LeaderOffset(each.getKey(), each.getValue(), 5))
        .orElse(new LeaderOffset(-1, -1, -1));
  }

  @Override
  public Map<String, CompletableFuture<Map<Integer, Integer>>> leaderIds(
      Collection<String> topics) {
    Map<String, CompletableFuture<Map<Integer, Integer>>> nodes = new HashMap<>();
    for (String topic : topics) {
      Map<Integer, Integer> leaders = new HashMap<>();
      for (int number = 0; number < 10; number++) {
        if (!leaderless.contains(new TopicPartition(topic, number))) {
          leaders.put(number, number % 2);
        }
      }
      nodes.put(topic, CompletableFuture.completedFuture(leaders));
    }
    return nodes;
  }

  @Override
  public Map<String, CompletableFuture<TopicId>> topicIds(Collection<String> topics) {
    Map<String, CompletableFuture<TopicId>> ids = new HashMap<>();
    for (String topic : topics) {
      TopicId id =
          recreatedTopics.contains(topic) ? new TopicId(new UUID(2, 2)) : TestPartitions.id(topic);
      Throwable failure = failingIds.get(topic);
      ids.put(
          topic,
          failure == null
              ? CompletableFuture.completedFuture(id)
              : CompletableFuture.failedFuture(failure));
    }
    return ids;
  }

  /** Returns a client that lists the log bounds of these leaders, one partition per request. */
  Brokers asBrokers() {
    return new Brokers() {
      @Override
      public CompletableFuture<ListedOffset> listOffset(
          Target target, long timestampMs, Duration timeout) {
        Position position =
            timestampMs == EARLIEST ? new Position.Earliest() : new Position.Latest();
        requests.add(Map.of(target.partition(), position));
        return leaderless.contains(target.partition())
            ? CompletableFuture.failedFuture(
                WhenceException.of(ErrorReason.LEADER_UNAVAILABLE, "it has no leader"))
            : list(target.partition(), position)
                .thenApply(found -> new ListedOffset(found.offset(), -1));
      }

      @Override
      public CompletableFuture<FetchedBatches> fetch(
          Target target, long offset, int maxBytes, Duration timeout) {
        throw new UnsupportedOperationException();
      }

      @Override
      public void flush() {}

      @Override
      public Limits limits() {
        throw new UnsupportedOperationException();
      }
    };
  }
}
