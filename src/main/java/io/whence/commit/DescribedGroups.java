package io.whence.commit;

import io.smallrye.mutiny.Uni;
import java.util.Optional;

/**
 * The state and members of the consumer groups requested from {@link GroupOffsets#describe}. The
 * data has already been fetched, so accessing it never blocks.
 */
@FunctionalInterface
public interface DescribedGroups {
  /**
   * Returns a requested group's membership, or empty if the offsets are stored without a group
   * coordinator, as in archived log directories. Throws if that group could not be described.
   */
  Optional<Membership> membership(String name);

  /** Returns a result that reports the membership of every group as unknown. */
  static Uni<DescribedGroups> none() {
    DescribedGroups none = name -> Optional.empty();
    return Uni.createFrom().item(none);
  }
}
