package io.whence.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.KafkaAcls;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaCoordinators;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.Tags;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs lag and reset without a server, against groups with real members. */
@Tag(Tags.SLOW)
class RunningGroupsIT {
  private static KafkaBroker broker;
  private static Admin admin;

  private final StringWriter err = new StringWriter();

  @BeforeAll
  static void start() throws Exception {
    broker =
        KafkaBroker.start(
            Map.of(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found", "true",
                "share.coordinator.state.topic.replication.factor", "1",
                "share.coordinator.state.topic.min.isr", "1",
                "share.coordinator.state.topic.num.partitions", "1"));
    admin = broker.admin();
    var enabled = new FeatureUpdate((short) 1, FeatureUpdate.UpgradeType.UPGRADE);
    admin
        .updateFeatures(
            Map.of("share.version", enabled, "group.version", enabled), new UpdateFeaturesOptions())
        .all()
        .get();
    KafkaCoordinators.await(admin);
  }

  @AfterAll
  static void stop() {
    admin.close();
    broker.close();
  }

  @Test
  void lagCommand_consumerHasNeverCommitted_showsItsBacklogAndHost() {
    try (var unused = join("fresh")) {
      assertThat(output("lag --all-groups --topic fresh --wide"))
          .containsPattern("fresh +stable +1 +1 .*1 no commit \\(backlog 10\\)");
      assertThat(output("lag fresh --wide --format csv"))
          .containsPattern("fresh,fresh,0,,10,,,,,no_offset,,,,10,app,127.0.0.1,app-");
    }
  }

  @Test
  void lagWithSampleOption_reportsNoTrendBeforeACommitCouldBeExpected() {
    try (var consumer = join("hung")) {
      commit(consumer, "hung", 4);

      assertThat(output("lag hung --sample 1s --wide"))
          .containsPattern("hung +0 +4 +10 +6 +6 .* (healthy|measuring) .*app +127.0.0.1");
    }
  }

