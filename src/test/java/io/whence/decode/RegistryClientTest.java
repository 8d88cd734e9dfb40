package io.whence.decode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.testkit.CertificateAuthority;
import io.whence.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLParameters;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests Schema Registry authentication and error handling against {@link FakeRegistry}. */
class RegistryClientTest {
  private static final String BASIC = "Basic YW5uOnMzY3JldEAx"; // ann:s3cret@1

  private final FakeRegistry registry = new FakeRegistry();

  RegistryClientTest() throws IOException {}

  @AfterEach
  void stop() {
    registry.close();
  }

  @ParameterizedTest
  @CsvSource({
    "basic.auth.user.info, ann:s3cret@1, " + BASIC,
    "schema.registry.basic.auth.user.info, ann:s3cret@1, " + BASIC,
    "bearer.auth.token, s3cret, Bearer s3cret"
  })
  void configuredCredentials_areSentButOmittedFromErrors(String key, String value, String header) {
    registry.authorization = header;
    assertDecodes(decoder(registry.url(), Map.of(key, value)));

    registry.authorization = "other";
    assertUnavailable(decoder(registry.url(), Map.of(key, value)), "HTTP 401");
  }

  @Test
  void credentialsInTheUrl_areSentButOmittedFromErrors() {
    String url = registry.url().replace("//", "//ann:s3cret%401@");
    registry.authorization = BASIC;
    assertDecodes(decoder(url, Map.of()));

    registry.authorization = "other";
    assertUnavailable(decoder(url, Map.of()), registry.url());
  }

  @Test
  void credentialsFromAConfigProvider_areSentToTheRegistry(@TempDir Path directory)
      throws IOException {
    Path secrets = Files.writeString(directory.resolve("secrets"), "login=ann:s3cret@1");
    registry.authorization = BASIC;
    assertDecodes(
        decoder(
            registry.url(),
            Map.of(
                "config.providers", "file",
                "config.providers.file.class",
                    "org.apache.kafka.common.config.provider.FileConfigProvider",
                "basic.auth.user.info", "${file:" + secrets + ":login}")));
  }

  @ParameterizedTest
  @CsvSource({
    "503, retry later",
    "302, base URL",
    "404, base URL",
    "200, base URL",
    "403, permissions"
  })
  void unexpectedHttpResponse_throwsRegistryUnavailableAndIsNotCached(int status, String remedy) {
    RecordDecoder decoder = decoder(registry.url(), Map.of("bearer.auth.token", "s3cret"));
    registry.failure = status;
    assertUnavailable(decoder, remedy);
    assertThat(registry.requests).hasValue(1);

    registry.failure = 0;
    assertDecodes(decoder);
  }

  @Test
  void unreachableRegistryUrl_failsOverToTheNextUrl() {
    String closed = "http://127.0.0.1:" + FreePorts.next();
    assertUnavailable(decoder(closed, Map.of()), closed);
    assertDecodes(decoder(closed + ", " + registry.url() + "/", Map.of()));
  }

  @ParameterizedTest
  @CsvSource({
    "schema.registry.url, ann:s3cret@127.0.0.1:8081, URL is invalid",
    "schema.registry.url, http://ann:s3cret x@127.0.0.1, URL is invalid",
    "schema.registry.url, http://ann:1/s3cret@127.0.0.1, URL is invalid",
    "schema.registry.url, file:///s3cret, URL is invalid",
    "basic.auth.user.info, s3cret, USER:PASSWORD",
    "bearer.auth.token, s3creté, printable ASCII",
    "bearer.auth.credentials.source, OAUTHBEARER, STATIC_TOKEN",
    "schema.registry.ssl.truststore.location, missing.jks, missing.jks"
  })
  void invalidRegistrySetting_isRejectedWithoutRevealingSecrets(
      String key, String value, String message) {
    Map<String, String> settings = new HashMap<>(Map.of("schema.registry.url", registry.url()));
    settings.put(key, value);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> RegistrySettings.of(Optional.empty(), settings))
        .withMessageContaining(message)
        .withMessageNotContaining("s3cret");
  }

  @Test
  void mutualTls_requiresBothTrustStoreAndClientCertificate(@TempDir Path directory)
      throws IOException {
    CertificateAuthority authority = CertificateAuthority.create(directory, "registry");
    CertificateAuthority.Issued issued = authority.issue("both-sides");
    Map<String, String> ssl =
        Map.of(
            "ssl.truststore.type", "PEM",
            "ssl.truststore.location", authority.file().toString(),
            "ssl.keystore.type", "PEM",
            "ssl.keystore.key", Files.readString(issued.key()),
            "ssl.keystore.certificate.chain", Files.readString(issued.certificate()));
    Map<String, String> client = new HashMap<>();
    ssl.forEach((key, value) -> client.put("schema.registry." + key, value));
    try (FakeRegistry secured = new FakeRegistry(requiringCertificates(ssl))) {
      assertDecodes(decoder(secured.url(), client));
      assertUnavailable(decoder(secured.url(), ssl), "schema.registry.ssl");
      client.keySet().removeIf(key -> key.contains("keystore"));
      assertUnavailable(decoder(secured.url(), client), secured.url());
    }
  }

  private static HttpsServer requiringCertificates(Map<String, String> ssl) throws IOException {
    HttpsServer server = HttpsServer.create();
    try (DefaultSslEngineFactory factory = new DefaultSslEngineFactory()) {
      factory.configure(new ConfigDef().withClientSslSupport().parse(ssl));
      server.setHttpsConfigurator(
          new HttpsConfigurator(factory.sslContext()) {
            @Override
            public void configure(HttpsParameters parameters) {
              SSLParameters mutual = getSSLContext().getDefaultSSLParameters();
              mutual.setNeedClientAuth(true);
              parameters.setSSLParameters(mutual);
            }
          });
    }
    return server;
  }

  private static RecordDecoder decoder(String url, Map<String, String> settings) {
    return new RecordDecoder(RegistrySettings.of(Optional.of(url), settings).orElseThrow());
  }

  private static void assertDecodes(RecordDecoder decoder) {
    assertThat(RegistryFixtures.named("avro").decode(decoder).orElseThrow().json()).isNotEmpty();
  }

  private static void assertUnavailable(RecordDecoder decoder, String message) {
    assertThatThrownBy(() -> RegistryFixtures.named("avro").decode(decoder))
        .isInstanceOfSatisfying(
            WhenceException.class,
            e -> assertThat(e.reason()).isEqualTo(ErrorReason.REGISTRY_UNAVAILABLE))
        .hasNoCause()
        .hasMessageContaining(message)
        .message()
        .doesNotContain("s3cret", BASIC);
  }
}
