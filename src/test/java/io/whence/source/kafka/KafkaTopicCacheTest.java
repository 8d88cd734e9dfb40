package io.whence.source.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.log.file.DirectoryLock;
import io.whence.log.file.LogEvents;
import io.whence.log.segment.LogEnvironment;
import io.whence.model.TopicId;
import io.whence.source.kafka.admin.KafkaAdmin;
import io.whence.source.kafka.replica.FollowedPartition;
import io.whence.source.kafka.replica.FollowedTopic;
import io.whence.source.kafka.replica.ReplicaFetchers;
import io.whence.source.kafka.replica.ResetOffsetLookup;
import io.whence.source.kafka.replica.TestPartitions;
import io.whence.testkit.LogEnvironments;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KafkaTopicCacheTest {
  private static final TopicId ORDERS = new TopicId(new UUID(1, 2));
  private static final TopicId OTHER = new TopicId(new UUID(3, 4));

  @TempDir private Path directory;
  private boolean canOpen = true;

  private KafkaTopicCache topics() {
    LogEnvironment environment =
        LogEnvironments.of(
            InstantSource.system(), Runnable::run, deletion -> {}, 1 << 20, LogEvents.NOOP);
    return new KafkaTopicCache(
        "prod",
        new ReplicaStore(
            "prod",
            directory,
            environment,
            (id, log) -> {
              if (!canOpen
                  && log.partition().topic().equals("orders")
                  && log.partition().partition() == 1) {
                throw new IllegalStateException("disk full");
              }
              return new FollowedPartition(
                  "cluster",
                  id,
                  log,
                  new ResetOffsetLookup(null, null),
                  TestPartitions.options(Duration.ofSeconds(1)));
            },
            new ReplicaFetchers(List.of(KafkaSourceRig.idleFetcher()))),
        (name, id) -> Integer.MAX_VALUE);
  }

  @Test
  void topicThatFailsToOpen_doesNotAffectOthersAndIsRetried() throws IOException {
    canOpen = false;
    KafkaTopicCache topics = topics();
    Map<String, KafkaAdmin.Topic> listing =
        Map.of("orders", new KafkaAdmin.Topic(ORDERS, 3), "other", new KafkaAdmin.Topic(OTHER, 1));

    topics.update(listing, () -> false);
    assertThat(topics.all().get("other").isIndexed()).isTrue();
    assertThat(topics.all().get("orders").isIndexed()).isFalse();
    assertThat(topics.failures().get("orders"))
        .hasMessageContainingAll("open the local replica", "orders", "disk full");

    canOpen = true;
    topics.update(listing, () -> false);
    assertThat(topics.failures()).isEmpty();
    assertThat(topics.all().get("orders").partitions()).hasSize(3);
    topics.close(Thread::new);
  }

  @Test
  void topicMissingFromTwoRefreshes_isRemoved() throws IOException {
    KafkaTopicCache topics = topics();
    topics.update(Map.of("orders", new KafkaAdmin.Topic(ORDERS, 1)), () -> false);

    topics.update(Map.of(), () -> false);
    assertThat(topics.all()).containsOnlyKeys("orders");
    topics.update(Map.of(), () -> false);

    assertThat(topics.all()).isEmpty();
    assertThat(directory.resolve(ORDERS.toString()))
        .as("the topic may only be hidden by ACLs")
        .exists();

    topics.update(Map.of("orders", new KafkaAdmin.Topic(ORDERS, 1)), () -> false);
    assertThat(topics.failures()).isEmpty();
    topics.update(Map.of("orders", new KafkaAdmin.Topic(OTHER, 1)), () -> false);
    assertThat(directory.resolve(ORDERS.toString())).doesNotExist();
    assertThat(directory.resolve(OTHER.toString())).exists();
    topics.close(Thread::new);
  }

  @Test
  void recreatedTopic_isVisibleInCacheBeforeWatchersOfTheOldTopicAreNotified() throws IOException {
    KafkaTopicCache topics = topics();
    topics.update(Map.of("orders", new KafkaAdmin.Topic(ORDERS, 3)), () -> false);
    List<Optional<TopicId>> idsAtNotification = new ArrayList<>();
    topics
        .partitions()
        .forEach(
            each ->
                each.log()
                    .watch(
                        Long.MAX_VALUE,
                        () -> idsAtNotification.add(topics.find("orders").map(FollowedTopic::id))));

    topics.update(Map.of("orders", new KafkaAdmin.Topic(OTHER, 2)), () -> false);

    assertThat(topics.failures()).isEmpty();
    assertThat(topics.all().get("orders").count()).isEqualTo(2);
    assertThat(idsAtNotification).hasSize(3).containsOnly(Optional.of(OTHER));
    assertThat(directory.resolve(ORDERS.toString())).doesNotExist();
    topics.close(Thread::new);
  }

  @Test
  void recreatedTopicThatFailsToOpen_stillRemovesTheOldOne() throws IOException {
    KafkaTopicCache topics = topics();
    topics.update(Map.of("orders", new KafkaAdmin.Topic(ORDERS, 2)), () -> false);
    canOpen = false;

    topics.update(Map.of("orders", new KafkaAdmin.Topic(OTHER, 2)), () -> false);
    assertThat(topics.all().get("orders").id()).isEqualTo(OTHER);
    assertThat(topics.partitions()).isEmpty();
    assertThat(topics.failures().get("orders")).hasMessageContaining("disk full");
    assertThat(directory.resolve(ORDERS.toString())).doesNotExist();

    canOpen = true;
    topics.update(Map.of("orders", new KafkaAdmin.Topic(OTHER, 2)), () -> false);
    assertThat(topics.all().get("orders").id()).isEqualTo(OTHER);
    assertThat(topics.partitions()).hasSize(2);
    topics.close(Thread::new);
  }

  @Test
  void wasInFirstListing_partitionCreatedAfterStartup_returnsFalse() throws IOException {
    KafkaTopicCache topics = topics();
    topics.update(Map.of("orders", new KafkaAdmin.Topic(ORDERS, 2)), () -> false);
    topics.update(
        Map.of("orders", new KafkaAdmin.Topic(ORDERS, 3), "other", new KafkaAdmin.Topic(OTHER, 1)),
        () -> false);

    assertThat(topics.wasInFirstListing(ORDERS, 1)).isTrue();
    assertThat(topics.wasInFirstListing(ORDERS, 2)).isFalse();
    assertThat(topics.wasInFirstListing(OTHER, 0)).isFalse();
    topics.close(Thread::new);
  }

  @Test
  void openSource_dataDirectoryAlreadyLocked_throwsIOException() throws IOException {
    try (DirectoryLock taken = DirectoryLock.acquire(directory)) {
      assertThatThrownBy(() -> KafkaSourceRig.open(directory, "127.0.0.1:1"))
          .isInstanceOf(IOException.class)
          .hasMessageContaining(".lock");
      assertThat(taken).isNotNull();
    }
    KafkaSourceRig.open(directory, "127.0.0.1:1").close();
  }
}
