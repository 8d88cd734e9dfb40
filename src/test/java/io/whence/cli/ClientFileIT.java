package io.whence.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.testkit.Command;
import io.whence.testkit.FreePorts;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaSecurity;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.Tags;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Connects serverless commands to a broker with a listener for each kind of security. */
@Tag(Tags.SLOW)
class ClientFileIT {
  private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule";
  private static final Map<String, String> PROTOCOLS =
      Map.of(
          "OPEN", "PLAINTEXT",
          "DOCKER", "PLAINTEXT",
          "LOGIN", "SASL_PLAINTEXT",
          "SECURE", "SASL_SSL",
          "MUTUAL", "SSL");
  private static final Map<String, String> ADDRESSES = new HashMap<>();
  private static final String UNREACHABLE_ADDRESS = "127.0.0.1:" + FreePorts.next();

  @TempDir private static Path directory;
  private static KafkaBroker broker;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @BeforeAll
  static void start() throws IOException, GeneralSecurityException {
    Map<String, String> settings = new HashMap<>(KafkaSecurity.create(directory).brokerSettings());
    writePem(settings.get("ssl.keystore.location"), settings.get("ssl.keystore.password"));
    String users = settings.remove("listener.name.plaintext.plain.sasl.jaas.config");
    settings.put("listener.name.login.plain.sasl.jaas.config", users);
    settings.put("listener.name.secure.plain.sasl.jaas.config", users);
    settings.put("listener.name.mutual.ssl.client.auth", "required");
    settings.remove("authorizer.class.name");
    settings.putAll(listeners());
    broker = KafkaBroker.start(settings);
    writeCommittedAndAbortedRecord();
  }

  private static Map<String, String> listeners() {
    String controller = "127.0.0.1:" + FreePorts.next();
    StringJoiner listeners = new StringJoiner(",");
    StringJoiner protocols = new StringJoiner(",").add("CONTROLLER:PLAINTEXT");
    PROTOCOLS.forEach(
        (name, protocol) -> {
          ADDRESSES.put(name, "127.0.0.1:" + FreePorts.next());
          listeners.add(name + "://" + ADDRESSES.get(name));
          protocols.add(name + ":" + protocol);
        });
    ADDRESSES.put("CONTROLLER", controller);
    return Map.of(
        "listeners",
        listeners + ",CONTROLLER://" + controller,
        "advertised.listeners",
        listeners.toString().replace(ADDRESSES.get("DOCKER"), UNREACHABLE_ADDRESS),
        "listener.security.protocol.map",
        protocols.toString(),
        "controller.quorum.voters",
        "1@" + controller,
        "inter.broker.listener.name",
        "OPEN");
  }

