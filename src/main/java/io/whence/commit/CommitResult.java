package io.whence.commit;

import io.whence.model.WhenceException;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * What became of one commit. Thread safety: immutable.
 *
 * @param outcome what became of it
 * @param before what was committed before; negative for nothing
 * @param now what is committed now; negative for nothing
 * @param error why it was refused; null unless {@code FAILED}
 */
public record CommitResult(
    CommitOutcome outcome, long before, long now, @Nullable WhenceException error) {

  public OptionalLong offsetBefore() {
    return before < 0 ? OptionalLong.empty() : OptionalLong.of(before);
  }

  public OptionalLong offsetNow() {
    return now < 0 ? OptionalLong.empty() : OptionalLong.of(now);
  }

  public Optional<WhenceException> failure() {
    return Optional.ofNullable(error);
  }

  public boolean isApplied() {
    return outcome == CommitOutcome.COMMITTED || outcome == CommitOutcome.UNCHANGED;
  }

  /**
   * Returns whether the entry failed temporarily, so that a request with the same ID runs it again.
   */
  public boolean isRetriable() {
    return error != null && error.reason().isRetriable();
  }
}
