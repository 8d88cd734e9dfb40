package io.whence.testkit;

import java.util.Random;

/**
 * The seed of every randomized test. It is fixed, so that CI checks the same inputs in each run.
 * {@code -Dwhence.seed=N} sets another one, as {@code .ci/run endurance} does.
 */
public final class Seeds {
  private static final long SEED = Long.parseLong(System.getProperty("whence.seed", "1"));

  private Seeds() {}

  /** Returns the seed, and prints the option that repeats it. */
  public static long seed() {
    System.out.println("-Dwhence.seed=" + SEED);
    return SEED;
  }

  public static Random random() {
    return new Random(seed());
  }
}
