package io.whence.source.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.Outcome;
import io.whence.model.Position;
import io.whence.model.Resolution;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.remote.ScanLimits;
import io.whence.remote.ViewOracle;
import io.whence.source.kafka.replica.StartPoint;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaCluster;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaSecurity;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a partition whose start offset cannot be resolved, or that cannot be read, does not
 * affect the other partitions.
 */
@Tag(Tags.ENDURANCE)
class KafkaStartFaultsIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int COUNT = 10;

  @TempDir private Path directory;

  private static void produce(
      Map<String, Object> client, String topic, int partition, long firstMs) {
    Map<String, Object> settings = new HashMap<>(client);
    settings.put("max.block.ms", 60_000);
    try (KafkaProducer<byte[], byte[]> producer =
        KafkaProducers.create(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      for (int i = 0; i < COUNT; i++) {
        producer.send(
            new ProducerRecord<>(topic, partition, firstMs + i, new byte[0], new byte[10]));
      }
    }
  }

  private static Supplier<Resolution> resolve(
      KafkaSourceRig rig, TopicPartition partition, long ms) {
    return resolve(rig, List.of(partition), ms).get(0);
  }

  private static List<Supplier<Resolution>> resolve(
      KafkaSourceRig rig, List<TopicPartition> partitions, long ms) {
    var results =
        ViewOracle.run(
            rig.source(),
            partitions,
            IsolationLevel.READ_UNCOMMITTED,
            ScanLimits.DEFAULT,
            log -> log.resolve(new Position.AtOrAfter(ms)).value());
    return partitions.stream()
        .<Supplier<Resolution>>map(partition -> () -> results.apply(partition))
        .toList();
  }

  private static ErrorReason reason(Supplier<Resolution> lookup) {
    try {
      throw new AssertionError(lookup.get());
    } catch (WhenceException e) {
      return e.reason();
    }
  }

  private static boolean isFollowed(KafkaSourceRig rig, TopicPartition partition, long end) {
    try {
      return rig.source().snapshot(partition).highWatermark() == end;
    } catch (WhenceException e) {
      return false;
    }
  }

  private static void awaitWarning(KafkaSourceRig rig, String... parts) {
    await()
        .atMost(LIMIT)
        .untilAsserted(
            () ->
                assertThat(rig.source().warnings())
                    .anySatisfy(warning -> assertThat(warning).contains(parts)));
  }

  @Test
  void leaderlessPartition_failsWithoutAffectingOthersUntilItHasALeader() throws Exception {
    TopicPartition leaderless = new TopicPartition("alone", 0);
    TopicPartition available = new TopicPartition("alone", 1);
    try (KafkaCluster brokers = KafkaCluster.start(Map.of());
        Admin admin = brokers.admin()) {
      Map<String, Object> client = Map.of("bootstrap.servers", brokers.bootstrapServers());
      KafkaTopics.create(admin, new NewTopic("alone", Map.of(0, List.of(2), 1, List.of(3))));
      produce(client, "alone", 0, 1_000);
      produce(client, "alone", 1, 1_000);
      brokers.broker(2).stop();
      try (KafkaSourceRig rig = KafkaSourceRig.open(directory, client, new StartPoint.Latest())) {
        await().atMost(LIMIT).until(() -> isFollowed(rig, available, COUNT));
        assertThat(rig.source().snapshot(available).firstOffset()).isEqualTo(COUNT);
        awaitWarning(rig, "alone-0", "has no leader");
        List<Supplier<Resolution>> outcomes = resolve(rig, List.of(leaderless, available), 1_005);
        assertThat(reason(outcomes.get(0))).isEqualTo(ErrorReason.LEADER_UNAVAILABLE);
        assertThat(outcomes.get(1).get().offset()).isEqualTo(5);

        brokers.broker(2).restart();
        await().atMost(LIMIT).until(() -> isFollowed(rig, leaderless, COUNT));
        assertThat(rig.source().snapshot(leaderless).firstOffset()).isEqualTo(COUNT);
        assertThat(rig.source().warnings()).isEmpty();
      }
    }
  }

  @Test
  void partitionWithoutTheReadAcl_failsWithoutAffectingOthersUntilItIsGranted() throws Exception {
    KafkaSecurity security = KafkaSecurity.create(directory);
    TopicPartition open = new TopicPartition("open", 0);
    TopicPartition closed = new TopicPartition("closed", 0);
    try (KafkaBroker broker = KafkaBroker.start(security.brokerSettings());
        Admin admin = Admin.create(security.clientSettings(broker, "admin"))) {
      createTopics(admin, security.clientSettings(broker, "admin"));
      try (KafkaSourceRig rig =
          KafkaSourceRig.open(
              directory.resolve("followed"),
              security.clientSettings(broker, "reader"),
              new StartPoint.Latest())) {
        await().atMost(LIMIT).until(() -> isFollowed(rig, open, COUNT));
        awaitWarning(rig, "closed-0");
        // The missing ACL is unknown until the first Fetch is denied.
        await()
            .atMost(LIMIT)
            .untilAsserted(
                () -> {
                  List<Supplier<Resolution>> outcomes = resolve(rig, List.of(closed, open), 1_003);
                  assertThat(reason(outcomes.get(0))).isEqualTo(ErrorReason.NOT_AUTHORIZED);
                  assertThat(outcomes.get(1).get().offset()).isEqualTo(3);
                });
        assertThatThrownBy(() -> rig.source().snapshot(closed))
            .isInstanceOfSatisfying(
                WhenceException.class,
                e -> assertThat(e.reason()).isEqualTo(ErrorReason.NOT_AUTHORIZED));

        admin.createAcls(List.of(acl("closed", AclOperation.READ))).all().get(1, TimeUnit.MINUTES);
        await().atMost(LIMIT.multipliedBy(2)).until(() -> isFollowed(rig, closed, COUNT));
        assertThat(resolve(rig, closed, 1_003).get().offset()).isEqualTo(3);
        assertThat(resolve(rig, closed, 9_000).get().outcome()).isEqualTo(Outcome.AFTER_END);
      }
    }
  }

  @Test
  void topicMissingFromMetadata_keepsItsReplicasIfHiddenByAclsButNotIfDeleted() throws Exception {
    KafkaSecurity security = KafkaSecurity.create(directory);
    Path followed = directory.resolve("followed");
    try (KafkaBroker broker = KafkaBroker.start(security.brokerSettings());
        Admin admin = Admin.create(security.clientSettings(broker, "admin"))) {
      for (String topic : List.of("open", "hidden", "deleted", "later")) {
        KafkaTopics.create(admin, topic, 1);
        // Without this ACL, a compaction check could add its own warning at any time.
        var describeConfigs = acl(topic, AclOperation.DESCRIBE_CONFIGS);
        admin.createAcls(List.of(describeConfigs)).all().get(1, TimeUnit.MINUTES);
        admin.createAcls(List.of(acl(topic, AclOperation.READ))).all().get(1, TimeUnit.MINUTES);
      }
      Map<String, Object> reader = security.clientSettings(broker, "reader");
      List<Path> logs = replicateOnce(followed, reader, "open", "hidden", "deleted", "later");
      forbid(admin, "hidden");
      admin.deleteTopics(List.of("deleted")).all().get(1, TimeUnit.MINUTES);
      try (KafkaSourceRig rig = KafkaSourceRig.open(followed, reader, new StartPoint.Earliest())) {
        await().atMost(LIMIT).until(() -> !Files.exists(logs.get(2)));
        forbid(admin, "open");
        admin.deleteTopics(List.of("later")).all().get(1, TimeUnit.MINUTES);
        await().atMost(LIMIT).until(() -> !Files.exists(logs.get(3)));
        await().atMost(LIMIT).until(() -> rig.source().topics().isEmpty());
        assertThat(logs.get(0)).exists();
        assertThat(logs.get(1)).exists();
        assertThat(rig.source().warnings())
            .singleElement()
            .asString()
            .contains("no topic is followed", "has the DESCRIBE ACL");

        produce(security.clientSettings(broker, "admin"), "hidden", 0, 1_000);
        admin.createAcls(List.of(acl("hidden", AclOperation.READ))).all().get(1, TimeUnit.MINUTES);
        await().atMost(LIMIT).until(() -> isFollowed(rig, new TopicPartition("hidden", 0), COUNT));
        assertThat(rig.source().warnings()).isEmpty();
      }
    }
  }

  /** Runs the source once, and returns each topic's replica directory. */
  private static List<Path> replicateOnce(
      Path directory, Map<String, Object> client, String... topics) throws Exception {
    try (KafkaSourceRig rig = KafkaSourceRig.open(directory, client, new StartPoint.Earliest())) {
      await()
          .atMost(LIMIT)
          .ignoreExceptions()
          .until(() -> rig.source().topics().size() == topics.length);
      List<Path> logs = new ArrayList<>();
      for (String topic : topics) {
        logs.add(directory.resolve(rig.source().topic(topic).topicId().orElseThrow().toString()));
      }
      return logs;
    }
  }

  private static void forbid(Admin admin, String topic) throws Exception {
    admin
        .deleteAcls(List.of(acl(topic, AclOperation.READ).toFilter()))
        .all()
        .get(1, TimeUnit.MINUTES);
  }

  private static void createTopics(Admin admin, Map<String, Object> client) throws Exception {
    KafkaTopics.create(admin, "open", 1);
    KafkaTopics.create(admin, "closed", 1);
    admin
        .createAcls(List.of(acl("open", AclOperation.READ), acl("closed", AclOperation.DESCRIBE)))
        .all()
        .get(1, TimeUnit.MINUTES);
    produce(client, "open", 0, 1_000);
    produce(client, "closed", 0, 1_000);
  }

  private static AclBinding acl(String topic, AclOperation operation) {
    return new AclBinding(
        new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
        new AccessControlEntry("User:reader", "*", operation, AclPermissionType.ALLOW));
  }
}
