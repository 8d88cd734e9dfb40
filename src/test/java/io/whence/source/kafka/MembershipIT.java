package io.whence.source.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whence.cluster.Cluster;
import io.whence.cluster.Member;
import io.whence.cluster.Node;
import io.whence.log.LogSnapshot;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.SourceHealth;
import io.whence.source.kafka.index.IndexLimits;
import io.whence.source.kafka.membership.ClusterOptions;
import io.whence.source.kafka.replica.StartPoint;
import io.whence.testkit.KafkaAcls;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.Tags;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Several sources in one JVM form a Whence cluster through a real broker. */
@Tag(Tags.SLOW)
class MembershipIT {
  private static final int PARTITIONS = 30;
  private static final int RECORDS = 5;

  /** For tests in which no session may expire. It slows heartbeats, and therefore rebalances. */
  private static final Duration LONG_SESSION = Duration.ofSeconds(7);

  private static KafkaBroker broker;
  private static Admin admin;

  @TempDir private Path directory;
  private final String topic = "t" + UUID.randomUUID();
  private final Map<String, KafkaSourceRig> nodes = new TreeMap<>();
  private final AtomicLong fetchedRecords = new AtomicLong();
  private final List<String> errors = new CopyOnWriteArrayList<>();
  private final List<RuntimeException> failures = new CopyOnWriteArrayList<>();

  // The settings of the next node.
  private StartPoint start = new StartPoint.Earliest();
  private IndexLimits limits = IndexLimits.DEFAULT;
  private Duration session = Duration.ofSeconds(2);
  private Duration reassignDelay = Duration.ofMinutes(5);
  private int replicationFactor = 2;

  private final class Events implements KafkaEvents {
    @Override
    public void fetchCompleted(String fetcher, int node, long records, long bytes, long nanos) {
      fetchedRecords.addAndGet(records);
    }

    @Override
    public void membershipFailed(String group, String problem) {
      errors.add(problem);
    }

    @Override
    public void taskFailed(String name, RuntimeException failure) {
      failures.add(failure);
    }
  }

  @BeforeAll
  static void startBroker() {
    broker =
        KafkaBroker.start(
            Map.of(
                "group.min.session.timeout.ms",
                "2000",
                "log.retention.ms",
                "-1",
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found",
                "true"));
    admin = broker.admin();
  }

  @AfterAll
  static void stopBroker() {
    admin.close();
    broker.close();
  }

  @AfterEach
  void stopAll() throws IOException {
    for (String name : List.copyOf(nodes.keySet())) {
      stop(name);
    }
    assertThat(failures).isEmpty();
  }

  private void createTopic() {
    KafkaTopics.create(admin, topic, PARTITIONS);
    try (var producer =
        KafkaProducers.create(
            Map.of("bootstrap.servers", broker.bootstrapServers()),
            new ByteArraySerializer(),
            new ByteArraySerializer())) {
      for (int offset = 0; offset < RECORDS; offset++) {
        for (int number = 0; number < PARTITIONS; number++) {
          producer.send(
              new ProducerRecord<>(topic, number, 1_000L + offset, null, new byte[1_000]));
        }
        producer.flush();
      }
    }
  }

  /** The node ID is the first letter of the name. Nothing connects to the advertised address. */
  private KafkaSource join(String name) throws IOException {
    ClusterOptions options =
        new ClusterOptions(
            topic,
            "whence-state",
            name.substring(0, 1),
            name + ".invalid:9000",
            "",
            replicationFactor,
            session,
            reassignDelay,
            Map.of());
    Map<String, Object> client = Map.of("bootstrap.servers", broker.bootstrapServers());
    nodes.put(
        name,
        KafkaSourceRig.join(
            directory.resolve(name), client, start, topic, limits, new Events(), options));
    return source(name);
  }

  private void stop(String name) throws IOException {
    nodes.remove(name).close();
  }

  private KafkaSource source(String name) {
    return nodes.get(name).source();
  }

  private Cluster cluster(String name) {
    return source(name).cluster().orElseThrow();
  }

  private TopicId topicId(String name) {
    return source(name).topic(topic).topicId().orElseThrow();
  }

  private List<Integer> hosted(String name) {
    return source(name).replication().replicas(each -> true).stream()
        .map(replica -> replica.partition().partition())
        .toList();
  }

  private static void eventually(ThrowingRunnable assertion) {
    await()
        .atMost(Duration.ofSeconds(60))
        .ignoreExceptionsInstanceOf(WhenceException.class)
        .untilAsserted(assertion);
  }

