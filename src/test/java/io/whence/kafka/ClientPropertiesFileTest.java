package io.whence.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientPropertiesFileTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({
    "UTF-8,true",
    "UTF-8,false",
    "UTF-16LE,true",
    "UTF-16LE,false",
    "UTF-16BE,true",
    "ISO-8859-1,false"
  })
  void propertiesFileInAnySupportedEncoding_yieldsSameSettings(
      String charset, boolean withByteOrderMark) throws IOException {
    String byteOrderMark = withByteOrderMark ? "\uFEFF" : "";
    assertThat(
            read(
                byteOrderMark
                    + "security.protocol=SSL\r\n# für Produktion\r\n"
                    + byteOrderMark
                    + "client.id=Jörg",
                charset))
        .isEqualTo(Map.of("security.protocol", "SSL", "client.id", "Jörg"));
  }

  @Test
  void malformedOrOversizedFile_errorNamesFileAndCause() {
    assertThatThrownBy(() -> read("a=C:\\users", "UTF-8"))
        .hasMessageContainingAll("client.properties", "backslash");
    assertThatThrownBy(() -> read("#".repeat(2 << 20), "UTF-8"))
        .hasMessageContainingAll("client.properties", "1 MiB");
  }

  @Test
  void unknownKeys_malformedKey_isMaskedBecauseItMayContainASecret() {
    assertThat(
            ClientProperties.unknownKeys(
                Set.of(
                    "security.protocol",
                    "security.protocoll",
                    "acks",
                    "client.rack",
                    "config.providers.env.class",
                    "hunter2\";")))
        .containsExactly("(malformed key)", "security.protocoll");
  }

  private Map<String, String> read(String text, String charset) throws IOException {
    return ClientProperties.read(
        Files.write(directory.resolve("client.properties"), text.getBytes(charset)));
  }
}
