package io.whence.commit;

import java.util.List;

/**
 * The start offsets of the share groups requested from {@link GroupOffsets#fetchShareGroups}. The
 * data has already been fetched, so accessing it never blocks.
 */
@FunctionalInterface
public interface FetchedShareGroups {
  /**
   * Returns a requested group's start offsets, sorted by topic and partition. Throws if that group
   * could not be read.
   */
  List<ShareOffset> offsets(String name);
}
