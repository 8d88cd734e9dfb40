package io.whence.service.request;

/**
 * Enforces a limit, such as the maximum number of partitions, across all queries of a call. Not
 * thread-safe.
 */
public final class PartitionBudget {
  private final long limit;
  private final String unit;
  private long total;

  public PartitionBudget(long limit, String unit) {
    this.limit = limit;
    this.unit = unit;
  }

  /**
   * Adds {@code count} to the total, and throws {@code LIMIT_EXCEEDED} if the total exceeds the
   * limit.
   */
  public void add(int count, FieldPath field) {
    add(count, 1, field);
  }

  /**
   * Adds {@code count * weight} to the total, and throws {@code LIMIT_EXCEEDED} if the total
   * exceeds the limit.
   */
  public void add(int count, int weight, FieldPath field) {
    total += (long) count * weight;
    if (total > limit) {
      throw BadRequests.tooMany(field, total, limit, unit);
    }
  }

  public int total() {
    return (int) total;
  }
}
