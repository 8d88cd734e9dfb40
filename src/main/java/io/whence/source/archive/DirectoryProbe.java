package io.whence.source.archive;

import io.whence.log.file.LeaderEpochCheckpoint;
import io.whence.log.file.PartitionMetadataFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Identifies Kafka log directories and partition directories by the files they contain. */
final class DirectoryProbe {
  private static final int SEARCH_DEPTH = 3;
  private static final Pattern SEGMENT_FILE = Pattern.compile("[0-9]{20,}[.-].+");

  private DirectoryProbe() {}

  /**
   * Returns whether a directory may hold a partition. The result is false only if the directory can
   * be listed and contains no partition files.
   */
  static boolean mayBePartition(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      return files.anyMatch(file -> isPartitionFile(String.valueOf(file.getFileName())));
    } catch (IOException | UncheckedIOException e) {
      return true; // Loading the partition reports the error.
    }
  }

  private static boolean isPartitionFile(String name) {
    return name.equals(PartitionMetadataFile.FILE_NAME)
        || name.equals(LeaderEpochCheckpoint.FILE_NAME)
        || SEGMENT_FILE.matcher(name).matches();
  }

  /** Returns the first nested directory that contains one of the given files. */
  static Optional<Path> findNested(Path root, List<String> fileNames) {
    return findNested(root, fileNames, SEARCH_DEPTH);
  }

  private static Optional<Path> findNested(Path directory, List<String> fileNames, int depth) {
    if (fileNames.stream().map(directory::resolve).anyMatch(Files::exists)) {
      return Optional.of(directory);
    }
    if (depth == 0) {
      return Optional.empty();
    }
    try (Stream<Path> entries = Files.list(directory)) {
      return entries
          .filter(Files::isDirectory)
          .sorted()
          .flatMap(child -> findNested(child, fileNames, depth - 1).stream())
          .findFirst();
    } catch (IOException | UncheckedIOException e) {
      return Optional.empty(); // Skip unreadable directories, such as lost+found.
    }
  }
}
