package io.whence.cli.group;

import io.whence.cli.options.NamePattern;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.Cells;
import io.whence.v1.GroupKind;
import io.whence.v1.GroupState;
import io.whence.v1.GroupSummary;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Filters a group listing, as {@code kafka-consumer-groups --list} does. Populated by picocli. */
final class GroupFilter {
  @Option(
      names = "--state",
      arity = "0..1",
      paramLabel = "STATES",
      description =
          "Show states and member counts. Given a list such as stable,empty, show only groups in those states.")
  private @Nullable String states;

  @Option(
      names = "--type",
      arity = "0..1",
      paramLabel = "TYPES",
      description = "List only these kinds: simple, classic, consumer, streams or share.")
  private @Nullable String types;

  @Option(
      names = "--match",
      paramLabel = "PATTERN",
      description = "List only group IDs that match a glob or a regular expression.")
  private @Nullable String pattern;

  boolean needsMembers() {
    return states != null || types != null;
  }

  Predicate<GroupSummary> predicate() {
    Set<GroupKind> wantedKinds = parse("--type", types, GroupKind.class, "GROUP_KIND_");
    if (wantedKinds.contains(GroupKind.GROUP_KIND_CLASSIC)) {
      wantedKinds.add(GroupKind.GROUP_KIND_SIMPLE); // Kafka lists simple groups as classic.
    }
    return of(states, pattern).and(group -> wantedKinds.contains(group.getKind()));
  }

  /**
   * Returns a filter for the values of --state and --match. A group whose state could not be read
   * passes the state filter, so that its error is reported.
   */
  static Predicate<GroupSummary> of(@Nullable String states, @Nullable String pattern) {
    Set<GroupState> wantedStates = parse("--state", states, GroupState.class, "GROUP_STATE_");
    Predicate<String> names =
        pattern == null ? name -> true : NamePattern.of("--match", pattern).asMatchPredicate();
    return group ->
        names.test(group.getGroup())
            && (wantedStates.contains(group.getState()) || group.hasMembersError());
  }

  private static <E extends Enum<E>> Set<E> parse(
      String option, @Nullable String list, Class<E> type, String prefix) {
    if (list == null || list.isBlank()) {
      return EnumSet.allOf(type);
    }
    Map<String, E> valuesByName = new TreeMap<>();
    EnumSet.allOf(type)
        .forEach(
            value ->
                valuesByName.put(
                    Cells.enumLabel(value, prefix)
                        .replace(" ", "")
                        .replace("unspecified", "unknown"),
                    value));
    valuesByName.remove("unrecognized");
    Set<E> selected = EnumSet.noneOf(type);
    for (String name : list.split(",", -1)) {
      E value = valuesByName.get(name.toLowerCase(Locale.ROOT).replaceAll("[ _-]", ""));
      if (value == null) {
        throw new BadInputException(
            option,
            option
                + " '"
                + name
                + "': expected one of "
                + String.join(", ", valuesByName.keySet()));
      }
      selected.add(value);
    }
    return selected;
  }
}
