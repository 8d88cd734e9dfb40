package io.whence.bench.data;

import io.whence.model.TopicPartition;
import io.whence.source.embedded.EmbeddedSource;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Generates a data directory for the embedded source, which a broker can also open. This class
 * writes the .log files, and the source builds all indexes. Thread safety: thread-safe.
 */
public final class DataSet {
  /** Accepts any timestamp and retains records forever. */
  private static final Map<String, String> CONFIG =
      Map.of(
          "retention.ms", "-1", "message.timestamp.after.max.ms", String.valueOf(Long.MAX_VALUE));

  private DataSet() {}

  /** An action on an open source. */
  @FunctionalInterface
  public interface SourceAction<R> {
    R apply(EmbeddedSource source) throws Exception;
  }

  /** Writes these logs and leaves the directory cleanly shut down. */
  public static void write(Path data, List<LogPlan> plans) throws Exception {
    use(
        data,
        source -> {
          plans.forEach(plan -> source.createTopic(plan.topic(), plan.partitions(), CONFIG));
          return source.topics();
        });
    for (LogPlan plan : plans) {
      List<Path> directories =
          IntStream.range(0, plan.partitions())
              .mapToObj(i -> data.resolve(new TopicPartition(plan.topic(), i).toString()))
              .toList();
      for (Path directory : directories) {
        deleteSegments(directory);
      }
      new SegmentWriter(plan).write(directories);
    }
    use(data, source -> source.topics());
  }

  private static void deleteSegments(Path directory) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "0*")) {
      for (Path file : files) {
        Files.delete(file);
      }
    }
  }

  /** Opens a directory, runs an action, and shuts the source down cleanly. */
  public static <R> R use(Path data, SourceAction<R> action) throws Exception {
    try (OpenData open = OpenData.open(data)) {
      return action.apply(open.source());
    }
  }
}
