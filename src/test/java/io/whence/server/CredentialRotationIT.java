package io.whence.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.testkit.CertificateAuthority;
import io.whence.testkit.FreePorts;
import io.whence.testkit.KafkaCluster;
import io.whence.testkit.KafkaCoordinators;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.MountedSecret;
import io.whence.testkit.Tags;
import io.whence.v1.CommitOutcome;
import io.whence.v1.Origin;
import io.whence.v1.Position;
import io.whence.v1.ReadRequest;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.TimePoint;
import io.whence.v1.TimestampQuery;
import io.whence.v1.TimestampQueryResult;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Rotates the credentials of a packaged server whose brokers require mutual TLS and SCRAM. */
@Tag(Tags.SLOW)
class CredentialRotationIT {
  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final String TOPIC = "orders";
  private static final int PARTITIONS = 3;
  private static final long BASE_MS = 1_700_000_000_000L;
  private static final String EXPIRY = "whence_kafka_client_certificate_expires_seconds";

  @TempDir Path directory;
  private final Map<Integer, String> listeners = new TreeMap<>();
  private final AtomicInteger rounds = new AtomicInteger();
  private CertificateAuthority oldCa;
  private CertificateAuthority newCa;
  private MountedSecret brokerFiles;
  private MountedSecret secret;
  private KafkaCluster cluster;
  private Admin admin;
  private KafkaProducer<byte[], byte[]> producer;
  private ServerProcess server;
  private Client client;

  @Test
  void oneBroker_everyClientUsesTheRotatedCredentials() throws Throwable {
    start(List.of(2), "whence.cluster.name=test", "whence.cluster.replication-factor=1");
    underTraffic(this::rotate);
    // An invalid file must not affect the connections that follow.
    secret.put("key", "").publish();
    restart(2);
    awaitIndex();
    assertEveryClientWorks();
    assertThat(server.metric("whence_kafka_client_reload_failing")).isOne();
    assertThat(server.log())
        .containsOnlyOnce("keeping the previous client settings")
        .doesNotContain("cannot authenticate");

    int logged = server.log().length();
    setPassword("green", "third-s3cret");
    await()
        .atMost(LIMIT)
        .until(
            () ->
                cluster.broker(2).processLog().split("Failed (re-)?authentication", -1).length
                    > 12);
    assertThat(server.log().substring(logged))
        .containsOnlyOnce("cannot authenticate")
        .doesNotContain("failed authentication due to");
    stageCertificate(newCa, "third", 30);
    secret.put("login", "user=green\npassword=third-s3cret").publish();
    awaitIndex();
    await().atMost(LIMIT).until(() -> server.metric("whence_cluster_joined") == 1);
    assertEveryClientWorks();
    assertThat(server.log()).doesNotContain("s3cret");
  }

  @Test
  @Tag(Tags.ENDURANCE)
  void threeBrokersRestartInTurn_noCallFailsAndTheIndexResumes() throws Throwable {
    start(List.of(2, 3, 4));
    underTraffic(
        () -> {
          rotate();
          for (int broker : listeners.keySet()) {
            restart(broker);
          }
          secret.copy("ca", newCa.file()).publish();
          restart(2);
        });
    awaitIndex();
    assertEveryClientWorks();
    assertThat(server.log()).doesNotContain("s3cret", "cannot authenticate");
    System.out.println("rounds of lookups and commits: " + rounds);
  }

  /** Revokes the old password. Each broker drops the old CA when it restarts. */
  private void rotate() throws Exception {
    assertThat(server.metric(EXPIRY)).isBetween(86_400.0, 2 * 86_400.0);
    stageCertificate(newCa, "second", 30);
    secret.copy("ca", oldCa.file(), newCa.file());
    secret.put("login", "user=green\npassword=second-s3cret").publish();
    setPassword("blue", "revoked");
    CertificateAuthority.Issued broker = newCa.issue("broker");
    brokerFiles
        .copy("store", broker.key(), broker.certificate())
        .copy("ca", newCa.file())
        .publish();
    await().until(() -> server.metric(EXPIRY) > 29 * 86_400.0);
    // Every session of the old user expires in this time.
    await()
        .during(Duration.ofSeconds(2))
        .until(() -> !server.log().contains("cannot authenticate"));
  }

  private void restart(int broker) {
    cluster.broker(broker).stop();
    cluster.broker(broker).restart();
    List<String> topics = List.of(TOPIC, "__consumer_offsets", "__transaction_state");
    await()
        .atMost(LIMIT)
        .until(
            () ->
                admin.describeTopics(topics).allTopicNames().get().values().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .allMatch(partition -> partition.isr().size() == listeners.size()));
  }

  private void underTraffic(Executable steps) throws Throwable {
    AtomicBoolean done = new AtomicBoolean();
    FutureTask<Void> traffic =
        new FutureTask<>(
            () -> {
              do {
                lookUpAndCommit();
              } while (!done.get());
              return null;
            });
    new Thread(traffic).start();
    try {
      steps.execute();
    } finally {
      done.set(true);
    }
    traffic.get();
  }

  /** Appends one record to each partition, and returns their offset. */
  private int append() throws Exception {
    int offset = rounds.getAndIncrement();
    for (int partition = 0; partition < PARTITIONS; partition++) {
      producer
          .send(new ProducerRecord<>(TOPIC, partition, BASE_MS + offset, null, new byte[1]))
          .get();
    }
    return offset;
  }

  private TimestampQueryResult resolve(int offset) {
    Position.Builder position =
        Position.newBuilder().setAtOrAfter(TimePoint.newBuilder().setEpochMs(BASE_MS + offset));
    return client
        .resolver
        .resolveTimestamp(
            ResolveTimestampRequest.newBuilder()
                .addQueries(TimestampQuery.newBuilder().setTopic(TOPIC).setPosition(position))
                .build())
        .getResults(0);
  }

