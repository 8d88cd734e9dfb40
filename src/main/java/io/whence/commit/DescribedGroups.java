package io.whence.commit;

import io.smallrye.mutiny.Uni;
import java.util.Optional;

/** The result of {@link GroupOffsets#describe}. Reading it never waits for a broker. */
@FunctionalInterface
public interface DescribedGroups {
  /**
   * Returns a requested group's membership, or empty if the source has no group coordinator. Throws
   * if that group could not be described.
   */
  Optional<Membership> membership(String name);

  /** Returns a result that reports the membership of every group as unknown. */
  static Uni<DescribedGroups> none() {
    DescribedGroups none = name -> Optional.empty();
    return Uni.createFrom().item(none);
  }
}
