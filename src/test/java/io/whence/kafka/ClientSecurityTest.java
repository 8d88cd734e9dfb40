package io.whence.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.kafka.client.ClientFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClientSecurityTest {
  @TempDir private Path directory;

  private final List<String> warnings = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(strings = {"secret", "a\"b;c", "back\\slash\\", "\\users", "p=w #ö订", "$1 '/*"})
  void librdkafkaPassword_reachesTheLoginModuleUnchanged(String password) throws IOException {
    Map<String, Object> settings =
        normalize(
            "sasl.password=" + password,
            "security.protocol=sasl_ssl",
            "sasl.mechanisms=SCRAM-SHA-512",
            "sasl.username=alice");

    assertThat(login(settings).getLoginModuleName()).endsWith("ScramLoginModule");
    assertThat(login(settings).getOptions())
        .isEqualTo(Map.of("username", "alice", "password", password));
    assertThat(settings).containsEntry("sasl.mechanism", "SCRAM-SHA-512");
    assertThat(ClientProperties.unknownKeys(settings.keySet())).isEmpty();
    assertThat(warnings).isEmpty();
  }

  @Test
  void librdkafkaKeytabSettings_areConvertedToKerberosJaasConfig() throws IOException {
    Map<String, Object> settings =
        normalize(
            "security.protocol=SASL_PLAINTEXT",
            "sasl.kerberos.keytab=/etc/a b.keytab",
            "sasl.kerberos.principal=alice@EXAMPLE.ORG");

    assertThat(new HashMap<String, Object>(login(settings).getOptions()))
        .containsEntry("keyTab", "/etc/a b.keytab")
        .containsEntry("principal", "alice@EXAMPLE.ORG");
    assertThat(settings).containsEntry("sasl.kerberos.service.name", "kafka");
  }

  @Test
  void everyLibrdkafkaSetting_isAcceptedOrNamedInAMessage() throws IOException {
    List<String> lines = Files.readAllLines(Path.of("src/test/resources/librdkafka-settings.txt"));
    for (String line : lines.stream().filter(text -> !text.startsWith("#")).toList()) {
      List<String> words = List.of(line.split(" "));
      String key = words.get(0);
      for (String value : words.subList(1, words.size())) {
        warnings.clear();
        Map<String, Object> settings =
            normalize(
                "bootstrap.servers=127.0.0.1:1",
                "security.protocol=sasl_ssl",
                "sasl.mechanisms=PLAIN",
                "sasl.username=a",
                "sasl.password=b",
                key + "=" + value);
        ClientProperties.removeUnused(settings.keySet());
        if (key.startsWith("sasl.mechanism")) {
          assertThat(ClientSecurity.loginAdvice(settings)).isPresent();
          continue;
        }
        assertThat(ClientProperties.unknownKeys(settings.keySet())).as(line).isEmpty();
        if (settings.containsKey(key) && !ClientProperties.isKnown(key)) {
          assertThat(warnings).singleElement().asString().startsWith("ignoring " + key + "; ");
        }
        try {
          ClientFactory.parse(settings);
        } catch (IllegalArgumentException e) {
          assertThat(e).hasMessageContainingAll(key, "assertion.claim", "must be no more than");
        }
      }
    }
  }

  @Test
  void librdkafkaOidcLogin_getsTheJavaSettingsAsAdvice() throws IOException {
    Map<String, Object> settings =
        normalize(
            "security.protocol=sasl_ssl",
            "sasl.mechanisms=OAUTHBEARER",
            "sasl.oauthbearer.method=OIDC",
            "sasl.oauthbearer.client.id=app",
            "sasl.oauthbearer.client.secret=a\\b",
            "sasl.oauthbearer.extensions=logicalCluster=lkc-1,pool=p");

    assertThat(String.join("; ", warnings))
        .contains("client.credentials.client.secret", "extension_NAME")
        .doesNotContain("a\\b");
    assertThat(ClientSecurity.loginAdvice(settings).orElseThrow())
        .contains("OAuthBearerLoginCallbackHandler");
  }

  @Test
  void keyPassword_hasEscapesOnlyForAJavaKey() throws IOException {
    assertThat(normalize("ssl.key.location=k", "ssl.key.password=a\\b"))
        .containsEntry("ssl.key.password", "a\\b");
    assertThat(
            normalize("ssl.key.location=k", "ssl.keystore.location=s", "ssl.key.password=a\\\\b"))
        .containsEntry("ssl.key.password", "a\\b");
    assertThat(normalize("ssl.key.password=a\\\\b")).containsEntry("ssl.key.password", "a\\b");
  }

  @Test
  void connectionTimeoutsOfZero_getTheirDefaults() throws IOException {
    assertThat(normalize("connections.max.idle.ms=0", "metadata.recovery.rebootstrap.trigger.ms=0"))
        .isEmpty();
  }

  @Test
  void javaAndLibrdkafkaKeysBothSet_keepsJavaKeysAndReportsLibrdkafkaKeysAsUnknown()
      throws IOException {
    Map<String, Object> settings =
        normalize(
            "security.protocol=SASL_SSL",
            "sasl.mechanism=PLAIN",
            "sasl.mechanisms=GSSAPI",
            "sasl.jaas.config=Module required;",
            "sasl.username=alice",
            "sasl.password=secret",
            "ssl.truststore.location=a.jks",
            "ssl.ca.location=a.pem");

    assertThat(settings)
        .containsEntry("sasl.mechanism", "PLAIN")
        .containsEntry("sasl.jaas.config", "Module required;");
    assertThat(ClientProperties.unknownKeys(settings.keySet()))
        .containsExactly("sasl.mechanisms", "sasl.password", "sasl.username", "ssl.ca.location");
  }

  @ParameterizedTest
  @CsvSource({
    "sasl.jaas.config=secret, PLAINTEXT, ignoring sasl.jaas.config",
    "sasl.password=secret, SSL, ignoring sasl.password",
    "ssl.truststore.password=secret, SASL_PLAINTEXT, ignoring ssl.truststore.password",
    "sasl.mechanism=plain, SASL_SSL, using PLAIN",
    "ssl.ca.location=missing.pem, SSL, missing.pem is not a readable PEM file",
    "enable.ssl.certificate.verification=false, SSL, ssl.ca.location=FILE"
  })
  void ineffectiveSetting_logsWarningWithoutSecretValue(
      String line, String protocol, String warning) throws IOException {
    normalize(line, "security.protocol=" + protocol);

    assertThat(warnings).singleElement().asString().contains(warning).doesNotContain("secret");
  }

  @ParameterizedTest
  @CsvSource({
    "client.id=a, add sasl.mechanism=PLAIN",
    "sasl.mechanism=PLAIN, PlainLoginModule required username=",
    "sasl.mechanisms=SCRAM-SHA-256, ScramLoginModule required username=",
    "sasl.mechanism=OAUTHBEARER, OAuthBearerLoginCallbackHandler"
  })
  void incompleteSaslSettings_loginHintNamesTheMissingSetting(String line, String advice)
      throws IOException {
    assertThat(ClientSecurity.loginAdvice(normalize(line, "security.protocol=SASL_SSL")))
        .get()
        .asString()
        .contains(advice);
  }

  private Map<String, Object> normalize(String... lines) throws IOException {
    Path file = Files.write(directory.resolve("client.properties"), List.of(lines));
    Map<String, Object> settings = new HashMap<>(ClientProperties.read(file));
    ClientSecurity.normalize(settings, warnings::add);
    return settings;
  }

  private static AppConfigurationEntry login(Map<String, Object> settings) {
    Password jaas = new Password((String) settings.get("sasl.jaas.config"));
    return JaasContext.loadClientContext(Map.of("sasl.jaas.config", jaas))
        .configurationEntries()
        .get(0);
  }
}
