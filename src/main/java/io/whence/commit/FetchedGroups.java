package io.whence.commit;

import java.util.Optional;

/**
 * The committed offsets of the consumer groups requested from {@link GroupOffsets#fetch}. Accessing
 * them never blocks on a broker request.
 */
@FunctionalInterface
public interface FetchedGroups {
  /**
   * Returns a requested group, or empty if it has no offsets. Throws if that group could not be
   * read.
   */
  Optional<Group> group(String name);
}
