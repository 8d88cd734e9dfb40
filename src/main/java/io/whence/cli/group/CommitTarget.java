package io.whence.cli.group;

import io.whence.cli.output.BadInputException;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A command-line argument that specifies an offset to commit. The accepted forms are {@code
 * orders:3=42}, Kafka's {@code orders:3:42}, and {@code orders=42} for a topic with one partition.
 * Immutable.
 *
 * @param nextOffset the offset of the next record to read; not negative
 */
record CommitTarget(String topic, OptionalInt partition, long nextOffset) {
  private static final Pattern ARGUMENT_PATTERN =
      Pattern.compile("\\s*([^:=\\s]+)\\s*(?::\\s*(\\d{1,9})\\s*)?=\\s*(\\d{1,19})\\s*");

  /** Throws {@link BadInputException} for malformed text. */
  static CommitTarget parse(String text) {
    Matcher matcher = ARGUMENT_PATTERN.matcher(text.replaceFirst("(:\\d+):", "$1="));
    if (!matcher.matches()) {
      throw malformed(text, "expected TOPIC:PARTITION=OFFSET, such as orders:3=42");
    }
    OptionalInt partition =
        matcher.group(2) == null
            ? OptionalInt.empty()
            : OptionalInt.of(Integer.parseInt(matcher.group(2)));
    try {
      return new CommitTarget(matcher.group(1), partition, Long.parseLong(matcher.group(3)));
    } catch (NumberFormatException e) {
      throw malformed(text, "the offset is larger than " + Long.MAX_VALUE);
    }
  }

  private static BadInputException malformed(String text, String problem) {
    return new BadInputException("TOPIC:PARTITION=OFFSET", "'" + text + "': " + problem);
  }
}
