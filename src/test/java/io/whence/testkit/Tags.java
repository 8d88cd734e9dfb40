package io.whence.testkit;

/** JUnit tags that move a test from {@code mvn verify} to {@code mvn verify -Pextended}. */
public final class Tags {
  /** Needs Go, Python, nginx or HAProxy. */
  public static final String EXTERNAL_TOOLS = "external-tools";

  /** Mounts a file system. */
  public static final String ROOT = "root";

  /** Runs for long: multi-broker clusters, outages, crash loops and scale tests. */
  public static final String SLOW = "slow";

  /** The longest outage, crash and oracle tests. Only {@code .ci/run endurance} runs them. */
  public static final String ENDURANCE = "endurance";

  /** A long campaign with its own command. Neither profile runs it. */
  public static final String CAMPAIGN = "campaign";

  private Tags() {}
}
