package io.whence.lookup;

import io.whence.log.LogSnapshot;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/**
 * Decides which results are valid only if the replica has reached its leader's log end. Such a
 * result needs a confirmation: the request fetches the leader's log end offset and waits for the
 * replica to reach it.
 */
public final class FreshnessRule<K, T> {
  private final boolean always;
  private final BiPredicate<K, Supplier<LogSnapshot>> anticipated;
  private final BiPredicate<K, T> needed;

  private FreshnessRule(
      boolean always, BiPredicate<K, Supplier<LogSnapshot>> anticipated, BiPredicate<K, T> needed) {
    this.always = always;
    this.anticipated = anticipated;
    this.needed = needed;
  }

  /** For results that the next appended record could change, such as windows and lag. */
  public static <K, T> FreshnessRule<K, T> always() {
    return new FreshnessRule<>(true, (key, log) -> true, (key, result) -> false);
  }

  /**
   * For results that do not depend on the log end, or whose partitions were already confirmed
   * earlier in the request.
   */
  public static <K, T> FreshnessRule<K, T> never() {
    return when((key, log) -> false, (key, result) -> false);
  }

  /**
   * Returns a rule that confirms only the partitions whose result depends on the log end.
   *
   * @param anticipated predicts from the local snapshot whether a key's result depends on the log
   *     end; an exception counts as true
   * @param needed determines from the actual result whether it depends on the log end; if so, and
   *     the confirmation failed, the result is replaced by an error
   */
  public static <K, T> FreshnessRule<K, T> when(
      BiPredicate<K, Supplier<LogSnapshot>> anticipated, BiPredicate<K, T> needed) {
    return new FreshnessRule<>(false, anticipated, needed);
  }

  boolean isAlways() {
    return always;
  }

  boolean predictsNeedForLogEnd(K key, Supplier<LogSnapshot> log) {
    try {
      return anticipated.test(key, log);
    } catch (RuntimeException e) {
      return true; // The search reports the failure, or falls back to a peer or broker.
    }
  }

  boolean needsLogEnd(K key, T result) {
    return needed.test(key, result);
  }
}