  private void awaitWarm() {
    for (String name : nodes.keySet()) {
      eventually(
          () -> {
            assertThat(cluster(name).nodes())
                .hasSize(nodes.size())
                .allMatch(node -> node.state() == Node.State.WARM);
            assertThat(source(name).health().state()).isEqualTo(SourceHealth.State.READY);
          });
    }
  }

  /**
   * Waits until all nodes agree on the placement, and exactly the assigned nodes host each
   * partition.
   */
  private void awaitPlaced(int partitions) {
    awaitWarm();
    eventually(
        () ->
            IntStream.range(0, partitions)
                .forEach(
                    number -> {
                      List<String> hosts =
                          nodes.keySet().stream()
                              .filter(name -> source(name).logs(topic).isLocal(number))
                              .toList();
                      assertThat(hosts).hasSize(Math.min(replicationFactor, nodes.size()));
                      for (String name : nodes.keySet()) {
                        assertThat(cluster(name).replicas(topicId(name), number))
                            .extracting(Member::id)
                            .containsExactlyInAnyOrderElementsOf(hosts);
                      }
                    }));
  }

  private void assertOffsets(String name, long first, long end) {
    assertThat(hosted(name))
        .isNotEmpty()
        .allSatisfy(
            number -> {
              LogSnapshot log = source(name).logs(topic).snapshot(number);
              assertThat(List.of(log.firstOffset(), log.highWatermark()))
                  .containsExactly(first, end);
            });
  }

