package io.whence.source.kafka.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.model.TopicId;
import io.whence.source.OnDemandIndex.Notice;
import io.whence.source.kafka.index.TopicDemand.StoredDemand;
import io.whence.source.kafka.replica.FollowedPartition;
import io.whence.source.kafka.replica.FollowedTopic;
import io.whence.source.kafka.replica.StartPoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OnDemandTopicsTest {
  private static final long DAY_MS = Duration.ofDays(1).toMillis();
  private static final long FROM_MS = 1_000_000;

  @TempDir private Path directory;
  private final Topics topics = new Topics();
  private long nowMs = 100 * DAY_MS;
  private IndexDemand demand;
  private OnDemandTopics onDemand;

  /** Records how many partitions the cache would open. */
  private final class Topics implements Indexer.Topics {
    private final Map<String, FollowedTopic> all = new HashMap<>();
    private final Map<String, Integer> opened = new HashMap<>();
    private final List<String> deleted = new ArrayList<>();

    FollowedTopic add(String name, int count) {
      all.put(
          name, new FollowedTopic("prod", name, new TopicId(UUID.randomUUID()), count, List.of()));
      return all.get(name);
    }

    @Override
    public Optional<FollowedTopic> find(String name) {
      return Optional.ofNullable(all.get(name));
    }

    @Override
    public Map<String, FollowedTopic> all() {
      return all;
    }

    @Override
    public List<FollowedPartition> partitions() {
      return List.of();
    }

    @Override
    public boolean owns(TopicId topic, int partition) {
      return true;
    }

    @Override
    public void updateReplicas(String name, BooleanSupplier closed) {
      FollowedTopic topic = all.get(name);
      opened.put(name, Math.min(topic.count(), demand.partitionCount(name, topic.id())));
    }

    @Override
    public void deleteIndex(String name, TopicId topic) {
      deleted.add(name);
    }
  }

  @BeforeEach
  void restart() {
    demand =
        new IndexDemand(
            directory,
            new StartPoint.OnDemand(),
            IndexLimits.DEFAULT,
            () -> Instant.ofEpochMilli(nowMs));
    onDemand = new OnDemandTopics("prod", demand, topics, Duration.ZERO, () -> {});
    onDemand.restore();
    topics.all.keySet().forEach(name -> topics.updateReplicas(name, () -> false));
  }

  private void update() {
    onDemand.update(
        step -> {
          try {
            step.run();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        },
        () -> false);
  }

  @Test
  void indexRequestsForThousandsOfPartitions_areThrottledAndNewestIsServedFirst() {
    for (int i = 0; i < 60; i++) {
      onDemand.queries().request(topics.add("t" + i, 1_000), FROM_MS);
    }
    onDemand.queries().request(topics.add("small", 6), FROM_MS);

    update();

    assertThat(topics.opened).containsEntry("small", 6);
    assertThat(topics.opened.values().stream().mapToInt(count -> count).sum())
        .isBetween(IndexStartRateLimiter.MAX_BURST, 999);
  }

  @Test
  void indexExpiredWhileServerWasDown_isDeletedThenRebuiltByQueryThatForbidsBrokerFallback()
      throws IOException {
    FollowedTopic topic = topics.add("orders", 3);
    demand.files().write(topic.id(), new StoredDemand(FROM_MS, false, nowMs - DAY_MS, 0));

    restart();
    assertThat(topics.opened).containsEntry("orders", 0);
    update();
    assertThat(topics.deleted).containsExactly("orders");

    restart();
    onDemand.queries().recordQuery(topic, true);
    update();
    assertThat(topics.opened).containsEntry("orders", 3);
    assertThat(onDemand.state(topic.id()).fromMs()).hasValue(FROM_MS);
  }

  @Test
  void indexWrittenByOlderRelease_isRestoredWithFreshIdleTimeout() throws IOException {
    FollowedTopic topic = topics.add("orders", 3);
    Path files = Files.createDirectory(directory.resolve(topic.id().toString()));
    Files.writeString(files.resolve("index-from"), "0\n1\n" + FROM_MS + "\n");

    restart();

    assertThat(topics.opened).containsEntry("orders", 3);
    assertThat(onDemand.state(topic.id()).expiresMs()).hasValue(nowMs + DAY_MS);
  }

  @Test
  void topicThatReachedItsBackfillByteLimit_remainsAtTheLimitAfterRestart() throws IOException {
    FollowedTopic topic = topics.add("orders", 3);
    demand.files().write(topic.id(), new StoredDemand(FROM_MS, false, nowMs, 4L << 30));
    restart();
    assertThat(demand.isBackfillLimitReached(topic.id())).isTrue();
  }

  @Test
  void repeatedQueries_postponeIndexExpiryAndAreReportedToOtherNodes() {
    FollowedTopic topic = topics.add("orders", 3);
    onDemand.queries().request(topic, FROM_MS);
    for (int i = 0; i < 3; i++) {
      nowMs += DAY_MS - 1;
      onDemand.queries().recordQuery(topic, false);
      update();
      assertThat(onDemand.queries().takeNotices())
          .containsExactly(new Notice("orders", FROM_MS, true));
    }
    onDemand.queries().receive(topic, new Notice("orders", FROM_MS, true));
    update();
    assertThat(onDemand.queries().takeNotices()).isEmpty();

    nowMs += DAY_MS;
    update();
    assertThat(onDemand.state(topic.id()).started()).isFalse();
  }

  @Test
  void droppedIndex_isNotRebuiltWhenAnotherNodeReportsUsingIt() throws IOException {
    FollowedTopic topic = topics.add("orders", 3);
    Notice notice = new Notice("orders", FROM_MS, true);
    onDemand.queries().receive(topic, notice);
    assertThat(onDemand.state(topic.id()).started()).isTrue();

    onDemand.drop(topic);
    onDemand.queries().receive(topic, notice);

    assertThat(onDemand.state(topic.id()).started()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void manuallyIndexedTopicIsRecreated_newTopicIsIndexedUntilTheIndexIsDropped(
      boolean duringDowntime) throws IOException {
    onDemand.start(topics.add("orders", 3), FROM_MS);

    FollowedTopic recreated = topics.add("orders", 5);
    if (duringDowntime) {
      restart();
    }
    update();

    assertThat(topics.opened).containsEntry("orders", 5);
    assertThat(onDemand.state(recreated.id()).pinned()).isTrue();
    assertThat(onDemand.state(recreated.id()).fromMs()).hasValue(FROM_MS - 60_000);

    onDemand.drop(recreated);
    update();
    assertThat(onDemand.state(recreated.id()).started()).isFalse();
    FollowedTopic recreatedAgain = topics.add("orders", 5);
    restart();
    update();
    assertThat(onDemand.state(recreatedAgain.id()).started()).isFalse();
  }

  @Test
  void indexStateReceivedFromAnotherNode_preservesWhetherIndexWasStartedManually(
      @TempDir Path other) throws IOException {
    FollowedTopic pinned = topics.add("pinned", 1);
    FollowedTopic queried = topics.add("queried", 1);
    onDemand.start(pinned, 0);
    onDemand.queries().request(queried, FROM_MS);
    Map<TopicId, Long> exported = demand.export(topics.all.values());

    directory = other;
    restart();
    demand.merge(topics.all.values(), exported);

    assertThat(onDemand.state(pinned.id()).pinned()).isTrue();
    assertThat(onDemand.state(queried.id()).started()).isTrue();
    assertThat(onDemand.state(queried.id()).pinned()).isFalse();
  }
}
