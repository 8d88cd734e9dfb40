package io.whence.commit;

import java.util.List;
import java.util.Map;

/**
 * Offsets to commit for one group. Immutable.
 *
 * @param entries at most one per partition
 * @param requestId the idempotency key; empty for none
 * @param atomic whether to commit all entries or none
 * @param writer the client's name, which is recorded in the history of offset changes
 * @param cause the kind of operation, which is also recorded in that history
 * @param partitionCounts the expected number of partitions, by topic name. The counts are checked
 *     only when committing to a Kafka cluster, because topics stored elsewhere cannot gain
 *     partitions.
 */
public record CommitRequest(
    String group,
    List<CommitEntry> entries,
    String requestId,
    boolean atomic,
    boolean dryRun,
    String writer,
    ChangeCause cause,
    Map<String, Integer> partitionCounts) {

  public CommitRequest {
    entries = List.copyOf(entries);
    partitionCounts = Map.copyOf(partitionCounts);
  }

  /** Creates a request that accepts any partition counts. */
  public CommitRequest(
      String group,
      List<CommitEntry> entries,
      String requestId,
      boolean atomic,
      boolean dryRun,
      String writer,
      ChangeCause cause) {
    this(group, entries, requestId, atomic, dryRun, writer, cause, Map.of());
  }

  public CommitRequest withEntries(List<CommitEntry> newEntries) {
    return new CommitRequest(
        group, newEntries, requestId, atomic, dryRun, writer, cause, partitionCounts);
  }

  public CommitRequest withPartitionCounts(Map<String, Integer> counts) {
    return new CommitRequest(group, entries, requestId, atomic, dryRun, writer, cause, counts);
  }

  /**
   * Returns whether the commit is guarded, which means that it has a precondition. A guarded commit
   * is atomic, forbids rewinding, or expects a particular committed offset.
   */
  public boolean isGuarded() {
    return atomic
        || entries.stream()
            .anyMatch(
                entry -> !entry.allowRewind() || !(entry.expected() instanceof Expected.Anything));
  }
}