  @Test
  void threeNodeCluster_reassignsPartitionsAfterTopicChangesAndNodeShutdown() throws Exception {
    session = LONG_SESSION;
    createTopic();
    reassignDelay = Duration.ofMillis(300);
    join("a");
    join("b");
    join("c");
    awaitPlaced(PARTITIONS);
    assertOffsets("a", 0, RECORDS);
    assertThat(cluster("a").authenticate(cluster("b").token(cluster("a").self())))
        .contains(cluster("b").self());
    assertThat(cluster("a").authenticate(cluster("b").self().keyFingerprint())).isEmpty();
    assertThat(IntStream.range(0, 50))
        .allSatisfy(
            group ->
                assertThat(nodes.keySet())
                    .filteredOn(name -> cluster(name).owns("g" + group))
                    .hasSize(1));

    admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(PARTITIONS + 5))).all().get();
    awaitPlaced(PARTITIONS + 5);

    admin.deleteTopics(List.of(topic)).all().get();
    KafkaTopics.create(admin, topic, 12);
    eventually(
        () -> assertThat(nodes.keySet()).allMatch(name -> source(name).logs(topic).count() == 12));
    awaitPlaced(12);

    String token = cluster("c").token(cluster("a").self());
    stop("c");
    awaitPlaced(12);
    assertOffsets("a", 0, 0);
    assertThat(cluster("a").authenticate(token)).isEmpty();
  }

  @Test
  void movedPartition_staysOnOldNodeUntilNewNodeCatchesUpAndIsNotRefetchedAfterRestart()
      throws Exception {
    createTopic();
    replicationFactor = 1;
    KafkaSource first = join("a");
    awaitPlaced(PARTITIONS);
    Set<Integer> woken = ConcurrentHashMap.newKeySet();
    hosted("a")
        .forEach(
            number ->
                first.watch(new TopicPartition(topic, number), 9_000, () -> woken.add(number)));

    limits = new IndexLimits(Optional.empty(), Optional.of(1L));
    join("b");
    eventually(() -> assertThat(hosted("b")).isNotEmpty());
    List<Integer> moving = hosted("b");
    await().during(Duration.ofSeconds(1)).until(() -> hosted("a").size() == PARTITIONS);
    assertThat(source("b").health().state()).isEqualTo(SourceHealth.State.LOADING);
    assertThat(cluster("b").replicas(topicId("b"), moving.get(0)))
        .extracting(Member::id)
        .containsExactly("a", "b");

    stop("b");
    limits = IndexLimits.DEFAULT;
    woken.clear();
    join("b");
    awaitPlaced(PARTITIONS);
    eventually(() -> assertThat(woken).containsAll(moving));
    assertThatThrownBy(() -> first.logs(topic).snapshot(moving.get(0)))
        .hasMessageContaining("indexed by other nodes");
    List<Integer> kept = hosted("a");
    File files = directory.resolve("a").resolve(topicId("a").toString()).toFile();
    eventually(() -> assertThat(files.list()).hasSameSizeAs(kept));

    stopAll();
    fetchedRecords.set(0);
    join("a");
    eventually(() -> assertThat(source("a").health().isServing()).isTrue());
    assertThat(hosted("a")).isEqualTo(kept);
    join("b");
    awaitPlaced(PARTITIONS);
    assertOffsets("b", 0, RECORDS);
    assertThat(fetchedRecords).hasValue(0);
  }

  @Test
  void onDemandPartitionMovesToANewNode_newOwnerBackfillsTheSameRange() throws Exception {
    createTopic();
    replicationFactor = 1;
    start = new StartPoint.OnDemand();
    join("a");
    awaitWarm();
    assertThat(hosted("a")).isEmpty();
    source("a").indexing().requestIndex(topic, 0);
    awaitPlaced(PARTITIONS);

    join("b");
    awaitPlaced(PARTITIONS);
    assertOffsets("b", 0, RECORDS);
  }

  static Stream<StartPoint> partialStarts() {
    return Stream.of(new StartPoint.Latest(), new StartPoint.Ago(Duration.ofHours(1)));
  }

  @ParameterizedTest
  @MethodSource("partialStarts")
  @Tag(Tags.ENDURANCE)
  void startAtLatestOrRelativeTime_eachNodeHostsOnlyItsAssignedPartitions(StartPoint point)
      throws Exception {
    KafkaTopics.create(admin, topic, 8);
    replicationFactor = 1;
    start = point;
    join("a");
    join("b");
    awaitPlaced(8);
    assertThat(hosted("a").size() + hosted("b").size()).isEqualTo(8);
  }

  @Test
  void nodeWithDuplicateIdOrConflictingSettings_cannotJoinUntilTheConflictIsResolved()
      throws Exception {
    session = LONG_SESSION;
    start = new StartPoint.Never();
    join("a");
    awaitWarm();
    join("a2");
    replicationFactor = 3;
    join("b");
    eventually(
        () ->
            assertThat(errors)
                .filteredOn(error -> !error.contains("not responding"))
                .satisfiesExactlyInAnyOrder(
                    error ->
                        assertThat(error)
                            .contains("node ID 'a' is already used by the node at a.invalid:9000"),
                    error ->
                        assertThat(error)
                            .contains("replication-factor is '3' here but '2' there")));
    assertThat(cluster("a").members()).containsExactly(cluster("a").self());
    assertThat(source("a").health().isServing()).isTrue();
    assertThat(source("a2").health().isServing()).isFalse();

    stop("b");
    stop("a");
    awaitWarm();
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void invalidSessionTimeoutOrMissingGroupAcl_healthStatusNamesTheSettingOrAclToFix()
      throws Exception {
    session = Duration.ofSeconds(1);
    join("a");
    eventually(
        () -> assertThat(source("a").health().reason()).contains("group.min.session.timeout.ms"));
    stop("a");

    String group = "whence.cluster." + topic + ".cluster";
    allow(group, "User:other");
    session = Duration.ofSeconds(2);
    join("a");
    eventually(() -> assertThat(source("a").health().reason()).contains(group, "READ ACL"));
    allow(group, "User:ANONYMOUS");
    awaitWarm();
    assertThat(errors).filteredOn(error -> error.contains("READ ACL")).hasSize(1);
  }

  @Test
  void allReplicasStale_nodeReportsNotReady() throws Exception {
    KafkaTopics.create(admin, topic, 2);
    join("a");
    awaitPlaced(2);
    KafkaAcls.create(
        admin,
        List.of(
            new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry(
                    "User:ANONYMOUS", "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW))));
    eventually(
        () -> assertThat(source("a").health().state()).isEqualTo(SourceHealth.State.NOT_SERVING));
  }

  private static void allow(String group, String principal) throws Exception {
    KafkaAcls.create(
        admin,
        List.of(
            new AclBinding(
                new ResourcePattern(ResourceType.GROUP, group, PatternType.LITERAL),
                new AccessControlEntry(
                    principal, "*", AclOperation.READ, AclPermissionType.ALLOW))));
  }

  @Test
  void coordinatorOutage_keepsTheMemberListAndTheReplicas() throws Exception {
    KafkaTopics.create(admin, topic, 2);
    join("a");
    join("b");
    awaitPlaced(2);
    broker.pause();
    try {
      eventually(() -> assertThat(source("a").health().reason()).contains("coordinator"));
      assertThat(cluster("a").members()).hasSize(2);
      assertThat(source("a").health().isServing()).isTrue();
      assertThat(hosted("a")).containsExactly(0, 1);
    } finally {
      broker.resume();
    }
    awaitPlaced(2);
  }
}
