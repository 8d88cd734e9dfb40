package io.whence.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.smallrye.mutiny.Uni;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.source.BrokerWait;
import io.whence.testkit.BrokerWaits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RetriesTest {
  private static final RetryPolicy POLICY = new RetryPolicy(Duration.ofSeconds(5));
  private static final List<String> KEYS = List.of("healthy", "moving");

  private final Outages<String> outages = new Outages<>(POLICY);
  private final Retries<String> retries = new Retries<>(POLICY, outages);
  private final List<Set<String>> attempts = new CopyOnWriteArrayList<>();
  private BrokerWait wait = BrokerWaits.inline(Cancellation.NONE);

  /** {@code reasons} maps a key and an attempt number, from 1, to the key's error or null. */
  private Map<String, WhenceException> run(
      BiFunction<String, Integer, @Nullable ErrorReason> reasons) {
    return retries
        .run(
            KEYS,
            wait.cancellation(),
            wait::backOff,
            (keys, timeout) -> {
              attempts.add(Set.copyOf(keys));
              Map<String, WhenceException> failures = new HashMap<>();
              for (String key : keys) {
                ErrorReason reason = reasons.apply(key, attempts.size());
                if (reason != null) {
                  failures.put(key, WhenceException.of(reason, "failed"));
                }
              }
              return Uni.createFrom().item(failures);
            })
        .await()
        .indefinitely();
  }

  private Map<String, WhenceException> runWithFailedAttempts(int count) {
    return run(
        (key, attempt) ->
            key.equals("moving") && attempt <= count ? ErrorReason.LEADER_UNAVAILABLE : null);
  }

  @Test
  void leaderElectedDuringTheCall_repeatsOnlyItsKeyAndSucceeds() {
    assertThat(runWithFailedAttempts(2)).isEmpty();

    assertThat(attempts).containsExactly(Set.copyOf(KEYS), Set.of("moving"), Set.of("moving"));
    assertThat(wait.permits().availablePermits()).isEqualTo(256);
  }

  @Test
  void otherError_isKeptAndNotRetried() {
    var failures =
        run(
            (key, attempt) ->
                attempt > 1
                    ? null
                    : key.equals("moving")
                        ? ErrorReason.LEADER_UNAVAILABLE
                        : ErrorReason.NOT_AUTHORIZED);

    assertThat(failures).containsOnlyKeys("healthy");
    assertThat(attempts).containsExactly(Set.copyOf(KEYS), Set.of("moving"));
  }

  @Test
  void deadlineTooCloseForAnotherAttempt_returnsTheHealthyKeys() {
    wait =
        BrokerWaits.inline(
            new Cancellation() {
              @Override
              public void check() {}

              @Override
              public long remainingNanos() {
                return Duration.ofMillis(300).toNanos();
              }
            });

    assertThat(runWithFailedAttempts(8)).containsOnlyKeys("moving");
  }

  @Test
  void outageLongerThanAnElection_endsRetriesUntilTheKeyRecovers() {
    long nowMs = Retries.nowMs();
    outages.recordFailure("moving", nowMs - 60_000, nowMs);

    assertThat(runWithFailedAttempts(8)).containsOnlyKeys("moving");
    assertThat(outages.isOffline("moving", nowMs)).isTrue();

    assertThat(runWithFailedAttempts(0)).isEmpty();
    assertThat(outages.isOffline("moving", nowMs)).isFalse();
  }

  @Test
  void failureLongAfterAnEarlierOutage_startsANewOutage() {
    assertThat(outages.recordFailure("moving", 0, 25_000)).isFalse();
    assertThat(outages.recordFailure("moving", 60_000, 61_000)).isFalse();

    assertThat(outages.recordFailure("moving", 600_000, 610_000)).isTrue();
  }

  @Test
  void twoElectionsAMinuteApart_areSeparateOutages() {
    assertThat(outages.recordFailure("moving", 0, 8_000)).isTrue();

    assertThat(outages.recordFailure("moving", 68_000, 76_000)).isTrue();
  }

  @Test
  void manyCallsBackingOff_leavePermitsForHealthyCalls() {
    List<CompletableFuture<Boolean>> waiting = new ArrayList<>();
    for (int i = 0; i < 256; i++) {
      waiting.add(wait.backOff(Duration.ofHours(1)).subscribeAsCompletionStage());
    }

    assertThat(wait.permits().availablePermits()).isEqualTo(64);
    assertThat(runWithFailedAttempts(1)).containsOnlyKeys("moving");
    waiting.forEach(call -> call.cancel(false));
  }

  @Test
  void waitWithoutRetries_makesOneAttempt() {
    wait = wait.withoutRetries();

    assertThat(runWithFailedAttempts(1)).containsOnlyKeys("moving");
  }

  @Test
  void limit_isTwoToFiveRequestTimeouts() {
    assertThat(List.of(1, 5, 10, 60))
        .map(seconds -> new RetryPolicy(Duration.ofSeconds(seconds)).limit().toSeconds())
        .containsExactly(5L, 25L, 25L, 120L);
  }
}
