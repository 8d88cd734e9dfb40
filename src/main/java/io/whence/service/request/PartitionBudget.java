package io.whence.service.request;

/**
 * Enforces a limit, such as the maximum number of partitions, across all queries of a call. Not
 * thread-safe.
 */
public final class PartitionBudget {
  private final long limit;
  private final String unit;
  private long taken;

  public PartitionBudget(long limit, String unit) {
    this.limit = limit;
    this.unit = unit;
  }

  /**
   * Adds {@code count} to the total, and throws {@code LIMIT_EXCEEDED} if the total exceeds the
   * limit.
   */
  public void take(int count, FieldPath field) {
    take(count, 1, field);
  }

  /**
   * Adds {@code count * weight} to the total, and throws {@code LIMIT_EXCEEDED} if the total
   * exceeds the limit.
   */
  public void take(int count, int weight, FieldPath field) {
    taken += (long) count * weight;
    if (taken > limit) {
      throw BadRequests.tooMany(field, taken, limit, unit);
    }
  }

  public int taken() {
    return (int) taken;
  }
}
