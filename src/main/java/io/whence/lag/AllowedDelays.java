package io.whence.lag;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** How long the records of each group may wait before an alert fires. Immutable. */
public record AllowedDelays(List<Map.Entry<Pattern, Long>> millisByPattern) {
  public static final long DEFAULT_MS = 600_000;

  /** The delay of a group that may wait indefinitely. */
  public static final long UNLIMITED = Long.MAX_VALUE;

  public static final AllowedDelays DEFAULT = new AllowedDelays(List.of());

  /** Returns the delay of the first pattern that matches the whole name. */
  long of(String group) {
    return millisByPattern.stream()
        .filter(entry -> entry.getKey().matcher(group).matches())
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(DEFAULT_MS);
  }

  /** A group that never alerts still has a status, which uses the default delay. */
  public static long forStatus(long allowedMs) {
    return allowedMs == UNLIMITED ? DEFAULT_MS : allowedMs;
  }
}