  private static void writePem(String path, String password)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(Path.of(path).toFile(), password.toCharArray());
    writePem("broker.pem", "CERTIFICATE", store.getCertificate("broker").getEncoded());
    writePem("key.pem", "PRIVATE KEY", store.getKey("broker", password.toCharArray()).getEncoded());
    Command.run(
        List.of("openssl pkcs8 -topk8 -in key.pem -out locked.pem -passout pass:a\\b".split(" ")),
        directory,
        Duration.ofMinutes(1));
  }

  private static void writePem(String file, String type, byte[] bytes) throws IOException {
    String body = Base64.getMimeEncoder().encodeToString(bytes);
    Files.write(
        directory.resolve(file),
        List.of("-----BEGIN " + type + "-----", body, "-----END " + type + "-----"));
  }

  private static void writeCommittedAndAbortedRecord() {
    Map<String, Object> client =
        Map.of("bootstrap.servers", ADDRESSES.get("OPEN"), "transactional.id", "t");
    try (Admin admin = Admin.create(client)) {
      KafkaTopics.create(admin, "ledger", 1);
    }
    try (var producer =
        KafkaProducers.create(client, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("ledger", "rolled-back"));
      producer.flush();
      producer.abortTransaction();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("ledger", "booked"));
      producer.commitTransaction();
    }
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @ParameterizedTest
  @CsvSource({
    "read_committed, '', 2",
    "READ_COMMITTED, --isolation-level read_uncommitted, 0",
    "read_committed, --read-committed=false, 0",
    "read_uncommitted, --read-committed, 2",
    "read_uncommitted, '', 0"
  })
  void isolationLevelInClientFile_appliesUnlessAnOptionOverridesIt(
      String level, String flag, int firstOffset) {
    // The commit marker is written after commitTransaction returns.
    await()
        .atMost(Duration.ofMinutes(1))
        .until(
            () -> run("window ledger --format kafka " + flag, "OPEN", "isolation.level=" + level),
            code -> code == 0);

    assertThat(out).hasToString("ledger:0:" + firstOffset + "\n");
    assertThat(err.toString()).doesNotContain("--command-config");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SECURE | security.protocol=sasl_ssl sasl.mechanisms=PLAIN sasl.username=admin sasl.password=admin-secret ssl.ca.location=DIR/broker.pem
          MUTUAL | security.protocol=ssl ssl.ca.location=DIR/broker.pem ssl.certificate.location=DIR/broker.pem ssl.key.location=DIR/key.pem ssl.endpoint.identification.algorithm=none
          MUTUAL | security.protocol=ssl ssl.ca.location=DIR/broker.pem ssl.certificate.location=DIR/broker.pem ssl.key.location=DIR/locked.pem ssl.key.password=a\\b
          MUTUAL | security.protocol=ssl ssl.ca.location=DIR/broker.pem ssl.certificate.location=DIR/broker.pem ssl.key.location=DIR/locked.pem ssl.key.password=a\\\\b
          MUTUAL | security.protocol=ssl ssl.ca.location=DIR/broker.pem ssl.certificate.location=DIR/broker.pem ssl.key.location=DIR/key.pem ssl.key.password=unneeded
          OPEN | connections.max.idle.ms=0
          """)
  void clientFileInLibrdkafkaFormat_connectsWithoutWarnings(String listener, String lines)
      throws IOException {
    assertThat(run("topics", listener, lines)).as("%s", err).isZero();

    assertThat(out.toString()).contains("ledger");
    assertThat(err.toString()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          LOGIN | client.id=a | 3 | requires a SASL login; set security.protocol=SASL_PLAINTEXT
          SECURE | security.protocol=SSL ssl.ca.location=DIR/broker.pem | 3 | set security.protocol=SASL_SSL,
          MUTUAL | client.id=a | 3 | security.protocol=SSL
          OPEN | security.protocol=SSL | 3 | set security.protocol=PLAINTEXT
          CONTROLLER | client.id=a | 3 | controller
          LOGIN | security.protocol=SASL_PLAINTEXT sasl.mechanism=PLAIN | 2 | PlainLoginModule required username=
          LOGIN | security.protocol=SASL_PLAINTEXT sasl.mechanism=PLANE sasl.jaas.config=MODULE~required; | 3 | mechanism PLANE
          LOGIN | security.protocol=SASL_PLAINTEXT sasl.mechanism=plain sasl.username=admin sasl.password=admin-secret | 0 | using PLAIN for plain
          OPEN | group.id=g acks=1 client.rack=a | 0 | settings: acks, group.id
          OPEN | auto.offset.reset=smallest debug=all topic.acks=1 | 0 | settings: auto.offset.reset, debug, topic.acks
          MUTUAL | security.protocol=ssl ssl.ca.location=DIR/broker.pem ssl.certificate.location=DIR/broker.pem ssl.key.location=DIR/locked.pem ssl.key.password=admin-secret | 2 | check ssl.key.password
          MUTUAL | security.protocol=ssl ssl.ca.location=DIR/broker.pem ssl.certificate.location=DIR/broker.pem ssl.key.location=DIR/key.pem ssl.cipher.suites=HIGH:!aNULL | 0 | ignoring ssl.cipher.suites
          OPEN | bootstrap.servers=elsewhere.invalid:9092 | 0 | ignoring bootstrap.servers
          """)
  void wrongClientSetting_printsAMessageNamingTheSetting(
      String listener, String lines, int exitCode, String message) throws IOException {
    assertThat(run("topics", listener, lines)).as("%s", err).isEqualTo(exitCode);

    assertThat(err.toString()).contains(message).doesNotContain("timed out", "admin-secret");
  }

  @Test
  void unreachableAdvertisedListener_errorNamesItsAddress() throws IOException {
    assertThat(run("topics", "DOCKER", "")).isEqualTo(3);

    assertThat(err.toString())
        .contains("at " + UNREACHABLE_ADDRESS, "advertised.listeners")
        .doesNotContain("TLS");
  }

  @Test
  void histogramCommandWithBootstrapServer_estimates() throws IOException {
    assertThat(run("histogram ledger --from earliest --to latest", "OPEN", ""))
        .as("%s", err)
        .isZero();

    assertThat(out.toString()).containsPattern("sum +~[1-9]").contains("whence window");
  }

  @Test
  void launcherWithKafkaOpts_usesJaasFileAndIgnoresJavaAgent() throws IOException {
    Path jaas =
        Files.writeString(
            directory.resolve("jaas.conf"),
            "KafkaClient { " + PLAIN + " required username=admin password=\"admin-secret\"; };");

    String output =
        launch(
            "KAFKA_OPTS='-javaagent:none.jar=7071 -Djava.security.auth.login.config=%s' JMX_PORT=1"
                .formatted(jaas),
            arguments("topics", "LOGIN", "security.protocol=SASL_PLAINTEXT sasl.mechanism=PLAIN"));

    assertThat(output)
        .contains("ignoring -javaagent:none.jar in KAFKA_OPTS, JMX_PORT;", "ledger")
        .endsWith("exit 0\n");
  }

  @Test
  void plaintextConnectionToTlsListener_reportsMissingTlsInsteadOfOutOfMemory() throws IOException {
    assertThat(launch("KAFKA_HEAP_OPTS=-Xmx128M", arguments("topics", "MUTUAL", "")))
        .contains("security.protocol=SSL")
        .doesNotContain("OutOfMemory", "ignoring")
        .endsWith("exit 3\n");
  }

  private static String launch(String environment, String arguments) {
    String script =
        "%s WHENCE_SKIP_BUILD=1 %s %s; echo exit $?"
            .formatted(environment, Path.of("whence").toAbsolutePath(), arguments);
    return Command.run(List.of("bash", "-c", script), directory, Duration.ofMinutes(2));
  }

  private int run(String command, String listener, String lines) throws IOException {
    out.getBuffer().setLength(0);
    return Whence.run(
        arguments(command, listener, lines).split(" +", -1),
        new PrintWriter(out),
        new PrintWriter(err));
  }

  /**
   * Writes a client file and returns the command line. In {@code lines}, a space separates
   * properties and a tilde stands for a literal space.
   */
  private static String arguments(String command, String listener, String lines)
      throws IOException {
    String text =
        lines
            .replace(' ', '\n')
            .replace('~', ' ')
            .replace("MODULE", PLAIN)
            .replace("DIR", directory.toString());
    Path file = Files.writeString(directory.resolve("client.properties"), text);
    return "%s --bootstrap-server %s --command-config %s"
        .formatted(command, ADDRESSES.get(listener), file);
  }
}
