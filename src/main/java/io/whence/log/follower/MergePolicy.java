package io.whence.log.follower;

import io.whence.log.segment.LogSegment;
import java.util.List;

/** Chooses the small segments to merge when a server has too many. Stateless. */
final class MergePolicy {
  /** The newest segments stay small, so that their timelines fit into memory in every partition. */
  private static final int UNMERGED_NEWEST = 2;

  private MergePolicy() {}

  /**
   * Returns the oldest run of segments that fits into {@code maxBytes}, or an empty list. No
   * segment may exceed two thirds of the run, so that each record is copied only a few times.
   */
  static List<LogSegment> select(List<LogSegment> sealed, long maxBytes) {
    int end = sealed.size() - UNMERGED_NEWEST;
    for (int from = 0; from < end; from++) {
      long total = 0;
      long largest = 0;
      int runEnd = from;
      for (int i = from; i < end && total + sealed.get(i).sizeBytes() <= maxBytes; i++) {
        total += sealed.get(i).sizeBytes();
        largest = Math.max(largest, sealed.get(i).sizeBytes());
        if (3 * largest <= 2 * total) {
          runEnd = i + 1;
        }
      }
      if (runEnd > from + 1) {
        return sealed.subList(from, runEnd);
      }
    }
    return List.of();
  }
}
