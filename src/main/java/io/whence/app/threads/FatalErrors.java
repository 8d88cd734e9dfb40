package io.whence.app.threads;

import io.quarkus.runtime.LaunchMode;
import java.lang.Thread.UncaughtExceptionHandler;
import org.jboss.logging.Logger;

/**
 * Handles uncaught throwables on background threads. An {@link Error} leaves the server in an
 * unknown state, so the process halts and its supervisor can restart it. Immutable.
 */
final class FatalErrors implements UncaughtExceptionHandler {
  /** The same exit code that the JVM uses for {@code -XX:+ExitOnOutOfMemoryError}. */
  static final int EXIT_CODE = 3;

  static final FatalErrors HANDLER = new FatalErrors();

  private static final Logger LOG = Logger.getLogger("io.whence");

  private FatalErrors() {}

  /**
   * Logs the failure. If it is an {@link Error}, also halts the process, except in Quarkus test and
   * dev modes.
   */
  @Override
  public void uncaughtException(Thread thread, Throwable failure) {
    if (!(failure instanceof Error)) {
      LOG.errorf(failure, "background thread failed: thread=%s", thread.getName());
      return;
    }
    try {
      LOG.fatalf(failure, "halting after a fatal error: thread=%s", thread.getName());
    } finally {
      if (LaunchMode.current() == LaunchMode.NORMAL) {
        Runtime.getRuntime().halt(EXIT_CODE);
      }
    }
  }
}
