package io.whence.log.file;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Names of the files of a segment: the base offset in at least 20 digits, and a suffix. */
public final class SegmentNames {
  public static final String LOG = ".log";
  public static final String OFFSET_INDEX = ".index";
  public static final String TIME_INDEX = ".timeindex";
  static final String TRANSACTION_INDEX = ".txnindex";
  public static final String PRODUCER_SNAPSHOT = ".snapshot";

  /** The suffix of Whence's timestamp index for READ_COMMITTED lookups. */
  public static final String COMMITTED = ".committed";

  /** The suffixes of all files that Kafka renames together when it replaces a segment. */
  public static final List<String> SEGMENT_SUFFIXES =
      List.of(LOG, OFFSET_INDEX, TIME_INDEX, TRANSACTION_INDEX, PRODUCER_SNAPSHOT);

  public static final String DELETED = ".deleted";
  public static final String CLEANED = ".cleaned";
  public static final String SWAP = ".swap";

  private static final int DIGITS = 20;
  private static final Pattern BASE_OFFSET = Pattern.compile("([0-9]{20,})(\\.[a-z.]+)");

  private SegmentNames() {}

  /** Returns the path of a segment file, with ASCII digits regardless of locale. */
  public static Path path(Path directory, long baseOffset, String suffix) {
    String digits = Long.toString(baseOffset);
    return directory.resolve("0".repeat(DIGITS - digits.length()) + digits + suffix);
  }

  /** Parses the base offset from a file name with this suffix; empty if it does not match. */
  public static OptionalLong baseOffset(String name, String suffix) {
    if (!name.endsWith(suffix)) {
      return OptionalLong.empty(); // The common case, and cheaper than the regex.
    }
    Matcher matcher = BASE_OFFSET.matcher(name);
    if (!matcher.matches() || !suffix.equals(matcher.group(2))) {
      return OptionalLong.empty();
    }
    try {
      return OptionalLong.of(Long.parseLong(matcher.group(1)));
    } catch (NumberFormatException e) {
      return OptionalLong.empty(); // The number overflows a long.
    }
  }

  /**
   * Returns an unused path for a .log file that is about to be deleted. The usual name may still be
   * taken by a compacted segment that awaits deletion.
   */
  public static Path unusedDeletedPath(Path directory, long baseOffset) {
    Path path = path(directory, baseOffset, LOG + DELETED);
    for (int i = 2; Files.exists(path); i++) {
      path = path(directory, baseOffset, LOG + "." + i + DELETED);
    }
    return path;
  }
}
