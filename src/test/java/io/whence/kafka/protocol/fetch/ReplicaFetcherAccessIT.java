package io.whence.kafka.protocol.fetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.kafka.KafkaFault;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.testkit.KafkaAcls;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaSecurity;
import io.whence.testkit.Tags;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fetching from a real broker with TLS, SASL and ACLs. */
@Tag(Tags.SLOW)
class ReplicaFetcherAccessIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempDir private static Path directory;
  private static KafkaSecurity security;
  private static KafkaBroker broker;
  private static TestTopics topics;

  @BeforeAll
  static void start() {
    security = KafkaSecurity.create(directory);
    broker = KafkaBroker.start(security.brokerSettings());
    topics = new TestTopics(security.clientSettings(broker, "admin"));
  }

  @AfterAll
  static void stop() {
    topics.close();
    broker.close();
  }

  @Test
  void topicWithoutReadAcl_fetchIsRetriedWhileOtherTopicsContinue() throws Exception {
    TopicId readableId = topics.create("open", 1, Map.of());
    TopicId describeOnlyId = topics.create("closed", 1, Map.of());
    TopicId noAclId = topics.create("hidden", 1, Map.of());
    allow("open", AclOperation.READ);
    allow("closed", AclOperation.DESCRIBE);
    topics.produce("open", 0, 10);
    topics.produce("closed", 0, 10);
    topics.produce("hidden", 0, 10);
    try (TestFetcher fetcher =
        TestFetcher.start(security.clientSettings(broker, "reader"), TestFetcher.QUICK)) {
      RecordingFeed readableFeed = fetcher.follow("open", 0, readableId);
      RecordingFeed describeOnlyFeed = fetcher.follow("closed", 0, describeOnlyId);
      RecordingFeed noAclFeed = fetcher.follow("hidden", 0, noAclId);

      await().atMost(LIMIT).until(() -> readableFeed.nextOffset() == 10);
      await()
          .atMost(LIMIT)
          .until(() -> reasons(describeOnlyFeed).contains(ErrorReason.NOT_AUTHORIZED));
      await().atMost(LIMIT).until(() -> reasons(noAclFeed).contains(ErrorReason.NOT_AUTHORIZED));
      allow("closed", AclOperation.READ);
      allow("hidden", AclOperation.READ);
      await().atMost(LIMIT).until(() -> describeOnlyFeed.nextOffset() == 10);
      await().atMost(LIMIT).until(() -> noAclFeed.nextOffset() == 10);
      assertThat(readableFeed.faults()).isEmpty();
      assertThat(describeOnlyFeed.faults()).hasSize(1);
    }
  }

  private static void allow(String topic, AclOperation operation) throws Exception {
    var acl =
        new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
            new AccessControlEntry("User:reader", "*", operation, AclPermissionType.ALLOW));
    KafkaAcls.create(topics.admin(), List.of(acl));
  }

  @Test
  void wrongPassword_isReportedAndRetriedWithBackoff() {
    TopicId id = topics.create("secret", 1, Map.of());
    FetchLimits baseLimits = TestFetcher.QUICK;
    FetchLimits defaultBackoffLimits =
        new FetchLimits(
            baseLimits.maxBytes(),
            baseLimits.partitionMaxBytes(),
            baseLimits.maxWait(),
            baseLimits.pause(),
            baseLimits.timeout(),
            FetchBackoff.DEFAULT);
    try (TestFetcher fetcher =
        TestFetcher.start(security.clientSettings(broker, "stranger"), defaultBackoffLimits)) {
      RecordingFeed feed = fetcher.follow("secret", 0, id);

      await().atMost(LIMIT).until(() -> reasons(feed).contains(ErrorReason.NOT_AUTHORIZED));
      assertThat(feed.faults().get(0).message())
          .containsPattern("failed to authenticate|authentication with the cluster failed")
          .doesNotContain("wrong-secret");
      int before = fetcher.events.requests();
      await()
          .during(Duration.ofSeconds(3))
          .atMost(LIMIT)
          .until(() -> fetcher.events.requests() - before < 5);
      assertThat(fetcher.events.fetcherFailures).isEmpty();
    }
  }

  private static List<ErrorReason> reasons(RecordingFeed feed) {
    return feed.faults().stream().map(KafkaFault::reason).toList();
  }
}
