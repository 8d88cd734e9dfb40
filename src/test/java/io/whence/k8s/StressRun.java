package io.whence.k8s;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Concurrent callers that repeat a mix of actions until the duration has passed and every action
 * has succeeded. Used once.
 */
final class StressRun {
  /** An action that has not succeeded this long after the duration counts as starved. */
  private static final Duration OVERTIME = Duration.ofMinutes(3);

  record Caller(StressReads reads, StressGroup group) {}

  record Action(String name, Consumer<Caller> body) {}

  private final List<Action> mix;
  private final Duration duration;
  private final BooleanSupplier serverAlive;
  private final StressCalls calls;
  private final long startNanos = System.nanoTime();
  private final Set<String> pending = ConcurrentHashMap.newKeySet();
  private final Map<String, Throwable> firstFailures = new ConcurrentHashMap<>();

  StressRun(Channel channel, BooleanSupplier serverAlive, List<Action> mix, Duration duration) {
    this.mix = mix;
    this.duration = duration;
    this.serverAlive = serverAlive;
    calls = new StressCalls(channel, this::isFinished);
    mix.forEach(action -> pending.add(action.name));
  }

  /**
   * Prints the outcomes, asserts that no action failed, and returns the names of the called RPCs.
   */
  List<String> run(int callers, Random seeds) throws InterruptedException {
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < callers; i++) {
      Random random = new Random(seeds.nextLong());
      Caller caller =
          new Caller(new StressReads(calls, random), new StressGroup(calls, random, "group-" + i));
      threads.add(new Thread(() -> repeat(caller, random), "caller-" + i));
    }
    threads.forEach(Thread::start);
    for (Thread thread : threads) {
      thread.join();
    }
    System.out.printf("callers=%d seconds=%d%n", callers, elapsed().toSeconds());
    calls.printOutcomes();
    assertThat(serverAlive.getAsBoolean()).as("the server is running").isTrue();
    if (!firstFailures.isEmpty()) {
      AssertionError error = new AssertionError("failed actions: " + firstFailures);
      firstFailures.values().forEach(error::addSuppressed);
      throw error;
    }
    assertThat(pending).as("actions that never succeeded").isEmpty();
    return calls.calledRpcs();
  }

  private void repeat(Caller caller, Random random) {
    do {
      Action action = mix.get(random.nextInt(mix.size()));
      try {
        action.body.accept(caller);
      } catch (CancellationException finished) {
        return;
      } catch (RuntimeException | AssertionError e) {
        firstFailures.putIfAbsent(action.name, e);
      }
      pending.remove(action.name);
    } while (!isFinished());
  }

  private boolean isFinished() {
    Duration limit = pending.isEmpty() ? duration : duration.plus(OVERTIME);
    return !serverAlive.getAsBoolean() || elapsed().compareTo(limit) >= 0;
  }

  private Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }
}
