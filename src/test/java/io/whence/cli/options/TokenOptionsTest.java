package io.whence.cli.options;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.cli.output.BadInputException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class TokenOptionsTest {
  private static final Map<String, String> ENVIRONMENT = Map.of("WHENCE_TOKEN", "from-env\n");
  @TempDir private Path directory;

  @Test
  void rotatedTokenFile_suppliesTheLatestValidToken() throws IOException {
    Path file = directory.resolve("token");
    Supplier<String> token =
        CommandLine.populateCommand(new TokenOptions(), "--token-file=" + file)
            .reloadingTokenSupplier("old");
    assertThat(token.get()).isEqualTo("old");
    Files.writeString(file, "new");
    assertThat(token.get()).isEqualTo("new");
    Files.writeString(file, "");
    assertThat(token.get()).isEqualTo("new");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void tokenFile_overridesTheEnvironmentVariable(String charset) throws IOException {
    assertThat(new TokenOptions().token(ENVIRONMENT)).contains("from-env");
    assertThat(withFile("\uFEFFBearer from-file\r\n".getBytes(charset))).contains("from-file");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "secret\nsecret", "secreté"})
  void invalidToken_isRejectedWithoutPrintingTheToken(String text) {
    assertThatThrownBy(() -> withFile(text.getBytes(UTF_8)))
        .isInstanceOf(BadInputException.class)
        .hasMessageNotContaining("secret");
  }

  private Optional<String> withFile(byte[] bytes) throws IOException {
    Path file = Files.write(directory.resolve("token"), bytes);
    return CommandLine.populateCommand(new TokenOptions(), "--token-file=" + file)
        .token(ENVIRONMENT);
  }
}
