package io.whence.cli.output;

/** The exit codes that {@code whence --help} lists. */
public final class ExitCode {
  /** The command succeeded. */
  public static final int SUCCESS = 0;

  /** Some partitions or queries failed, or writing to standard output failed. */
  public static final int SOME_FAILED = 1;

  /** The command line or the request is invalid, so a retry would fail too. */
  public static final int REJECTED = 2;

  /** No server could be reached. */
  public static final int UNREACHABLE = 3;

  /** The command ran without errors, but found no match in any partition. */
  public static final int NOTHING_FOUND = 4;

  /** The server was overloaded, timed out, is shutting down or had an internal error. */
  public static final int SERVER_FAILED = 5;

  /** The launcher script failed because Java or Maven is missing, or because the build failed. */
  public static final int NOT_STARTED = 6;

  private ExitCode() {}
}
