package io.whence.source.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import io.whence.log.file.LogEvents;
import io.whence.log.segment.LogEnvironment;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.WhenceException;
import io.whence.source.BrokerWait;
import io.whence.source.MetadataCheck;
import io.whence.source.kafka.admin.KafkaAdmin.Topic;
import io.whence.source.kafka.replica.FollowedTopic;
import io.whence.source.kafka.replica.ReplicaFetchers;
import io.whence.testkit.LogEnvironments;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link MetadataChecks} with DescribeTopics responses that each test supplies. */
class MetadataChecksTest {
  private static final TopicId OLD = new TopicId(new UUID(1, 1));
  private static final TopicId NEW = new TopicId(new UUID(2, 2));
  private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final BlockingQueue<Map<String, CompletableFuture<Optional<Topic>>>> sentRequests =
      new LinkedBlockingQueue<>();
  private final BrokerWait wait =
      new BrokerWait(Cancellation.NONE, Runnable::run, new Semaphore(100));
  private KafkaTopicCache topics;
  private MetadataChecks checks;

  @BeforeEach
  void open(@TempDir Path directory) {
    LogEnvironment environment =
        LogEnvironments.of(
            InstantSource.system(), Runnable::run, deletion -> {}, 1 << 20, LogEvents.NOOP);
    topics =
        new KafkaTopicCache(
            "prod",
            new ReplicaStore("prod", directory, environment, null, new ReplicaFetchers(List.of())),
            (name, id) -> 0);
    topics.update(Map.of("t", new Topic(OLD, 2, System.nanoTime() - MINUTE_NANOS)), () -> false);
    checks =
        new MetadataChecks(
            topics,
            names -> {
              Map<String, CompletableFuture<Optional<Topic>>> responses =
                  Maps.toMap(names, name -> new CompletableFuture<>());
              sentRequests.add(responses);
              return responses;
            },
            name -> !name.equals("excluded"),
            () -> {},
            LIMIT,
            Thread::new);
    checks.start();
  }

  @AfterEach
  void close() {
    checks.close();
  }

  @Test
  void recreatedTopic_invalidatesOldTopicImmediatelyAndStaleMetadataCannotRestoreIt()
      throws Exception {
    FollowedTopic old = topic();
    checks.onTopicMetadata("t", NEW, 1);
    assertThat(old.invalidation().reason()).isEqualTo(ErrorReason.STALE_TOPIC);

    var first = request();
    var checked = check(MetadataCheck.CURRENT, "t");
    first.complete(Optional.of(new Topic(OLD, 2, System.nanoTime() - MINUTE_NANOS)));
    var second = request();
    assertThat(old.invalidation()).isNotNull();
    second.complete(Optional.of(new Topic(NEW, 1)));
    assertThat(checked.join()).isEmpty();
    assertThat(topic().id()).isEqualTo(NEW);

    checks.onTopicMetadata("t", OLD, 2);
    topics.update(Map.of("t", new Topic(OLD, 2)), () -> false);
    assertThat(topic().id()).isEqualTo(NEW);
    assertThat(topic().invalidation()).isNull();
  }

  @Test
  void metadataCheckWhileRequestIsInFlight_waitsForTheNextRequest() throws Exception {
    var early = check(MetadataCheck.CURRENT, "t");
    var first = request();
    var late = check(MetadataCheck.CURRENT, "t");
    var alsoLate = check(MetadataCheck.CURRENT, "t");
    first.complete(Optional.of(new Topic(OLD, 2)));
    assertThat(early.join()).isEmpty();

    var second = request();
    assertThat(late).isNotDone();
    second.complete(Optional.of(new Topic(OLD, 4)));
    assertThat(late.join()).isEmpty();
    assertThat(alsoLate.join()).isEmpty();
    assertThat(topic().count()).isEqualTo(4);
  }

  @Test
  void topicAuthorizationError_failsOnlyThatCheckWithoutInvalidatingTheTopic() throws Exception {
    var checked = check(MetadataCheck.CURRENT, "t");
    request().completeExceptionally(new TopicAuthorizationException(Set.of("t")));
    assertThat(checked.join().get("t"))
        .hasMessageContaining("topic 't'")
        .extracting("reason")
        .isEqualTo(ErrorReason.NOT_AUTHORIZED);
    assertThat(topic().invalidation()).isNull();

    var unknown = check(MetadataCheck.CURRENT, "typo");
    sentRequests
        .take()
        .get("typo")
        .completeExceptionally(new TopicAuthorizationException(Set.of("typo")));
    assertThat(unknown.join()).isEmpty();

    var optional = check(MetadataCheck.IF_REACHABLE, "t");
    request().complete(Optional.of(new Topic(OLD, 4)));
    await().until(() -> optional.isDone() && topic().count() == 4);
  }

  @Test
  void unresponsiveBroker_optionalChecksCompleteWithoutWaiting() throws Exception {
    checks.checkSoon("t");
    request();

    await().until(() -> check(MetadataCheck.RECENT, "t").isDone());
  }

  @Test
  void slowUpdateOfOneTopic_doesNotDelayMetadataChecksOfOtherTopics() throws Exception {
    CompletableFuture<Map<String, WhenceException>> large;
    synchronized (topics) {
      large = check(MetadataCheck.CURRENT, "large");
      sentRequests.take().get("large").complete(Optional.of(new Topic(NEW, 5_000)));
      var other = check(MetadataCheck.CURRENT, "t");
      request().complete(Optional.of(new Topic(OLD, 2)));
      assertThat(other.join()).isEmpty();
      assertThat(large).isNotDone();
    }
    assertThat(large.join()).isEmpty();
    assertThat(topics.find("large")).isPresent();
  }

  @Test
  void topicReportedAsUnknown_isInvalidUntilKafkaReportsItAgain() throws Exception {
    var checked = check(MetadataCheck.CURRENT, "t");
    request().complete(Optional.empty());
    assertThat(checked.join()).isEmpty();
    assertThat(topic().invalidation().reason()).isEqualTo(ErrorReason.UNKNOWN_TOPIC);

    request().complete(Optional.of(new Topic(OLD, 2, System.nanoTime() + MINUTE_NANOS)));
    await().until(() -> topic().invalidation() == null);
  }

  @Test
  void checkOfRecentlyCheckedOrExcludedTopic_completesWithoutAKafkaRequest() {
    topic().status().confirm(System.nanoTime());

    assertThat(check(new MetadataCheck(LIMIT.toMillis() * 10, true), "t"))
        .isCompletedWithValue(Map.of());
    assertThat(check(MetadataCheck.CURRENT, "excluded")).isCompletedWithValue(Map.of());
  }

  private FollowedTopic topic() {
    return topics.find("t").orElseThrow();
  }

  private CompletableFuture<Optional<Topic>> request() throws InterruptedException {
    return sentRequests.poll(LIMIT.toSeconds(), TimeUnit.SECONDS).get("t");
  }

  private CompletableFuture<Map<String, WhenceException>> check(MetadataCheck check, String name) {
    return checks.check(List.of(name), check, LIMIT, wait).subscribeAsCompletionStage();
  }
}
