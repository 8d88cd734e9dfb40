package io.whence.cli.options;

import io.whence.cli.output.BadInputException;
import io.whence.v1.IsolationLevel;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Selects the isolation level. A command-line option takes precedence over the {@code
 * --command-config} file, and the default is read uncommitted. Populated by picocli.
 */
public final class IsolationOption {
  enum Level {
    read_committed,
    read_uncommitted
  }

  @Option(
      names = "--read-committed",
      description = "Exclude records of aborted and open transactions.")
  private @Nullable Boolean readCommitted;

  @Option(
      names = "--isolation-level",
      paramLabel = "LEVEL",
      description =
          "read_committed or read_uncommitted. Default: isolation.level in --command-config, or"
              + " read_uncommitted.")
  private @Nullable Level selectedLevel;

  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec command;

  public IsolationLevel level() {
    return isReadCommitted()
        ? IsolationLevel.ISOLATION_LEVEL_READ_COMMITTED
        : IsolationLevel.ISOLATION_LEVEL_READ_UNCOMMITTED;
  }

  /** Returns the isolation level as text for table headings. */
  public String label() {
    return isReadCommitted() ? "read committed" : "read uncommitted";
  }

  private boolean isReadCommitted() {
    if (selectedLevel == null) {
      return readCommitted != null
          ? readCommitted
          : command != null && ServerlessOptions.isReadCommittedConfigured(command);
    }
    boolean committed = selectedLevel == Level.read_committed;
    if (readCommitted != null && readCommitted != committed) {
      throw new BadInputException(
          "--isolation-level",
          "--isolation-level "
              + selectedLevel
              + " contradicts --read-committed; remove one of them");
    }
    return committed;
  }
}
