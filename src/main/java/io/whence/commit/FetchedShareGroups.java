package io.whence.commit;

import java.util.List;

/** The result of {@link GroupOffsets#fetchShareGroups}. Reading it never waits for a broker. */
@FunctionalInterface
public interface FetchedShareGroups {
  /**
   * Returns a requested group's start offsets, sorted by topic and partition. Throws if that group
   * could not be read.
   */
  List<ShareOffset> offsets(String name);
}
