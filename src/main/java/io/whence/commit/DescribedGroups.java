package io.whence.commit;

import java.util.Optional;

/** The result of {@link GroupOffsets#describe}. Reading it never waits for a broker. */
@FunctionalInterface
public interface DescribedGroups {
  /**
   * Returns a requested group's membership, or empty if the source has no group coordinator. Throws
   * if that group could not be described.
   */
  Optional<Membership> membership(String name);
}
