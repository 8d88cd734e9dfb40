package io.whence.commit;

import io.whence.model.WhenceException;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The result of one commit entry. Immutable.
 *
 * @param previousOffset the committed offset before the request, or a negative value if there was
 *     none
 * @param currentOffset the committed offset after the request, or a negative value if there is none
 * @param error null unless the outcome is {@code FAILED}
 */
public record CommitResult(
    CommitOutcome outcome,
    long previousOffset,
    long currentOffset,
    @Nullable WhenceException error) {

  public OptionalLong offsetBefore() {
    return previousOffset < 0 ? OptionalLong.empty() : OptionalLong.of(previousOffset);
  }

  public OptionalLong offsetNow() {
    return currentOffset < 0 ? OptionalLong.empty() : OptionalLong.of(currentOffset);
  }

  public Optional<WhenceException> failure() {
    return Optional.ofNullable(error);
  }

  public boolean isApplied() {
    return outcome == CommitOutcome.COMMITTED || outcome == CommitOutcome.UNCHANGED;
  }

  /**
   * Returns whether the entry failed temporarily, in which case a retry with the same request ID
   * attempts the commit again instead of returning the stored failure.
   */
  public boolean isRetriable() {
    return error != null && error.reason().isRetriable();
  }
}
