package io.whence.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.app.config.RegistryConfig;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecordDecoderFactoryTest {
  private static final String URL = "http://127.0.0.1:1";
  private static final Map<String, String> UNSUPPORTED =
      Map.of("schema.registry.url", URL, "basic.auth.credentials.source", "SASL_INHERIT");

  private record Settings(Optional<String> url, Optional<Path> clientProperties)
      implements RegistryConfig {}

  @Test
  void unsupportedSchemaRegistrySettingsInClientProperties_disableDecodingWithoutError()
      throws Exception {
    Settings none = new Settings(Optional.empty(), Optional.empty());
    assertThat(RecordDecoderFactory.decoder("whence.kafka.k", none, UNSUPPORTED)).isEmpty();
    assertThat(
            RecordDecoderFactory.decoder(
                "whence.kafka.k", none, Map.of("schema.registry.url", URL)))
        .isPresent();
  }

  @Test
  void unsupportedSettingsWithExplicitSchemaRegistryUrl_failStartup() {
    Settings explicit = new Settings(Optional.of(URL), Optional.empty());
    assertThatThrownBy(() -> RecordDecoderFactory.decoder("whence.kafka.k", explicit, UNSUPPORTED))
        .hasMessageStartingWith("whence.kafka.k.schema-registry: basic.auth.credentials.source");
  }
}
