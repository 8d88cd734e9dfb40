package io.whence.cli.group;

import com.google.common.base.Ticker;
import io.whence.cli.options.Client;
import io.whence.cli.output.CallFailedException;
import io.whence.cli.output.ExitCode;
import io.whence.cli.output.Failure;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.TimeDisplay;
import io.whence.cli.output.Watch;
import io.whence.v1.GroupSummary;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Waits for consumer groups to stop by polling ListGroups until they have no members. All calls to
 * {@link #await} share one deadline. Members are never removed forcibly. Not thread-safe.
 */
final class GroupStopWaiter {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final Client client;
  private final String source;
  private final OutputOptions output;
  private final Ticker ticker;
  private final Watch.Pause pause;
  private final long deadlineNanos;
  private final Set<String> announcedGroups = new HashSet<>();

  GroupStopWaiter(
      Client client,
      String source,
      OutputOptions output,
      Duration timeout,
      Ticker ticker,
      Watch.Pause pause) {
    this.client = client;
    this.source = source;
    this.output = output;
    this.ticker = ticker;
    this.pause = pause;
    deadlineNanos = ticker.read() + timeout.toNanos();
  }

  /** Waits until a running group has no members. Returns false if the deadline passes first. */
  boolean await(String group) {
    if (!isExpired() && announcedGroups.add(group)) {
      output.warn(
          "waiting up to %s for the members of group '%s' to stop"
              .formatted(
                  TimeDisplay.formatDuration(remaining().plusMillis(500).toSeconds() * 1000),
                  group));
    }
    try {
      while (!isExpired()) {
        Duration remaining = remaining();
        pause.await(remaining.compareTo(INTERVAL) < 0 ? remaining : INTERVAL);
        if (isStopped(group)) {
          return true;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return false;
  }

  boolean isExpired() {
    return remaining().isZero() || Thread.currentThread().isInterrupted();
  }

  private Duration remaining() {
    return Duration.ofNanos(Math.max(0, deadlineNanos - ticker.read()));
  }

  /**
   * Returns whether the group has stopped. Returns false on a temporary failure, such as a server
   * restart.
   */
  private boolean isStopped(String group) {
    try {
      return GroupPages.describe(client, source, group).stream().allMatch(GroupStopWaiter::isEmpty);
    } catch (CallFailedException e) {
      if (Failure.of(e).exitCode() == ExitCode.REJECTED) {
        throw e;
      }
      return false;
    }
  }

  private static boolean isEmpty(GroupSummary group) {
    return switch (group.getState()) {
      case GROUP_STATE_EMPTY, GROUP_STATE_DEAD -> true;
      case GROUP_STATE_UNSPECIFIED -> !group.hasMembersError() && group.getMembersCount() == 0;
      default -> false;
    };
  }
}
