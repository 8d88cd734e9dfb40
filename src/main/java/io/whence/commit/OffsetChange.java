package io.whence.commit;

import java.util.OptionalLong;

/**
 * An entry in the history of a committed offset. Immutable.
 *
 * @param writer the name of the client that made the change; empty if unknown
 * @param previousOffset the previously committed offset; negative for none
 * @param requestId the ID of the commit request or offset reset plan that made the change; empty if
 *     there was none
 */
public record OffsetChange(
    long changedAtMs,
    String writer,
    long previousOffset,
    long newOffset,
    String requestId,
    ChangeCause cause) {

  public OptionalLong offsetBefore() {
    return previousOffset < 0 ? OptionalLong.empty() : OptionalLong.of(previousOffset);
  }
}
