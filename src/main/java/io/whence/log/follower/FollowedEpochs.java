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
 * written. Thread safety: single-writer.
 */
final class FollowedEpochs {
  private final LeaderEpochCheckpoint file;
  private LeaderEpochs all;

  private FollowedEpochs(LeaderEpochCheckpoint file, LeaderEpochs all) {
    this.file = file;
    this.all = all;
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
    epochs.all = new LeaderEpochs(entries);
    return epochs;
  }

  /** Starts without epochs. The file is unchanged until one is added. */
  static FollowedEpochs empty(Path directory) {
    Path path = directory.resolve(LeaderEpochCheckpoint.FILE_NAME);
    return new FollowedEpochs(new LeaderEpochCheckpoint(path), LeaderEpochs.NONE);
  }

  /** Adds the epoch of a batch, if it is a new one. */
  void add(int epoch, long startOffset) throws IOException {
    List<EpochEntry> entries = all.entries();
    int last =
        entries.isEmpty() ? FollowPosition.NO_EPOCH : entries.get(entries.size() - 1).epoch();
    if (epoch > last) {
      List<EpochEntry> grown = new ArrayList<>(entries);
      // A failed write can leave an epoch without records.
      grown.removeIf(entry -> entry.startOffset() >= startOffset);
      grown.add(new EpochEntry(epoch, startOffset));
      file.write(grown);
      all = new LeaderEpochs(grown);
    }
  }

  /**
   * Adds the epochs of records that precede {@code firstOffset}.
   *
   * @return false, without a change, if they are newer than this log's: the leader's log has
   *     diverged
   */
  boolean prepend(LeaderEpochs older, long firstOffset) throws IOException {
    List<EpochEntry> merged = new ArrayList<>(older.entries());
    if (merged.isEmpty()) {
      return true;
    }
    EpochEntry last = merged.get(merged.size() - 1);
    for (EpochEntry entry : all.entries()) {
      if (entry.epoch() < last.epoch() && entry.startOffset() >= firstOffset) {
        return false;
      }
      if (entry.epoch() > last.epoch() && entry.startOffset() > last.startOffset()) {
        merged.add(entry);
      }
    }
    file.write(merged);
    all = new LeaderEpochs(merged);
    return true;
  }

  LeaderEpochs all() {
    return all;
  }

  /**
   * Returns the end offset of the largest epoch up to the given one.
   *
   * @param firstOffset the result if all epochs are larger
   * @param endOffset the end of the last epoch
   */
  long endOffset(int epoch, long firstOffset, long endOffset) {
    List<EpochEntry> entries = all.entries();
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
