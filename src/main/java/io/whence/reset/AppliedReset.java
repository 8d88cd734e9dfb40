package io.whence.reset;

import io.whence.model.TopicPartition;
import java.util.OptionalLong;

/**
 * The result of a consumer group offset reset for one partition. Immutable.
 *
 * @param before the previously committed offset; negative if there was none
 * @param after the offset that was read back after the commit
 */
public record AppliedReset(TopicPartition partition, long before, long after) {
  public OptionalLong offsetBefore() {
    return before < 0 ? OptionalLong.empty() : OptionalLong.of(before);
  }
}
