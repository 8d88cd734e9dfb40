package io.whence.source.kafka.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.whence.kafka.KafkaFault;
import io.whence.kafka.protocol.fetch.FetchedBounds;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.record.CompressionCodec;
import io.whence.record.SourceRecord;
import io.whence.testkit.BatchBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A batch that does not fit in the heap fails only its own partition. */
class SmallHeapTest {
  @TempDir private Path directory;

  @Test
  void batchTooLargeForTheHeap_failsPermanentlyAndNotifiesWatchers() throws Exception {
    byte[] batch =
        BatchBuilder.batch(0)
            .record(new SourceRecord(5, null, new byte[12 << 20], List.of()))
            .codec(CompressionCodec.ZSTD)
            .build();
    Path file = Files.write(directory.resolve("batch"), batch);
    Path output = directory.resolve("output");
    Process child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx64m",
                "-cp",
                System.getProperty("java.class.path"),
                ReplicaProcess.class.getName(),
                file.toString(),
                directory.resolve("log").toString(),
                output.toString())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("errors").toFile())
            .start();
    try {
      assertThat(child.waitFor(120, TimeUnit.SECONDS)).isTrue();
      assertThat(child.exitValue()).as(Files.readString(directory.resolve("errors"))).isZero();
    } finally {
      child.destroyForcibly();
    }

    assertThat(Files.readAllLines(output))
        .containsExactly("UNSUPPORTED", "UNSUPPORTED", "UNSUPPORTED", "1  notifications");
  }

  /** Replicates the batch in a separate JVM. */
  static final class ReplicaProcess {
    private ReplicaProcess() {}

    public static void main(String[] args) throws IOException {
      ByteBuffer batch = ByteBuffer.wrap(Files.readAllBytes(Path.of(args[0])));
      ReplicaFetchers noFetchers = new ReplicaFetchers(List.of());
      StartOffsets rule =
          new StartOffsets(
              new FakeLeaders(),
              new StartPoint.Earliest(),
              InstantSource.system(),
              TestPartitions.LIMIT);
      FollowedPartition partition =
          new TestPartitions(Path.of(args[1]), rule, noFetchers).make(new TopicPartition("t", 0));
      AtomicInteger notifications = new AtomicInteger();
      partition.log().watch(40, notifications::incrementAndGet);
      FetchedBounds bounds = new FetchedBounds(0, 1, 1, 0, System.nanoTime());
      String thrown = reasonOf(() -> partition.fetched(batch, bounds));
      partition.notifyOfPermanentFault();
      Files.write(
          Path.of(args[2]),
          List.of(
              thrown,
              partition.fault().map(KafkaFault::reason).orElseThrow().name(),
              reasonOf(partition::snapshot),
              notifications + "  notifications"));
    }

    private static String reasonOf(Runnable failing) {
      return catchThrowableOfType(WhenceException.class, failing::run).reason().name();
    }
  }
}
