package io.whence.reset;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.commit.CommittedOffset;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Stores reset plans in memory until they expire. When a limit is exceeded, it evicts the oldest
 * plans, but never the newest one. Thread-safe.
 */
public final class ResetPlans {
  private static final int ID_BYTES = 16;

  private final Object lock = new Object();
  private final PlanLimits limits;
  private final InstantSource clock;
  private final RandomGenerator random;

  /** The plans by ID. They are in order of expiry, unless the clock moves backwards. */
  @GuardedBy("lock")
  private final Map<String, PlanState> plans = new LinkedHashMap<>();

  @GuardedBy("lock")
  private long partitionCount;

  /** Creates an empty store. {@code random} generates the plan IDs, so it must be unpredictable. */
  public ResetPlans(PlanLimits limits, InstantSource clock, RandomGenerator random) {
    this.limits = limits;
    this.clock = clock;
    this.random = random;
  }

  /**
   * Stores a plan under a new ID. The plan becomes outdated if the partition count of any topic in
   * {@code wholeTopics} changes.
   */
  public ResetPlan store(
      String source, String group, List<PlannedReset> partitions, Set<String> wholeTopics) {
    synchronized (lock) {
      byte[] id = new byte[ID_BYTES];
      random.nextBytes(id);
      ResetPlan plan =
          new ResetPlan(
              Base64.getUrlEncoder().withoutPadding().encodeToString(id),
              source,
              group,
              nextExpiryMs(),
              partitions,
              wholeTopics);
      storeIfAbsent(plan);
      return plan;
    }
  }

  /** Stores a plan under its existing ID, unless a plan with that ID is already stored. */
  void storeIfAbsent(ResetPlan plan) {
    synchronized (lock) {
      if (plans.putIfAbsent(plan.id(), new PlanState(plan)) == null) {
        partitionCount += weight(plan);
        evictOldest(clock.millis());
      }
    }
  }

  long nextExpiryMs() {
    return clock.millis() + limits.timeToLive().toMillis();
  }

  /** Returns a plan, or fails with {@code UNKNOWN_PLAN} if it is unknown or has expired. */
  public ResetPlan find(String id) {
    return require(id).plan();
  }

  /** Returns the number of stored plans, including expired plans that have not been evicted yet. */
  public int size() {
    synchronized (lock) {
      return plans.size();
    }
  }

  PlanState require(String id) {
    synchronized (lock) {
      PlanState state = plans.get(id);
      if (state == null || state.expiresAtMs() <= clock.millis()) {
        throw WhenceException.of(
            ErrorReason.UNKNOWN_PLAN,
            "plan_id: unknown plan '"
                + id
                + "'; it expired, newer plans displaced it, or the server restarted; create a new plan",
            "plan_id",
            id);
      }
      return state;
    }
  }

  /**
   * Renews a plan's lifetime, so that a client that did not receive the response to its apply
   * request can retry and get the result.
   */
  void renew(String id) {
    synchronized (lock) {
      PlanState state = plans.remove(id);
      if (state != null) {
        state.keepUntil(nextExpiryMs());
        plans.put(id, state);
      }
    }
  }

  @GuardedBy("lock")
  private void evictOldest(long nowMs) {
    Iterator<PlanState> oldestFirst = plans.values().iterator();
    while (plans.size() > 1) {
      PlanState oldest = oldestFirst.next();
      boolean overLimit = plans.size() > limits.plans() || partitionCount > limits.partitions();
      if (!overLimit && oldest.expiresAtMs() > nowMs) {
        return;
      }
      oldestFirst.remove();
      partitionCount -= weight(oldest.plan());
    }
  }

  private static long weight(ResetPlan plan) {
    long weight = 0;
    for (PlannedReset reset : plan.partitions()) {
      CommittedOffset stored = reset.start().storedOffset();
      int chars =
          reset.reason().length()
              + reset.warnings().stream().mapToInt(String::length).sum()
              + (stored == null ? 0 : stored.metadata().length());
      weight += 1 + chars / PlanLimits.PARTITION_BYTES;
    }
    return weight;
  }
}
