package io.whence.cli.group;

import io.whence.cli.options.Client;
import io.whence.cli.output.CallFailedException;
import io.whence.cli.output.Failure;
import io.whence.cli.output.OutputOptions;
import io.whence.v1.GroupSummary;
import io.whence.v1.ListGroupsRequest;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;

/** Suggests an existing group with a similar name when a group is not found. */
record SimilarGroups(Client client, String source, OutputOptions output) {
  private static final int MAX_EDITS = 2;

  /** Suggests a similar group name if the call failed because the group does not exist. */
  void suggestFor(CallFailedException e) {
    Failure failure = Failure.of(e);
    String group = failure.metadata().get("group");
    if (group != null && List.of("UNKNOWN_GROUP", "INVALID_ARGUMENT").contains(failure.reason())) {
      suggestFor(List.of(group));
    }
  }

  /**
   * Suggests a similar name for each missing group. Suggestions are printed only for table output,
   * because listing all groups can be expensive.
   */
  void suggestFor(List<String> missingGroups) {
    if (missingGroups.isEmpty() || !output.isTable()) {
      return;
    }
    List<String> existingGroups;
    try {
      existingGroups =
          GroupPages.fetchAllPages(client, ListGroupsRequest.newBuilder().setSource(source))
              .getGroupsList()
              .stream()
              .map(GroupSummary::getGroup)
              .toList();
    } catch (CallFailedException e) {
      return; // The command has already reported the missing group.
    }
    for (String name : missingGroups) {
      closestMatch(name, existingGroups)
          .ifPresent(
              match ->
                  output.warn("did you mean group '" + match + "' instead of '" + name + "'?"));
    }
  }

  static Optional<String> closestMatch(String name, List<String> existingGroups) {
    int maxDistance = Math.min(MAX_EDITS, name.length() / 3);
    return existingGroups.contains(name)
        ? Optional.empty()
        : existingGroups.stream()
            .filter(
                candidate ->
                    Math.abs(candidate.length() - name.length()) <= maxDistance
                        && editDistance(name, candidate) <= maxDistance)
            .min(Comparator.comparingInt(candidate -> editDistance(name, candidate)));
  }

  /** Returns the Levenshtein distance, ignoring case. */
  private static int editDistance(String first, String second) {
    String a = first.toLowerCase(Locale.ROOT);
    String b = second.toLowerCase(Locale.ROOT);
    int[] row = IntStream.rangeClosed(0, b.length()).toArray();
    for (int i = 1; i <= a.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int substitution = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(substitution, Math.min(row[j], row[j - 1]) + 1);
      }
    }
    return row[b.length()];
  }
}
