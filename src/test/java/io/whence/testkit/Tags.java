package io.whence.testkit;

/**
 * JUnit tags that take a test out of {@code mvn verify}. CONTRIBUTING.md explains what runs them.
 */
public final class Tags {
  public static final String EXTERNAL_TOOLS = "external-tools";
  public static final String ROOT = "root";
  public static final String SLOW = "slow";
  public static final String ENDURANCE = "endurance";
  public static final String CAMPAIGN = "campaign";

  private Tags() {}
}
