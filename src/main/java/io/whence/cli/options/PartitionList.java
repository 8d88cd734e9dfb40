package io.whence.cli.options;

import io.whence.cli.output.BadInputException;
import io.whence.cli.output.DisplayText;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses partition lists such as {@code 0-3,7}, {@code [0, 1]} or {@code all}. Ranges include both
 * ends, and the partitions are returned in the order in which they are listed.
 */
public final class PartitionList {
  private static final Pattern PARTITION_OR_RANGE =
      Pattern.compile("\\s*(\\d{1,9})\\s*(?:-\\s*(\\d{1,9})\\s*)?");
  private static final int MAX_PARTITIONS = 100_000;

  private PartitionList() {}

  /** Parses the value of {@code --partitions}. */
  public static List<Integer> parse(String text) {
    return parse("--partitions", text);
  }

  /**
   * Parses the value of the option {@code optionName}. An empty result means all partitions.
   *
   * @throws BadInputException if the text is malformed or names more than 100,000 partitions
   */
  static List<Integer> parse(String optionName, String text) {
    List<Integer> partitions = new ArrayList<>();
    String list =
        text.strip()
            .replaceFirst("(?s)^[\\[({](.*)[\\])}]$", "$1")
            .replaceAll("[\\s\\h]+", " ")
            .replaceAll(" ?\\p{Pd} ?", "-")
            .strip();
    if (!text.isBlank() && !list.matches("(?i)all|\\*")) {
      for (String item : list.split(" ?[,;] ?| ", -1)) {
        addPartitionOrRange(optionName, partitions, text, item);
      }
    }
    return List.copyOf(partitions);
  }

  private static void addPartitionOrRange(
      String optionName, List<Integer> partitions, String text, String item) {
    Matcher matcher = PARTITION_OR_RANGE.matcher(item);
    if (!matcher.matches()) {
      throw invalidListError(
          optionName,
          text,
          "'" + DisplayText.truncate(item, 40) + "' is neither a partition nor a range");
    }
    int first = Integer.parseInt(matcher.group(1));
    int last = matcher.group(2) == null ? first : Integer.parseInt(matcher.group(2));
    if (last < first) {
      throw invalidListError(
          optionName, text, "the range '" + item.strip() + "' ends before it starts");
    }
    if (last - first >= MAX_PARTITIONS - partitions.size()) {
      throw invalidListError(
          optionName, text, "the list has more than " + MAX_PARTITIONS + " partitions");
    }
    for (int partition = first; partition <= last; partition++) {
      partitions.add(partition);
    }
  }

  private static BadInputException invalidListError(
      String optionName, String text, String problem) {
    return new BadInputException(
        optionName,
        optionName
            + " '"
            + DisplayText.truncate(text, 80)
            + "': "
            + problem
            + "; expected a list such as 0-3,7");
  }
}
