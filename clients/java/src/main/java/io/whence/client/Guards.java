package io.whence.client;

import io.whence.v1.CommitEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The checks of a commit.
 *
 * @param allowRewind whether an offset may be below the committed one
 * @param expected the offsets that must be committed now; an empty one requires that there is none
 */
public record Guards(boolean allowRewind, Map<PartitionId, OptionalLong> expected) {
  public static final Guards FORWARD_ONLY = new Guards(false, Map.of());
  public static final Guards ALLOW_REWIND = new Guards(true, Map.of());

  List<CommitEntry> entries(Map<PartitionId, Long> offsets) {
    if (!offsets.keySet().containsAll(expected.keySet())) {
      throw new IllegalArgumentException("an expected partition has no offset to commit");
    }
    List<CommitEntry> entries = new ArrayList<>();
    offsets.forEach(
        (id, offset) -> {
          var entry = CommitEntry.newBuilder().setTopic(id.topic()).setPartition(id.partition());
          if (expected.containsKey(id)) {
            expected
                .get(id)
                .ifPresentOrElse(entry::setExpectedOffset, () -> entry.setExpectNoOffset(true));
          }
          entries.add(entry.setNextOffset(offset).setAllowRewind(allowRewind).build());
        });
    return entries;
  }
}