  private void lookUpAndCommit() throws Exception {
    int offset = append();
    assertThat(resolve(offset).getAnswersList())
        .hasSize(PARTITIONS)
        .allMatch(answer -> answer.hasOffset() && answer.getOffset() == offset);
    var result = new GroupClient(client, "billing").commit(GroupClient.entry(TOPIC, 0, offset));
    assertThat(result.getOutcome())
        .as("%s", result)
        .isEqualTo(CommitOutcome.COMMIT_OUTCOME_COMMITTED);
  }

  private void awaitIndex() throws Exception {
    append();
    int offset = append();
    await()
        .atMost(LIMIT)
        .untilAsserted(
            () ->
                assertThat(resolve(offset).getAnswersList())
                    .hasSize(PARTITIONS)
                    .allMatch(
                        answer ->
                            answer.getOffset() == offset
                                && answer.getOrigin() != Origin.ORIGIN_BROKER));
  }

  private void assertEveryClientWorks() throws Exception {
    lookUpAndCommit();
    assertThat(new GroupClient(client, "billing").fetch(TOPIC, 0).getHistoryList()).isNotEmpty();
    assertThat(
            client
                .log
                .read(ReadRequest.newBuilder().setTopic(TOPIC).setOffset(0).build())
                .getRecordsList())
        .isNotEmpty();
  }

  private void setPassword(String user, String password) throws Exception {
    var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
    admin
        .alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(user, scram, password)))
        .all()
        .get();
  }

  private void stageCertificate(CertificateAuthority ca, String name, int days) throws IOException {
    CertificateAuthority.Issued issued = ca.issue(name, "-validity", String.valueOf(days));
    secret.copy("certificate", issued.certificate()).copy("key", issued.key());
  }

  private void start(List<Integer> brokers, String... more) throws Exception {
    startKafka(brokers);
    secret = new MountedSecret(directory.resolve("secret")).copy("ca", oldCa.file());
    stageCertificate(oldCa, "first", 2);
    String file =
        """
        security.protocol=SASL_SSL
        sasl.mechanism=SCRAM-SHA-256
        config.providers=file
        config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider
        sasl.username=${file:DIR/login:user}
        sasl.password=${file:DIR/login:password}
        ssl.truststore.type=PEM
        ssl.truststore.location=DIR/ca
        ssl.certificate.location=DIR/certificate
        ssl.key.location=DIR/key
        """;
    secret.put("client.properties", file.replace("DIR", secret.path("").toString()));
    secret.put("login", "user=blue\npassword=first-s3cret").publish();
    List<String> settings = new ArrayList<>(List.of(more));
    settings.add("whence.embedded.enabled=false");
    settings.add("whence.grpc.port=" + FreePorts.next());
    settings.add("whence.kafka.prod.bootstrap=" + String.join(",", listeners.values()));
    settings.add("whence.kafka.prod.client-properties=" + secret.path("client.properties"));
    settings.add("whence.kafka.prod.request-timeout=30s");
    settings.add("whence.kafka.prod.refresh=1s");
    server = ServerProcess.start(directory.resolve("data"), settings.toArray(String[]::new));
    client = server.client();
    awaitIndex();
    lookUpAndCommit();
  }

  private void startKafka(List<Integer> brokers) throws Exception {
    oldCa = CertificateAuthority.create(directory, "old");
    newCa = CertificateAuthority.create(directory, "new");
    CertificateAuthority.Issued broker = oldCa.issue("broker");
    brokerFiles = new MountedSecret(directory.resolve("broker"));
    brokerFiles.copy("store", broker.key(), broker.certificate());
    brokerFiles.copy("ca", oldCa.file(), newCa.file()).publish();
    brokers.forEach(id -> listeners.put(id, "127.0.0.1:" + FreePorts.next()));
    cluster = KafkaCluster.start(brokers, brokerSettings(), id -> ",SECURE://" + listeners.get(id));
    admin = cluster.admin();
    setPassword("blue", "first-s3cret");
    setPassword("green", "second-s3cret");
    KafkaTopics.create(admin, new NewTopic(TOPIC, PARTITIONS, (short) brokers.size()));
    KafkaCoordinators.await(admin);
    producer =
        KafkaProducers.create(
            Map.of("bootstrap.servers", cluster.bootstrapServers()),
            new ByteArraySerializer(),
            new ByteArraySerializer());
  }

  private Map<String, String> brokerSettings() {
    Map<String, String> settings = new HashMap<>();
    settings.put(
        "listener.security.protocol.map",
        "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SECURE:SASL_SSL");
    settings.put("sasl.enabled.mechanisms", "SCRAM-SHA-256");
    settings.put(
        "listener.name.secure.scram-sha-256.sasl.jaas.config",
        "org.apache.kafka.common.security.scram.ScramLoginModule required;");
    settings.put("listener.name.secure.ssl.client.auth", "required");
    settings.put("connections.max.reauth.ms", "2000");
    settings.put("ssl.keystore.type", "PEM");
    settings.put("ssl.keystore.location", brokerFiles.path("store").toString());
    settings.put("ssl.truststore.type", "PEM");
    settings.put("ssl.truststore.location", brokerFiles.path("ca").toString());
    settings.put("offsets.topic.replication.factor", String.valueOf(listeners.size()));
    settings.put("transaction.state.log.replication.factor", String.valueOf(listeners.size()));
    return settings;
  }

  @AfterEach
  void stop() throws Exception {
    if (server != null) {
      System.out.println(server.log());
    }
    for (AutoCloseable resource : Arrays.asList(client, server, producer, admin, cluster)) {
      if (resource != null) {
        resource.close();
      }
    }
  }
}
