package io.whence.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.model.WhenceException;
import io.whence.testkit.BatchBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that a native codec library that cannot be extracted is not reported as a corrupt batch.
 */
class CodecLibraryTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @EnumSource(names = {"SNAPPY", "ZSTD"})
  void codecLibraryCannotBeLoaded_reportsUnsupportedInsteadOfCorruption(CompressionCodec codec)
      throws Exception {
    byte[] batch = BatchBuilder.batch(0).records(100, 200, 300).codec(codec).build();
    Path file = Files.write(directory.resolve("batch"), batch);
    assertThat(read(System.getProperty("java.io.tmpdir"), file))
        .isEqualTo("3 records, 3 records, written");

    Path missing = file.resolve("missing"); // Cannot be created: its parent is a file.
    String failure = read(missing.toString(), file);

    assertThat(failure)
        .as("every call fails, including calls after the first failed load")
        .matches("(?s)UNSUPPORTED .*, UNSUPPORTED .*, UNSUPPORTED .*")
        .contains(codec.name(), "java.io.tmpdir (" + missing, "noexec");
  }

  private String read(String tmpDir, Path file) throws IOException, InterruptedException {
    Path output = directory.resolve("output");
    Process child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx64m",
                "-Djava.io.tmpdir=" + tmpDir,
                "-cp",
                System.getProperty("java.class.path"),
                CodecProcess.class.getName(),
                file.toString(),
                output.toString())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile())
            .start();
    try {
      assertThat(child.waitFor(60, TimeUnit.SECONDS)).isTrue();
      assertThat(child.exitValue()).as(Files.readString(directory.resolve("log"))).isZero();
    } finally {
      child.destroyForcibly();
    }
    return Files.readString(output);
  }

  /**
   * The main class of a child JVM that reads a batch twice and then compresses data with the same
   * codec.
   */
  static final class CodecProcess {
    private CodecProcess() {}

    public static void main(String[] args) throws IOException {
      ByteBuffer batch = ByteBuffer.wrap(Files.readAllBytes(Path.of(args[0])));
      String results = String.join(", ", List.of(read(batch), read(batch), write(batch)));
      Files.writeString(Path.of(args[1]), results);
    }

    private static String write(ByteBuffer batch) {
      try {
        RecordBatchBuilder.compress(
            new byte[1_000], 1_000, new RecordBatch().wrap(batch, 0).codec());
        return "written";
      } catch (WhenceException e) {
        return e.reason() + " " + e.getMessage();
      }
    }

    private static String read(ByteBuffer batch) {
      RecordCursor cursor = new RecordCursor(1 << 20);
      try {
        cursor.reset(new RecordBatch().wrap(batch, 0));
        int count = 0;
        while (cursor.next()) {
          count++;
        }
        return count + " records";
      } catch (WhenceException e) {
        return e.reason() + " " + e.getMessage();
      } catch (InvalidBatchException e) {
        return "invalid: " + e.getMessage();
      }
    }
  }
}
