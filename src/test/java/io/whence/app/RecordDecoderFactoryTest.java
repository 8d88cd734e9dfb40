package io.whence.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.app.config.RegistryConfig;
import io.whence.decode.FakeRegistry;
import io.whence.decode.RecordDecoder;
import io.whence.decode.RegistryFixtures;
import io.whence.kafka.ReloadingSettings;
import io.whence.testkit.MountedSecret;
import io.whence.testkit.RecoveredFailureLog;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecordDecoderFactoryTest {
  private static final String URL = "http://127.0.0.1:1";
  private static final ReloadingSettings.Source UNSUPPORTED =
      new ReloadingSettings.Source(
          Optional.empty(),
          Map.of("schema.registry.url", URL, "basic.auth.credentials.source", "SASL_INHERIT"));

  private record Settings(Optional<String> url, Optional<Path> clientProperties)
      implements RegistryConfig {}

  @Test
  void unsupportedSchemaRegistrySettingsInClientProperties_disableDecodingWithoutError()
      throws Exception {
    Settings none = new Settings(Optional.empty(), Optional.empty());
    assertThat(RecordDecoderFactory.decoder("whence.kafka.k", none, UNSUPPORTED)).isEmpty();
    assertThat(
            RecordDecoderFactory.decoder(
                "whence.kafka.k",
                none,
                ReloadingSettings.Source.of(Optional.empty(), Map.of("schema.registry.url", URL))))
        .isPresent();
  }

  @Test
  void unsupportedSettingsWithExplicitSchemaRegistryUrl_failStartup() {
    Settings explicit = new Settings(Optional.of(URL), Optional.empty());
    assertThatThrownBy(() -> RecordDecoderFactory.decoder("whence.kafka.k", explicit, UNSUPPORTED))
        .hasMessageStartingWith("whence.kafka.k.schema-registry: basic.auth.credentials.source");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void rotatedToken_isSentWithTheNextRequestAndSurvivesAnEmptyFile(
      boolean ownFile, @TempDir Path directory) throws Exception {
    MountedSecret secret = new MountedSecret(directory);
    Optional<Path> file = Optional.of(secret.path("file"));
    secret.put("file", "bearer.auth.token=old").publish();
    try (FakeRegistry registry = new FakeRegistry();
        var log = new RecoveredFailureLog(ReloadingSettings.class.getName())) {
      RecordDecoder decoder =
          RecordDecoderFactory.decoder(
                  "whence.kafka.k",
                  new Settings(Optional.of(registry.url()), file.filter(path -> ownFile)),
                  ReloadingSettings.Source.of(file.filter(path -> !ownFile), Map.of()))
              .orElseThrow();
      registry.authorization = "Bearer new";
      assertThatThrownBy(() -> assertFetchesSchema(decoder)).hasMessageContaining("HTTP 401");

      secret.put("file", "bearer.auth.token=new").publish();
      assertFetchesSchema(decoder);

      secret.put("file", "").publish();
      assertFetchesSchema(decoder);
      assertFetchesSchema(decoder);
      assertThat(log.lines()).filteredOn(line -> line.startsWith("keeping")).hasSize(1);
    }
  }

  private static void assertFetchesSchema(RecordDecoder decoder) {
    RecordDecoder withEmptyCache = decoder.withBackoff();
    assertThat(RegistryFixtures.named("avro").decode(withEmptyCache).orElseThrow().json())
        .isNotEmpty();
  }
}
