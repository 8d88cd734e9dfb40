package io.whence.cli.options;

import io.whence.v1.IsolationLevel;
import picocli.CommandLine.Option;

/** The option that says which records count. Single-writer: filled by the parser. */
public final class IsolationOption {
  @Option(
      names = "--read-committed",
      description = "Exclude records of aborted and open transactions.")
  private boolean readCommitted;

  /** Returns which records count. */
  public IsolationLevel level() {
    return readCommitted
        ? IsolationLevel.ISOLATION_LEVEL_READ_COMMITTED
        : IsolationLevel.ISOLATION_LEVEL_READ_UNCOMMITTED;
  }

  /** Returns which records count, in words. */
  public String words() {
    return readCommitted ? "read committed" : "read uncommitted";
  }
}
