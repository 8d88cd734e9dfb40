package io.whence.time;

/** The disorder that a bounded search for late records allows for. */
public final class ClockSkew {
  /** The usual limit of the difference between producers' clocks, including their send delays. */
  public static final long ORDINARY_MS = 10_000;

  private ClockSkew() {}
}
