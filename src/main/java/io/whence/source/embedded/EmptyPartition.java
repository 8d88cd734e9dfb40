package io.whence.source.embedded;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Recognizes partition directories that never held a record, such as those left by an interrupted
 * topic creation. This class never modifies the directories.
 */
final class EmptyPartition {
  private static final Pattern DIRECTORY = Pattern.compile("([a-zA-Z0-9._-]+)-([0-9]{1,9})");
  private static final String FIRST_LOG = "0".repeat(20) + ".log";
  private static final Set<String> OTHER_FILES =
      Set.of(
          "partition.metadata",
          "partition.metadata.tmp",
          "leader-epoch-checkpoint",
          "leader-epoch-checkpoint.tmp");

  private EmptyPartition() {}

  /** Parses the topic from a partition directory name; empty if the name does not match. */
  static Optional<String> topicOf(String name) {
    Matcher matcher = DIRECTORY.matcher(name);
    return matcher.matches() ? Optional.of(String.valueOf(matcher.group(1))) : Optional.empty();
  }

  /** Returns whether the directory is a partition that never held a record. */
  static boolean isEmptyPartition(Path directory) throws IOException {
    if (!Files.isDirectory(directory) || topicOf(nameOf(directory)).isEmpty()) {
      return false;
    }
    List<Path> files;
    try (Stream<Path> entries = Files.list(directory)) {
      files = entries.toList();
    }
    for (Path file : files) {
      boolean emptyLog = nameOf(file).equals(FIRST_LOG) && Files.size(file) == 0;
      if (!emptyLog && !OTHER_FILES.contains(nameOf(file))) {
        return false;
      }
    }
    return true;
  }

  private static String nameOf(Path path) {
    return String.valueOf(path.getFileName());
  }
}
