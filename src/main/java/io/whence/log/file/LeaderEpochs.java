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
   * Returns the end offset of the largest known epoch that is at most {@code epoch}. An epoch ends
   * where the next epoch starts. If a client has read records of that epoch at or beyond this
   * offset, those records have since been truncated.
   *
   * @return the exclusive end offset; empty if there is no such epoch, or if it is the latest known
   *     epoch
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
