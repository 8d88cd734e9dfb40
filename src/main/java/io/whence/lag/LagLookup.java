package io.whence.lag;

import io.smallrye.mutiny.Uni;
import io.whence.commit.CommittedOffset;
import io.whence.lookup.FreshnessRule;
import io.whence.lookup.PartitionLookups;
import io.whence.lookup.Search;
import io.whence.model.ReadErrors;
import io.whence.model.TopicPartition;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** The key of a lag lookup. Groups with the same committed offset in a partition share a lookup. */
public record LagLookup(TopicPartition partition, Optional<CommittedOffset> committed, int hash) {
  private static final int MAX_RETRIES = 8;

  public LagLookup(TopicPartition partition, Optional<CommittedOffset> committed) {
    this(partition, committed, 31 * partition.hashCode() + committed.hashCode());
  }

  /** The hash is computed once, because a poll hashes each of its many lookups several times. */
  @Override
  public int hashCode() {
    return hash;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof LagLookup lookup
        && partition.equals(lookup.partition)
        && committed.equals(lookup.committed);
  }

  /**
   * Runs lookups, and repeats on the brokers those whose records were deleted meanwhile.
   *
   * @param needsBrokers selects further failures to repeat there, once
   */
  public static <T> Uni<Function<LagLookup, T>> runAll(
      PartitionLookups lookups,
      List<LagLookup> keys,
      FreshnessRule<LagLookup, T> rule,
      Search<LagLookup, T> search,
      Predicate<RuntimeException> needsBrokers) {
    return new Run<>(rule, search, needsBrokers).attempt(lookups, keys, 0);
  }

  private record Run<T>(
      FreshnessRule<LagLookup, T> rule,
      Search<LagLookup, T> search,
      Predicate<RuntimeException> needsBrokers) {
    Uni<Function<LagLookup, T>> attempt(
        PartitionLookups lookups, List<LagLookup> keys, int retries) {
      return lookups
          .run(keys, LagLookup::partition, rule, search)
          .chain(results -> retry(lookups, keys, results::of, retries));
    }

    private Uni<Function<LagLookup, T>> retry(
        PartitionLookups lookups,
        List<LagLookup> keys,
        Function<LagLookup, T> results,
        int retries) {
      Set<LagLookup> failed = new HashSet<>();
      for (LagLookup key : keys) {
        try {
          var unused = results.apply(key);
        } catch (RuntimeException e) {
          if (ReadErrors.isDeletedDuringRequest(e) || (retries == 0 && needsBrokers.test(e))) {
            lookups.reads().discard(key.partition);
            failed.add(key);
          }
        }
      }
      return failed.isEmpty() || retries == MAX_RETRIES
          ? Uni.createFrom().item(results)
          : attempt(lookups.withoutPeers(), List.copyOf(failed), retries + 1)
              .map(retried -> key -> (failed.contains(key) ? retried : results).apply(key));
    }
  }
}
