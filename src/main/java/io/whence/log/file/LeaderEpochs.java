package io.whence.log.file;

import java.util.List;
import java.util.OptionalLong;

/**
 * The known leader epochs of a log. Epochs and their start offsets increase. Immutable.
 *
 * @param entries oldest first
 */
public record LeaderEpochs(List<EpochEntry> entries) {
  public static final LeaderEpochs NONE = new LeaderEpochs(List.of());

  public LeaderEpochs {
    entries = List.copyOf(entries);
  }

  /**
   * Returns the end of the largest epoch at or below {@code epoch}, which is the start of the next
   * one. If a client has read records of that epoch at or beyond this offset, they have since been
   * truncated.
   *
   * @return the offset, exclusive; empty if no such epoch or no later one is known
   */
  public OptionalLong endOf(int epoch) {
    for (int i = entries.size() - 2; i >= 0; i--) {
      if (entries.get(i).epoch() <= epoch) {
        EpochEntry next = entries.get(i + 1);
        return next.epoch() > epoch
            ? OptionalLong.of(next.startOffset())
            : OptionalLong.empty(); // The latest epoch has no end yet.
      }
    }
    return OptionalLong.empty();
  }
}
