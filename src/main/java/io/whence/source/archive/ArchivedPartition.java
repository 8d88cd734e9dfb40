package io.whence.source.archive;

import io.whence.log.LogSnapshot;
import io.whence.log.archive.ArchiveLoadOptions;
import io.whence.log.archive.ArchivedLog;
import io.whence.log.file.CorruptFileException;
import io.whence.log.file.PartitionMetadataFile;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The result of loading one partition from a broker's log directory: a log or a failure. Immutable.
 *
 * @param topicId null if the directory has no topic ID
 * @param log null if loading failed
 * @param failure the error for every lookup in the partition; null if loading succeeded
 * @param warnings messages for the operator
 */
record ArchivedPartition(
    TopicPartition partition,
    @Nullable TopicId topicId,
    @Nullable LogSnapshot log,
    @Nullable WhenceException failure,
    List<String> warnings) {

  /**
   * Loads a partition. An error is stored in the result's {@code failure} instead of being thrown.
   */
  static ArchivedPartition load(
      TopicPartition partition, Path directory, ArchiveLoadOptions options) {
    List<String> warnings = new ArrayList<>();
    TopicId topicId = readTopicId(directory, warnings);
    try {
      ArchivedLog.Loaded loaded = ArchivedLog.load(directory, options);
      warnings.addAll(loaded.warnings());
      return new ArchivedPartition(partition, topicId, loaded.log(), null, List.copyOf(warnings));
    } catch (WhenceException e) {
      return failed(partition, topicId, e, warnings);
    } catch (IOException e) {
      return failed(partition, topicId, storageError(directory, e), warnings);
    } catch (RuntimeException e) {
      // An unexpected error from a corrupt file must not affect the other partitions.
      String message = "could not load the log in " + directory + ": " + e;
      WhenceException failure =
          WhenceException.causedBy(e, ErrorReason.INTERNAL, message, "path", directory);
      return failed(partition, topicId, failure, warnings);
    }
  }

  static ArchivedPartition failed(TopicPartition partition, WhenceException failure) {
    return failed(partition, null, failure, new ArrayList<>());
  }

  private static ArchivedPartition failed(
      TopicPartition partition,
      @Nullable TopicId topicId,
      WhenceException failure,
      List<String> warnings) {
    warnings.add(partition + ": not served: " + failure.getMessage());
    return new ArchivedPartition(partition, topicId, null, failure, List.copyOf(warnings));
  }

  private static WhenceException storageError(Path directory, IOException e) {
    return WhenceException.causedBy(
        e,
        ErrorReason.STORAGE_ERROR,
        "could not read the log in " + directory + ": " + e,
        "path",
        directory);
  }

  private static @Nullable TopicId readTopicId(Path directory, List<String> warnings) {
    try {
      Optional<TopicId> id =
          new PartitionMetadataFile(directory.resolve(PartitionMetadataFile.FILE_NAME)).read();
      return id.orElse(null);
    } catch (CorruptFileException | IOException e) {
      warnings.add(e.getMessage() + "; the topic is served without a topic ID");
      return null;
    }
  }

  /** Returns the log, or throws the failure. */
  LogSnapshot logOrThrow() {
    if (log != null) {
      return log;
    }
    if (failure != null) {
      throw failure;
    }
    throw new IllegalStateException(partition + " has neither a log nor a failure");
  }
}
