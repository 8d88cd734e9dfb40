package io.whence.source.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicPartition;
import io.whence.source.kafka.index.IndexLimits;
import io.whence.source.kafka.replica.CompactionStatus;
import io.whence.source.kafka.replica.FollowedTopic;
import io.whence.source.kafka.replica.StartPoint;
import io.whence.testkit.BrokerComparison;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.Tags;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the download cost of compaction checks and the check age that they report, against a real
 * log cleaner.
 */
@Tag(Tags.SLOW)
class CompactionChecksIT {
  private static final Duration LIMIT = Duration.ofSeconds(120);
  private static final int KEYS = 10;
  private static KafkaBroker broker;
  private static Admin admin;
  private static KafkaProducer<byte[], byte[]> producer;

  @TempDir private Path directory;
  private final String topic = "t" + UUID.randomUUID();
  private final AtomicInteger rereads = new AtomicInteger();
  private final List<RuntimeException> failures = new CopyOnWriteArrayList<>();
  private KafkaSourceRig rig;

  @BeforeAll
  static void startBroker() {
    broker =
        KafkaBroker.start(
            Map.of(
                "log.cleaner.backoff.ms", "100",
                "log.cleaner.min.cleanable.ratio", "0",
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found", "true"));
    admin = broker.admin();
    producer =
        KafkaProducers.create(
            Map.of("bootstrap.servers", broker.bootstrapServers()),
            new ByteArraySerializer(),
            new ByteArraySerializer());
  }

  @AfterAll
  static void stopBroker() {
    producer.close();
    admin.close();
    broker.close();
  }

  @AfterEach
  void stop() throws Exception {
    rig.close();
    admin.deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
    assertThat(failures).isEmpty();
  }

  @Test
  void compactionCheckOfManySmallPartitions_usesFewFetchRequests() throws Exception {
    int partitions = Integer.getInteger("whence.compaction.partitions", 200);
    create("compact", partitions);
    IntStream.range(0, partitions).forEach(partition -> send(partition, 5));
    producer.flush();
    open();
    awaitCheck(partitions);

    // After a restart, every partition needs a reread.
    rig.close();
    rereads.set(0);
    open();
    awaitCheck(partitions);
    int fetches = rereads.get();
    assertThat(fetches).isBetween(1, partitions / 10);
    assertThat(count(partitions - 1)).isEqualTo(5);

    awaitCheck(partitions);
    assertThat(rereads).as("unchanged sizes need no reread").hasValue(fetches);
  }

  @Test
  void enablingAndDisablingCompaction_startsAndStopsTheChecks() throws Exception {
    create("delete", 1);
    send(0, 1_000);
    open();
    await().atMost(LIMIT).ignoreExceptions().until(() -> count(0) == 1_000);
    assertThat(ageMs(0)).isEqualTo(CompactionStatus.NOT_COMPACTED);

    setPolicy("compact");
    compactOnBroker();
    awaitCheck(1);
    assertThat(count(0)).isEqualTo(KEYS + 1);

    setPolicy("delete");
    await().atMost(LIMIT).until(() -> ageMs(0) == CompactionStatus.NOT_COMPACTED);
  }

  @Test
  void compactionRunsAndIsDisabledWhileWhenceIsDown_replicaStillDropsCompactedRecords()
      throws Exception {
    create("compact", 1);
    send(0, 1_000);
    open();
    await().atMost(LIMIT).ignoreExceptions().until(() -> count(0) == 1_000 && ageMs(0) >= 0);
    rig.close();
    compactOnBroker();
    setPolicy("delete");

    open();
    await()
        .atMost(LIMIT)
        .ignoreExceptions()
        .until(() -> ageMs(0) == CompactionStatus.NOT_COMPACTED && count(0) > 0);
    assertThat(count(0)).isEqualTo(KEYS + 1);
  }

  @Test
  void describeLogDirsUnavailable_compactionChecksBackOffAndWarnOnce() throws Exception {
    deny(AclOperation.DESCRIBE, ResourceType.CLUSTER, "kafka-cluster");
    create("compact", 2);
    send(0, 1_000);
    open();
    await().atMost(LIMIT).until(() -> !rig.source().warnings().isEmpty());
    assertThat(rig.source().warnings())
        .singleElement()
        .asString()
        .contains("DescribeLogDirs", "B in the last 24 hours", "one every 32");

    // Checks every 500 ms would never let the age grow this far.
    awaitCheck(1);
    await().atMost(LIMIT).until(() -> ageMs(0) > 3_000);

    compactOnBroker();
    awaitCheck(1);
    assertThat(count(0)).isEqualTo(KEYS + 1);
  }

  @Test
  void describeConfigsDenied_warnsAboutUnknownCleanupPolicyAndDoesNotRefetchRecords()
      throws Exception {
    create("compact", 1);
    deny(AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, topic);
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    await()
        .atMost(LIMIT)
        .until(
            () ->
                admin
                    .describeConfigs(List.of(resource))
                    .all()
                    .toCompletionStage()
                    .handle((configs, failure) -> failure != null)
                    .toCompletableFuture()
                    .get());
    open();

    await().atMost(LIMIT).ignoreExceptions().until(() -> ageMs(0) > 1_000);
    assertThat(rig.source().warnings()).singleElement().asString().contains("cleanup.policy");
    assertThat(rereads).hasValue(0);
  }

  private void create(String policy, int partitions) {
    KafkaTopics.create(
        admin,
        new NewTopic(topic, partitions, (short) 1)
            .configs(Map.of("cleanup.policy", policy, "segment.ms", "600000")));
  }

  private void send(int partition, int records) {
    long timestampMs = System.currentTimeMillis() - Duration.ofHours(1).toMillis();
    for (int i = 0; i < records; i++) {
      byte[] key = {(byte) (i % KEYS)};
      producer.send(new ProducerRecord<>(topic, partition, timestampMs, key, new byte[10]));
    }
  }

  /** Rolls the segment with a record that is newer by more than {@code segment.ms}. */
  private void compactOnBroker() throws Exception {
    producer.send(new ProducerRecord<>(topic, 0, new byte[0], new byte[0])).get();
    await()
        .atMost(LIMIT)
        .ignoreExceptions() // The cleaner replaces files while they are read.
        .until(
            () ->
                BrokerComparison.oracle(broker, admin, new TopicPartition(topic, 0))
                        .records()
                        .size()
                    == KEYS + 1);
  }

  private void setPolicy(String policy) throws Exception {
    var change =
        new AlterConfigOp(new ConfigEntry("cleanup.policy", policy), AlterConfigOp.OpType.SET);
    admin
        .incrementalAlterConfigs(
            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(change)))
        .all()
        .get();
  }

  private static void deny(AclOperation operation, ResourceType type, String name)
      throws Exception {
    ResourcePattern resource = new ResourcePattern(type, name, PatternType.LITERAL);
    var allow = new AccessControlEntry("User:*", "*", AclOperation.ALL, AclPermissionType.ALLOW);
    var deny = new AccessControlEntry("User:*", "*", operation, AclPermissionType.DENY);
    admin
        .createAcls(List.of(new AclBinding(resource, allow), new AclBinding(resource, deny)))
        .all()
        .get();
  }

  private void open() throws IOException {
    KafkaEvents events =
        new KafkaEvents() {
          @Override
          public void fetchedForCompactionCheck(String source, long bytes) {
            rereads.incrementAndGet();
          }

          @Override
          public void taskFailed(String source, RuntimeException failure) {
            failures.add(failure);
          }
        };
    rig =
        KafkaSourceRig.open(
            directory,
            Map.of("bootstrap.servers", broker.bootstrapServers()),
            new StartPoint.Earliest(),
            topic,
            Duration.ofMillis(250),
            IndexLimits.DEFAULT,
            events);
  }

  /** Waits until every partition reports a check that began after this call. */
  private void awaitCheck(int partitions) {
    await().atMost(LIMIT).ignoreExceptions().until(() -> replicas().partition(0).isCaughtUp());
    long startNanos = System.nanoTime();
    await()
        .atMost(LIMIT)
        .until(
            () -> {
              long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
              return IntStream.range(0, partitions)
                  .mapToLong(this::ageMs)
                  .allMatch(ageMs -> ageMs >= 0 && ageMs < elapsedMs);
            });
  }

  private FollowedTopic replicas() {
    return (FollowedTopic) rig.source().logs(topic);
  }

  private long ageMs(int partition) {
    return replicas().partition(partition).compaction().ageMs(System.nanoTime());
  }

  private int count(int partition) {
    return rig.source()
        .snapshot(new TopicPartition(topic, partition))
        .read(
            0,
            Integer.MAX_VALUE,
            Long.MAX_VALUE,
            IsolationLevel.READ_UNCOMMITTED,
            Cancellation.NONE)
        .size();
  }
}
