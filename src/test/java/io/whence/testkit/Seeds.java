package io.whence.testkit;

import java.util.Random;

/** Random generators for property tests. Repeat a run with {@code -Dwhence.seed=N}. */
public final class Seeds {
  private Seeds() {}

  public static Random random(Object test) {
    long seed = Long.getLong("whence.seed", System.nanoTime());
    System.out.println(test.getClass().getSimpleName() + " seed " + seed);
    return new Random(seed);
  }
}
