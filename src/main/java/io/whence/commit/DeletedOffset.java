package io.whence.commit;

import io.whence.model.TopicPartition;
import java.util.OptionalLong;

/**
 * The result of deleting one partition's offset. Immutable.
 *
 * @param previousOffset the deleted offset; negative if there was none
 */
public record DeletedOffset(TopicPartition partition, long previousOffset) {
  public OptionalLong offsetBefore() {
    return previousOffset < 0 ? OptionalLong.empty() : OptionalLong.of(previousOffset);
  }
}
