package io.whence.commit;

import io.whence.model.TopicPartition;
import java.util.OptionalLong;

/**
 * The result of deleting one partition's offset. Immutable.
 *
 * @param before the deleted offset; negative if there was none
 */
public record DeletedOffset(TopicPartition partition, long before) {
  public OptionalLong offsetBefore() {
    return before < 0 ? OptionalLong.empty() : OptionalLong.of(before);
  }
}
