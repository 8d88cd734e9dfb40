package io.whence.reset;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.testkit.ManualClock;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ResetPlansTest {
  private static final long TTL_MS = 60_000;

  private final ManualClock clock = new ManualClock(1_000);

  private ResetPlans plans(int count, long partitions) {
    PlanLimits limits = new PlanLimits(Duration.ofMillis(TTL_MS), count, partitions);
    return new ResetPlans(limits, clock, new Random(5));
  }

  private static List<PlannedReset> skipped(int count) {
    return IntStream.range(0, count)
        .mapToObj(
            p ->
                PlannedReset.skip(
                    new PreResetState(new TopicPartition("t", p), null, null), null, "", List.of()))
        .toList();
  }

  private static void assertUnknown(ResetPlans plans, String id) {
    assertThatThrownBy(() -> plans.find(id))
        .isInstanceOfSatisfying(
            WhenceException.class,
            failure -> {
              assertThat(failure.reason()).isEqualTo(ErrorReason.UNKNOWN_PLAN);
              assertThat(failure.metadata()).containsEntry("plan_id", id);
            });
  }

  @Test
  void storedResetPlan_canBeFoundByIdUntilItExpires() {
    ResetPlans plans = plans(10, 100);
    ResetPlan plan = plans.store("s", "g", skipped(2), Set.of());

    clock.advance(TTL_MS - 1);

    assertThat(plan.expiresAtMs()).isEqualTo(1_000 + TTL_MS);
    assertThat(plans.find(plan.id())).isEqualTo(plan);
    clock.advance(1);
    assertUnknown(plans, plan.id());
  }

  @Test
  void planIds_areUniqueAndHave22UrlSafeCharacters() {
    ResetPlans plans = plans(2_000, 10_000);
    Set<String> ids = new HashSet<>();

    for (int i = 0; i < 1_000; i++) {
      ids.add(plans.store("s", "g", skipped(1), Set.of()).id());
    }

    assertThat(ids).hasSize(1_000).allMatch(id -> id.matches("[A-Za-z0-9_-]{22}"));
  }

  @Test
  void planLimitExceeded_evictsOldestPlan() {
    ResetPlans plans = plans(2, 100);
    ResetPlan first = plans.store("s", "g", skipped(1), Set.of());
    ResetPlan second = plans.store("s", "g", skipped(1), Set.of());

    ResetPlan third = plans.store("s", "g", skipped(1), Set.of());

    assertUnknown(plans, first.id());
    assertThat(plans.find(second.id())).isEqualTo(second);
    assertThat(plans.find(third.id())).isEqualTo(third);
  }

  @Test
  void partitionLimitExceeded_evictsOldestPlansButNeverTheNewest() {
    ResetPlans plans = plans(10, 10);
    ResetPlan four = plans.store("s", "g", skipped(4), Set.of());
    ResetPlan six = plans.store("s", "g", skipped(6), Set.of());
    assertThat(plans.find(four.id())).isEqualTo(four);

    ResetPlan one = plans.store("s", "g", skipped(1), Set.of());
    assertUnknown(plans, four.id());
    assertThat(plans.find(six.id())).isEqualTo(six);

    ResetPlan many = plans.store("s", "g", skipped(50), Set.of());
    assertUnknown(plans, six.id());
    assertUnknown(plans, one.id());
    assertThat(plans.find(many.id())).isEqualTo(many);
    assertThat(plans.size()).isEqualTo(1);
  }

  @Test
  void storingNewPlan_evictsExpiredPlans() {
    ResetPlans plans = plans(10, 100);
    plans.store("s", "g", skipped(1), Set.of());
    plans.store("s", "g", skipped(1), Set.of());
    clock.advance(TTL_MS);

    plans.store("s", "g", skipped(1), Set.of());

    assertThat(plans.size()).isEqualTo(1);
  }

  @Test
  void renewPlan_restartsItsExpiryTimer() {
    ResetPlans plans = plans(10, 100);
    ResetPlan plan = plans.store("s", "g", skipped(1), Set.of());
    clock.advance(TTL_MS - 1);

    plans.renew(plan.id());
    clock.advance(TTL_MS - 1);
    plans.store("s", "g", skipped(1), Set.of());

    assertThat(plans.find(plan.id())).isEqualTo(plan);
    clock.advance(1);
    assertUnknown(plans, plan.id());
  }

  @Test
  void plansStoredConcurrently_stayWithinPlanLimit() {
    ResetPlans plans = plans(50, 300);

    CompletableFuture<?>[] threads =
        IntStream.range(0, 4)
            .mapToObj(
                thread ->
                    CompletableFuture.runAsync(
                        () -> {
                          for (int i = 0; i < 2_000; i++) {
                            plans.store("s", "g", skipped(1 + i % 9), Set.of());
                            assertThat(plans.size()).isLessThanOrEqualTo(50);
                          }
                        }))
            .toArray(CompletableFuture<?>[]::new);

    CompletableFuture.allOf(threads).join();
    assertThat(plans.size()).isBetween(1, 50);
  }
}
