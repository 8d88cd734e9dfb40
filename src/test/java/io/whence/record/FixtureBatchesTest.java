package io.whence.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.FixtureArchive;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that Whence and Kafka's classes read the same records from a real broker's segments. */
class FixtureBatchesTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "codecs",
        "compacted",
        "log-append-time",
        "no-timestamp-mtime",
        "outliers",
        "transactions",
        "consumer-offsets"
      })
  void realBrokerSegments_decodeToSameRecordsAsKafka(String fixture) throws Exception {
    FixtureArchive.unpack(fixture, directory);
    List<Path> segments;
    try (Stream<Path> paths = Files.walk(directory)) {
      segments = paths.filter(path -> path.toString().endsWith(".log")).toList();
    }

    assertThat(segments).isNotEmpty();
    for (Path segment : segments) {
      ByteBuffer buffer = ByteBuffer.wrap(Files.readAllBytes(segment));
      assertThat(ReadRecord.byCursor(buffer))
          .as("%s", segment.getFileName())
          .isEqualTo(ReadRecord.byKafka(buffer));
      assertNoFaults(buffer);
    }
  }

  private static void assertNoFaults(ByteBuffer buffer) {
    RecordBatch batch = new RecordBatch();
    long lastOffset = -1;
    for (int position = 0; position < buffer.limit(); position += (int) batch.sizeInBytes()) {
      batch.wrap(buffer, position);
      assertThat(BatchValidator.fault(batch, buffer.limit() - position, lastOffset)).isEmpty();
      lastOffset = batch.lastOffset();
    }
  }
}
