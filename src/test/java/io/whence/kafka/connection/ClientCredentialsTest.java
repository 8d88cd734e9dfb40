package io.whence.kafka.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import io.whence.kafka.protocol.probe.BootstrapProbe;
import io.whence.testkit.CertificateAuthority;
import io.whence.testkit.FreePorts;
import io.whence.testkit.MountedSecret;
import io.whence.testkit.RecoveredFailureLog;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.provider.DirectoryConfigProvider;
import org.apache.kafka.common.config.provider.FileConfigProvider;
import org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredLoginCallbackHandler;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClientCredentialsTest {
  private static final String FILE = "client.properties";
  private static final String LOGIN =
      "security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\nsasl.username=ann\n";
  private static final int TLS_HANDSHAKE = 0x16;
  private static CertificateAuthority authority;
  private static CertificateAuthority.Issued first;
  private static CertificateAuthority.Issued renewed;

  private final RecoveredFailureLog log = new RecoveredFailureLog("io.whence.kafka");
  private MountedSecret secret;
  private ClientCredentials credentials;

  @BeforeAll
  static void issue(@TempDir Path directory) {
    authority = CertificateAuthority.create(directory, "ca");
    first = authority.issue("first", "-validity", "2");
    renewed = authority.issue("renewed", "-validity", "30");
  }

  @BeforeEach
  void mount(@TempDir Path directory) throws IOException {
    secret = new MountedSecret(directory).copy("ca", authority.file());
    secret.copy("certificate", first.certificate()).copy("key", first.key());
  }

  @AfterEach
  void close() {
    log.close();
    credentials.close();
  }

  private void open(String file) throws IOException {
    secret.put(FILE, file).publish();
    credentials = secret.credentials("127.0.0.1:" + FreePorts.next());
  }

  private String pemFiles() {
    return LOGIN
        + "sasl.password=s3cret\nssl.ca.location=%s\nssl.certificate.location=%s\nssl.key.location=%s\n"
            .formatted(secret.path("ca"), secret.path("certificate"), secret.path("key"));
  }

  private void assertExpiresInDays(int days) {
    assertThat(credentials.current().certificateExpiry().orElseThrow())
        .isCloseTo(Instant.now().plus(Duration.ofDays(days)), within(2, ChronoUnit.HOURS));
  }

  private void assertKeptWithOneWarning(long version, String warning) {
    assertThat(credentials.current().version()).isEqualTo(version);
    assertThat(credentials.isReloadFailing()).isTrue();
    assertThat(credentials.current().version()).isEqualTo(version);
    assertThat(log.lines())
        .filteredOn(line -> line.startsWith("keeping"))
        .singleElement()
        .asString()
        .contains(warning)
        .doesNotContain("s3cret");
  }

  @Test
  void unchangedContents_areNotReloaded() throws IOException {
    open(pemFiles());
    secret.publish();
    assertThat(credentials.current().version()).isZero();
  }

  @Test
  void certificateReplacedBeforeItsKey_isUsedOnceBothMatch() throws IOException {
    open(pemFiles());
    secret.copy("certificate", renewed.certificate()).publish();
    assertKeptWithOneWarning(0, "does not match");
    assertExpiresInDays(2);

    secret.copy("key", renewed.key()).publish();
    assertExpiresInDays(30);
    assertThat(credentials.isReloadFailing()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void keyStore_isReloadedAndNewClientsSurviveItsCorruption(boolean plugin) throws IOException {
    secret.copy("store", first.key(), first.certificate());
    open(
        (plugin ? "ssl.engine.factory.class=" + EnginePlugin.class.getName() : "")
            + "\nsecurity.protocol=SSL\nssl.keystore.type=PEM\nssl.keystore.location="
            + secret.path("store"));
    secret.copy("store", renewed.key(), renewed.certificate()).publish();
    assertExpiresInDays(30);

    secret.put("store", "s3cret").publish();
    assertKeptWithOneWarning(1, "cannot load the key store");
    KafkaClients.admin(credentials.settings()).close();
    KafkaClients.consumer(credentials.settings()).close();
  }

  @ParameterizedTest
  @CsvSource({
    "client.properties, security.protocol",
    "ca, CA is missing",
    "key, key or certificate"
  })
  void emptiedFile_keepsTheCredentials(String name, String warning) throws IOException {
    open(pemFiles());
    secret.put(name, "").publish();
    assertKeptWithOneWarning(0, warning);
  }

  @ParameterizedTest
  @ValueSource(strings = {"admin", "consumer", "selector"})
  void fileTurnsTlsOff_newClientStillStartsWithAHandshake(String client) throws Exception {
    try (var listener = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
      int port = listener.getLocalPort();
      secret.put(FILE, pemFiles()).publish();
      credentials = secret.credentials("127.0.0.1:" + port);
      secret.put(FILE, pemFiles() + "security.protocol=SASL_PLAINTEXT").publish();
      FutureTask<Integer> firstByte =
          new FutureTask<>(
              () -> {
                try (Socket socket = listener.accept()) {
                  return socket.getInputStream().read();
                }
              });
      new Thread(firstByte).start();

      switch (client) {
        case "admin" -> {
          try (Admin unused = KafkaClients.admin(credentials.settings())) {
            await().until(firstByte::isDone);
          }
        }
        case "consumer" -> {
          try (var consumer = KafkaClients.consumer(credentials.settings())) {
            consumer.assign(List.of(new TopicPartition("orders", 0)));
            await()
                .until(() -> consumer.poll(Duration.ofMillis(50)).isEmpty() && firstByte.isDone());
          }
        }
        default ->
            BootstrapProbe.run(credentials.settings(), "127.0.0.1", port, Duration.ofMinutes(1));
      }

      assertThat(firstByte).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(TLS_HANDSHAKE);
    }
  }

  @Test
  void deletedFile_keepsTheCredentials() throws IOException {
    open(pemFiles());
    Files.delete(secret.path(FILE));
    assertKeptWithOneWarning(0, FILE + " is missing");
  }

  @ParameterizedTest
  @CsvSource({
    "sasl.jaas.config=Module required password=half s3cret;, sasl.jaas.config",
    "sasl.mechanism=SCRAM-SHA-256, restart the server",
    "request.timeout.ms=s3cret, wrong type",
    "sasl.jaas.config=\\us3cret, Unicode escape"
  })
  void invalidLine_keepsTheCredentials(String line, String warning) throws IOException {
    open(pemFiles());
    secret.put(FILE, pemFiles() + line).publish();
    assertKeptWithOneWarning(0, warning);
  }

  @Test
  void changedTuning_needsARestartButThePasswordIsApplied() throws IOException {
    open(pemFiles());
    secret.put(FILE, pemFiles() + "sasl.password=next\nclient.rack=b").publish();
    assertThat(login()).contains("next");
    assertThat(credentials.settings()).doesNotContainKey("client.rack");
    assertThat(log.lines())
        .containsOnlyOnce("restart the server to apply the client settings [client.rack] of test");
  }

  private String login() {
    return (String) credentials.current().settings().get("sasl.jaas.config");
  }

  private void openWithProvider(Class<?> provider, String reference) throws IOException {
    open(
        LOGIN
            + "config.providers=p\nconfig.providers.p.class=%s\nsasl.password=${p:%s}"
                .formatted(provider.getName(), reference));
  }

  @Test
  void fileOfAProvider_isReloadedUnlessItLacksTheKey() throws IOException {
    secret.put("values", "password=old");
    openWithProvider(FileConfigProvider.class, secret.path("values") + ":password");
    secret.put("values", "password=new").publish();
    assertThat(login()).contains("\"new\"");

    secret.put("values", "pasword=s3cret").publish();
    assertKeptWithOneWarning(1, "no config provider has a value for sasl.password");
  }

  @Test
  void directoryOfAProvider_isReloadedWithoutAConnection() throws IOException {
    secret.put("password", "old");
    openWithProvider(DirectoryConfigProvider.class, secret.path("") + ":password");
    AtomicBoolean notified = new AtomicBoolean();
    credentials.onChange(() -> notified.set(true));
    secret.put("password", "new").publish();
    await().untilTrue(notified);
    assertThat(login()).contains("\"new\"");
  }

  @Test
  void tokenEndpointFailsOnce_newSecretIsRetriedAndTheOldLoginIsClosed() throws IOException {
    String file =
        "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=OAUTHBEARER\nsasl.login.callback.handler.class="
            + TokenPlugin.class.getName()
            + "\nsasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub=";
    open(file + "ann;");
    TokenPlugin.failNext.set(true);
    secret.put(FILE, file + "bob;").publish();
    await().until(() -> credentials.version() == 1);
    KafkaClients.admin(credentials.settings()).close();

    assertThat(TokenPlugin.failNext).isFalse();
    assertThat(TokenPlugin.loggedIn).containsExactly("bob");
  }

  /** Stands in for an operator's TLS plugin. */
  public static final class EnginePlugin extends DefaultSslEngineFactory {}

  /** Stands in for a plugin that requests tokens. */
  public static final class TokenPlugin extends OAuthBearerUnsecuredLoginCallbackHandler {
    static final AtomicBoolean failNext = new AtomicBoolean();
    static final Set<Object> loggedIn = ConcurrentHashMap.newKeySet();
    private Object user;

    @Override
    public void configure(
        Map<String, ?> settings, String mechanism, List<AppConfigurationEntry> jaas) {
      super.configure(settings, mechanism, jaas);
      user = jaas.get(0).getOptions().get("unsecuredLoginStringClaim_sub");
    }

    @Override
    public void handle(Callback[] callbacks) throws IOException, UnsupportedCallbackException {
      if (failNext.getAndSet(false)) {
        throw new IOException("unavailable");
      }
      super.handle(callbacks);
      loggedIn.add(user);
    }

    @Override
    public void close() {
      loggedIn.remove(user);
    }
  }
}
