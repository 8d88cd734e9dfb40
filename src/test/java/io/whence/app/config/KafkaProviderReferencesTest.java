package io.whence.app.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KafkaProviderReferencesTest {
  @ParameterizedTest
  @CsvSource({
    "${env:PW}, ${env:PW}",
    "\\${env:PW}, ${env:PW}",
    "${user} ${file:/a:b} ${env:PW}, alice ${file:/a:b} ${env:PW}",
    "${file:/${user}:b}, ${file:/alice:b}",
    "${other:default}, default"
  })
  void referenceToDeclaredKafkaConfigProvider_isNotExpanded(
      String configured, String expected, @TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("client"), "config.providers=env, file");

    assertThat(read(configured, "client.config.providers", "env, file")).isEqualTo(expected);
    assertThat(read(configured, "client.\"config.providers\"", "env,file")).isEqualTo(expected);
    assertThat(read(configured, "client-properties", file.toString())).isEqualTo(expected);
  }

  private static String read(String configured, String key, String value) {
    String name = "whence.kafka.p.client.ssl.key.password";
    Map<String, String> settings =
        Map.of(name, configured, "whence.kafka.p." + key, value, "user", "alice");
    return new SmallRyeConfigBuilder()
        .addDefaultInterceptors()
        .withInterceptors(new KafkaProviderReferences())
        .withSources(new PropertiesConfigSource(settings, "test", 100))
        .build()
        .getValue(name, String.class);
  }
}
