package io.whence.commit;

import java.util.Optional;

/** The result of {@link GroupOffsets#fetch}. Reading it never waits for a broker. */
@FunctionalInterface
public interface FetchedGroups {
  /**
   * Returns a requested group, or empty if it has no offsets. Throws if that group could not be
   * read.
   */
  Optional<Group> group(String name);
}
