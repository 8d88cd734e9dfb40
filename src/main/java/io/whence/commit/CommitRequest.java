package io.whence.commit;

import java.util.List;
import java.util.Map;

/**
 * Offsets to commit for one group. Immutable.
 *
 * @param entries at most one per partition
 * @param requestId the idempotency key; empty for none
 * @param atomic whether to commit all entries or none
 * @param writer the name to record in the history
 * @param cause the operation to record in the history
 * @param partitionCounts the partition count that each of these topics must have. Only Kafka
 *     sources check it, because topics in other sources cannot gain partitions.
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

  public CommitRequest withEntries(List<CommitEntry> others) {
    return new CommitRequest(
        group, others, requestId, atomic, dryRun, writer, cause, partitionCounts);
  }

  public CommitRequest withPartitionCounts(Map<String, Integer> counts) {
    return new CommitRequest(group, entries, requestId, atomic, dryRun, writer, cause, counts);
  }

  /**
   * Returns whether the commit is conditional: it is atomic, forbids rewinding, or expects a
   * particular committed offset.
   */
  public boolean isGuarded() {
    return atomic
        || entries.stream()
            .anyMatch(
                entry -> !entry.allowRewind() || !(entry.expected() instanceof Expected.Anything));
  }
}
