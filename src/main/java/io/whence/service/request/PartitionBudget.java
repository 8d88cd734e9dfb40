package io.whence.service.request;

/** Enforces a limit across all queries of a call. Thread safety: single-writer. */
public final class PartitionBudget {
  private final long limit;
  private final String unit;
  private long taken;

  public PartitionBudget(long limit, String unit) {
    this.limit = limit;
    this.unit = unit;
  }

  /** Counts, or fails the call with {@code LIMIT_EXCEEDED}. */
  public void take(int count, FieldPath field) {
    take(count, 1, field);
  }

  /** Counts {@code count * weight}, or fails the call with {@code LIMIT_EXCEEDED}. */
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