  @Test
  void lagWithOnlyDescribeAcl_showsOffsetLagAndNamesTheMissingReadAcl() throws Exception {
    try (var consumer = join("secret")) {
      commit(consumer, "secret", 4);
    }
    KafkaAcls.create(
        admin,
        List.of(
            new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "secret", PatternType.LITERAL),
                new AccessControlEntry(
                    "User:*", "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW))));

    assertThat(output("lag secret"))
        .containsPattern("secret +0 +4 +10 +6 +unknown +unknown +unknown +measuring")
        .containsPattern("unknown: .*Read")
        .doesNotContain("scan budget");
    assertThat(output("lag secret --format json")).contains("recordsError", "NOT_AUTHORIZED");
  }

  @Test
  void resetWithWaitOption_afterConsumerLeaves_shiftsFromItsLastCommittedOffset() throws Exception {
    CompletableFuture<String> reset;
    try (var consumer = join("rewound")) {
      commit(consumer, "rewound", 4);
      reset =
          CompletableFuture.supplyAsync(
              () -> output("reset rewound --shift-by -3 --wait 5m --apply"));
      await(() -> reset.isDone() || err.toString().contains("waiting up to"));
      commit(consumer, "rewound", 9);
    }

    assertThat(reset.get(2, TimeUnit.MINUTES)).contains("reset 1 partition");
    assertThat(committed("rewound")).isEqualTo(6);
  }

  @Test
  void resetWithWaitOption_consumerKeepsRunning_timesOutWithoutChangingOffsets() throws Exception {
    try (var consumer = join("busy")) {
      commit(consumer, "busy", 4);

      assertThat(run("reset busy --to-earliest --wait 1s --apply", new StringWriter()))
          .isEqualTo(2);
      assertThat(err.toString()).contains("did not stop within --wait 1s", "GROUP_ACTIVE");
      assertThat(committed("busy")).isEqualTo(4);
      commit(consumer, "busy", 5); // Fails if the member was removed.
    }
  }

  @Test
  void connectWorkerGroup_isAUserErrorThatNamesTheConnectorGroups() throws IOException {
    KafkaTopics.create(admin, "sunk", 1);
    joinAsConnectWorker("workers");
    for (String command :
        List.of(
            "lag workers",
            "lag workers --topic sunk",
            "reset workers --to-earliest",
            "reset workers --topic sunk --to-earliest",
            "reset workers --topic sunk --to-earliest --apply --wait 1h",
            "commit workers sunk:0=0",
            "commit workers sunk:0=0 --dry-run",
            "commit workers sunk:0=0 --atomic",
            "offsets workers --delete --yes")) {
      err.getBuffer().setLength(0);
      StringWriter out = new StringWriter();
      assertThat(run(command, out)).as("%s: %s%s", command, out, err).isBetween(1, 2);
      assertThat(out.toString() + err).as(command).contains("UNSUPPORTED", "connect-NAME");
    }
  }

  @Test
  void resetAfterAStaticMemberStops_namesItsInstanceAndAdvisesWaiting() {
    join("pinned", Map.of("group.protocol", "consumer", "group.instance.id", "pod-0")).close();

    assertThat(run("reset pinned --topic pinned --to-earliest --apply", new StringWriter()))
        .isEqualTo(2);
    assertThat(err.toString())
        .contains("GROUP_ACTIVE", "group.instance.id pod-0", "until its session ends", "--wait");
  }

  @Test
  void lagOfShareGroup_showsTheOffsetLagReportedByTheBroker() {
    KafkaTopics.create(admin, "jobs", 1);
    try (var consumer =
        new KafkaShareConsumer<>(
            settings("jobs"), new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("jobs"));
      // A share group starts at the log end, once a member has fetched.
      await(
          () -> {
            produce("jobs", 1);
            return !consumer.poll(Duration.ofMillis(500)).isEmpty();
          });
      await(
          () -> {
            consumer.poll(Duration.ofMillis(200));
            consumer.commitSync();
            return shareLag() == 0;
          });
    }
    produce("jobs", 7);
    await(() -> shareLag() == 7);

    assertThat(output("lag jobs"))
        .contains("share group jobs", "only the offset lag of share groups")
        .containsPattern("jobs +0 +\\d+ +– +7 +unknown +unknown +unknown +behind")
        .doesNotContain("no committed offsets");
    assertThat(output("lag jobs --format csv")).containsPattern("jobs,jobs,0,\\d+,,7,,,,behind");
    assertThat(output("lag --match j* --topic jobs --wide"))
        .containsPattern("jobs +\\w+ +\\d +1 +7 +unknown .*share group");
  }

  private static long shareLag() throws Exception {
    var specs = Map.of("jobs", new ListShareGroupOffsetsSpec());
    var offsets = admin.listShareGroupOffsets(specs).partitionsToOffsetInfo("jobs").get();
    var info = offsets.get(new TopicPartition("jobs", 0));
    return info == null ? -1 : info.lag().orElse(-1L);
  }

  /** Creates a topic of ten records, and joins the group of the same name. */
  private static KafkaConsumer<String, String> join(String name) {
    return join(name, Map.of());
  }

  private static KafkaConsumer<String, String> join(String name, Map<String, ?> extra) {
    KafkaTopics.create(admin, name, 1);
    produce(name, 10);
    Map<String, Object> settings = new HashMap<>(settings(name));
    settings.put("enable.auto.commit", false);
    settings.putAll(extra);
    var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(name));
    await(
        () -> {
          consumer.poll(Duration.ofMillis(100));
          return !consumer.assignment().isEmpty();
        });
    return consumer;
  }

  private static Map<String, Object> settings(String group) {
    return Map.of(
        "bootstrap.servers", broker.bootstrapServers(), "group.id", group, "client.id", "app");
  }

  private static void produce(String topic, int count) {
    try (var producer =
        KafkaProducers.create(
            Map.of("bootstrap.servers", broker.bootstrapServers()),
            new StringSerializer(),
            new StringSerializer())) {
      for (int i = 0; i < count; i++) {
        var unused = producer.send(new ProducerRecord<>(topic, "v"));
      }
    }
  }

  private static void commit(KafkaConsumer<?, ?> consumer, String topic, long offset) {
    consumer.commitSync(Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset)));
  }

  private static long committed(String name) throws Exception {
    var offsets = admin.listConsumerGroupOffsets(name).partitionsToOffsetAndMetadata().get();
    return offsets.get(new TopicPartition(name, 0)).offset();
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().pollInSameThread().atMost(Duration.ofMinutes(2)).until(condition);
  }

  private String output(String line) {
    StringWriter out = new StringWriter();
    int exitCode = run(line, out);
    assertThat(exitCode).as("%s%s", out, err).isZero();
    return out.toString();
  }

  private int run(String line, StringWriter out) {
    String[] args = (line + " --bootstrap-server " + broker.bootstrapServers()).split(" ");
    return Whence.run(args, new PrintWriter(out), new PrintWriter(err));
  }

  /** Joins with JoinGroup version 3, the last that needs no member ID. */
  private static void joinAsConnectWorker(String group) throws IOException {
    var join =
        new JoinGroupRequestData()
            .setGroupId(group)
            .setProtocolType("connect")
            .setSessionTimeoutMs(600_000)
            .setRebalanceTimeoutMs(600_000);
    join.protocols().add(new JoinGroupRequestData.JoinGroupRequestProtocol().setName("sessioned"));
    short version = 3;
    ByteBuffer request =
        new JoinGroupRequest(join, version)
            .serializeWithHeader(new RequestHeader(ApiKeys.JOIN_GROUP, version, "worker", 1));
    try (Socket socket =
        new Socket(InetAddress.getLoopbackAddress(), Utils.getPort(broker.bootstrapServers()))) {
      socket.setSoTimeout(120_000);
      var out = new DataOutputStream(socket.getOutputStream());
      out.writeInt(request.remaining());
      out.write(Utils.toArray(request));
      assertThat(socket.getInputStream().read()).isNotNegative();
    }
  }
}
