package io.whence.log.follower;

import io.whence.log.file.EpochEntry;
import io.whence.log.file.LeaderEpochCheckpoint;
import io.whence.log.file.LeaderEpochs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A replica's leader epoch checkpoint. Invariant: an epoch is durable before its first batch is
 * written. Not thread-safe.
 */
final class FollowedEpochs {
  private final LeaderEpochCheckpoint file;
  private LeaderEpochs epochHistory;

  private FollowedEpochs(LeaderEpochCheckpoint file, LeaderEpochs epochHistory) {
    this.file = file;
    this.epochHistory = epochHistory;
  }

  /**
   * Reads the checkpoint, ignoring epochs that start at or after {@code endOffset}.
   *
   * @throws CorruptFileException if the file is malformed
   */
  static FollowedEpochs read(Path directory, long endOffset) throws IOException {
    FollowedEpochs epochs = empty(directory);
    List<EpochEntry> entries = new ArrayList<>(epochs.file.read());
    entries.removeIf(entry -> entry.startOffset() >= endOffset);
    epochs.epochHistory = new LeaderEpochs(entries);
    return epochs;
  }

  /**
   * Creates an empty epoch history. The checkpoint file is not modified until an epoch is added.
   */
  static FollowedEpochs empty(Path directory) {
    Path path = directory.resolve(LeaderEpochCheckpoint.FILE_NAME);
    return new FollowedEpochs(new LeaderEpochCheckpoint(path), LeaderEpochs.NONE);
  }

  /** Records the leader epoch of a batch, if it is newer than the last recorded epoch. */
  void add(int epoch, long startOffset) throws IOException {
    List<EpochEntry> entries = epochHistory.entries();
    int lastEpoch =
        entries.isEmpty() ? FollowPosition.NO_EPOCH : entries.get(entries.size() - 1).epoch();
    if (epoch > lastEpoch) {
      List<EpochEntry> updated = new ArrayList<>(entries);
      // A failed write can leave an epoch without records.
      updated.removeIf(entry -> entry.startOffset() >= startOffset);
      updated.add(new EpochEntry(epoch, startOffset));
      file.write(updated);
      epochHistory = new LeaderEpochs(updated);
    }
  }

  /**
   * Adds the epochs of the older records that precede {@code firstOffset}, this replica's first
   * offset.
   *
   * @return false if an older record has a higher epoch than a record in this replica, which means
   *     that the leader's log has diverged; nothing is changed in that case
   */
  boolean prepend(LeaderEpochs older, long firstOffset) throws IOException {
    List<EpochEntry> merged = new ArrayList<>(older.entries());
    if (merged.isEmpty()) {
      return true;
    }
    EpochEntry lastEntry = merged.get(merged.size() - 1);
    for (EpochEntry entry : epochHistory.entries()) {
      if (entry.epoch() < lastEntry.epoch() && entry.startOffset() >= firstOffset) {
        return false;
      }
      if (entry.epoch() > lastEntry.epoch() && entry.startOffset() > lastEntry.startOffset()) {
        merged.add(entry);
      }
    }
    file.write(merged);
    epochHistory = new LeaderEpochs(merged);
    return true;
  }

  LeaderEpochs all() {
    return epochHistory;
  }

  /**
   * Returns the end offset of the largest epoch that is at most {@code epoch}.
   *
   * @param firstOffset the offset to return if all epochs are larger
   * @param endOffset the end offset of the last epoch
   */
  long endOffset(int epoch, long firstOffset, long endOffset) {
    List<EpochEntry> entries = epochHistory.entries();
    long end = endOffset;
    for (int i = entries.size() - 1; i >= 0; i--) {
      if (entries.get(i).epoch() <= epoch) {
        return end;
      }
      end = entries.get(i).startOffset();
    }
    return Math.min(end, firstOffset);
  }
}
