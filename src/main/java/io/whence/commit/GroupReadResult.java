package io.whence.commit;

import io.whence.model.WhenceException;
import java.util.Collection;
import java.util.List;

/**
 * The result of reading several groups. Immutable.
 *
 * @param groups a snapshot of each readable group
 * @param failures one per unreadable group or unreachable coordinator
 */
public record GroupReadResult(Collection<Group> groups, List<WhenceException> failures) {
  public GroupReadResult {
    groups = List.copyOf(groups);
    failures = List.copyOf(failures);
  }
}
