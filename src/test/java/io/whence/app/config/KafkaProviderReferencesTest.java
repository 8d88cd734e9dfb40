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
  void onlyDeclaredProviders_areLeftToKafka(String given, String expected, @TempDir Path directory)
      throws IOException {
    Path file = Files.writeString(directory.resolve("client"), "config.providers=env, file");

    assertThat(read(given, "client.config.providers", "env, file")).isEqualTo(expected);
    assertThat(read(given, "client.\"config.providers\"", "env,file")).isEqualTo(expected);
    assertThat(read(given, "client-properties", file.toString())).isEqualTo(expected);
  }

  private static String read(String given, String key, String value) {
    String name = "whence.kafka.p.client.ssl.key.password";
    Map<String, String> settings =
        Map.of(name, given, "whence.kafka.p." + key, value, "user", "alice");
    return new SmallRyeConfigBuilder()
        .addDefaultInterceptors()
        .withInterceptors(new KafkaProviderReferences())
        .withSources(new PropertiesConfigSource(settings, "test", 100))
        .build()
        .getValue(name, String.class);
  }
}
