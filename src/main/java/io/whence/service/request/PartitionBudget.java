package io.whence.service.request;

import io.whence.model.CallMemory;
import io.whence.service.call.CallScope;

/**
 * Enforces a limit, such as the maximum number of partitions, across all queries of a call. Not
 * thread-safe.
 */
public final class PartitionBudget {
  /** A partition's lookup state and its part of the response. */
  private static final int RESULT_BYTES = 768;

  private final CallMemory memory;
  private final long limit;
  private final String unit;
  private long total;

  public PartitionBudget(long limit, String unit) {
    this(limit, unit, CallMemory.UNLIMITED);
  }

  private PartitionBudget(long limit, String unit, CallMemory memory) {
    this.limit = limit;
    this.unit = unit;
    this.memory = memory;
  }

  /** Returns the limit on a call's partitions, which also reserves the memory for their results. */
  public static PartitionBudget forResults(CallScope scope) {
    return new PartitionBudget(scope.limits().partitions(), "partitions", scope.memory());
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
    memory.reserve((long) count * weight * RESULT_BYTES);
  }

  public int total() {
    return (int) total;
  }
}
