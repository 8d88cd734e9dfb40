package io.whence.cli.export;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.cli.output.BadInputException;
import io.whence.decode.ValueSchema;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SchemaFileTest {
  @TempDir private Path directory;

  @Test
  void imports_areFoundBesideAndAboveTheFile_andOnlyProtoFilesAreRead() throws IOException {
    Path order =
        write(
            "shop/v1/order.proto",
            "import 'shop/money.proto'; import 'line.proto'; import 'notes.txt';"
                + " message Order { optional Money m = 1; optional Line l = 2; }");
    write("shop/v1/line.proto", "message Line {}");
    write("shop/v1/notes.txt", "private");
    write("shop/money.proto", "import public 'unit.proto'; message Money { optional Unit u = 1; }");
    write("unit.proto", "message Unit {}");

    assertThat(SchemaFile.read(order, "").getImportsMap())
        .containsOnlyKeys("shop/money.proto", "line.proto", "unit.proto");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void fileSavedOnWindows_isRead(String encoding) throws IOException {
    Path file = directory.resolve("a.proto");
    Files.writeString(file, "\ufeff// ü\r\nmessage A {}\r\n", Charset.forName(encoding));

    assertThat(SchemaFile.read(file, "A").getText()).isEqualTo("// ü\nmessage A {}\n");
  }

  @Test
  void unusableFile_isRejectedWithItsNameAndARemedy() throws IOException {
    assertRejected(directory.resolve("missing.avsc"), "no such file");
    assertRejected(directory, "no such file");
    assertRejected(write("data.avro", "Obj\1\4"), "is binary");
    assertRejected(write("big.avsc", " ".repeat(ValueSchema.MAX_BYTES + 1)), "exceeds 512 KiB");
    assertRejected(
        write("two.proto", "message A {} message B {}"), "A, B; select one with --message");
  }

  private static void assertRejected(Path file, String message) {
    assertThatThrownBy(() -> SchemaFile.read(file, ""))
        .isInstanceOf(BadInputException.class)
        .hasMessageContainingAll(file.toString(), message);
  }

  private Path write(String name, String text) throws IOException {
    Files.createDirectories(directory.resolve(name).getParent());
    return Files.writeString(directory.resolve(name), text);
  }
}
