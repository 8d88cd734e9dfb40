package io.whence.commit.kafka;

import io.whence.commit.CommitOutcome;
import io.whence.commit.CommitResult;
import io.whence.model.WhenceException;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The results of earlier calls with a request ID, one per entry. A retry runs only the entries that
 * failed with a retriable error. Immutable.
 */
record EarlierResults(List<CommitResult> entries) {
  static final EarlierResults NONE = new EarlierResults(List.of());

  boolean isEmpty() {
    return entries.isEmpty();
  }

  boolean hasRetriable() {
    return entries.stream().anyMatch(CommitResult::isRetriable);
  }

  /** Returns whether a retry counts as a new request. */
  boolean releasesId() {
    return hasRetriable() && entries.stream().noneMatch(CommitResult::isApplied);
  }

  /** Selects the elements whose entries must still run. */
  <T> List<T> unfinished(List<T> perEntry) {
    return IntStream.range(0, perEntry.size())
        .filter(i -> isEmpty() || entries.get(i).isRetriable())
        .mapToObj(perEntry::get)
        .toList();
  }

  /** Returns every entry's result, given those of the {@link #unfinished} entries. */
  List<CommitResult> merge(List<CommitResult> results) {
    return isEmpty() ? List.copyOf(results) : replaceRetriable(results.iterator()::next);
  }

  List<CommitResult> failRetriable(WhenceException cause) {
    return replaceRetriable(() -> new CommitResult(CommitOutcome.FAILED, -1, -1, cause));
  }

  private List<CommitResult> replaceRetriable(Supplier<CommitResult> next) {
    return entries.stream().map(entry -> entry.isRetriable() ? next.get() : entry).toList();
  }
}
