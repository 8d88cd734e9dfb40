package io.whence.app.config;

import io.quarkus.runtime.LaunchMode;
import org.jboss.logging.Logger;

/** Aborts startup because of a configuration error. */
public final class StartupFailure {
  private static final Logger LOG = Logger.getLogger("io.whence");

  private StartupFailure() {}

  /**
   * Logs the problem and halts the JVM with exit code 1, which is safe because no resource that
   * needs closing is open yet. In Quarkus test and dev modes, returns an exception to throw
   * instead.
   *
   * @param problem the error message, starting with the key of the invalid setting
   */
  public static IllegalStateException of(String problem) {
    LOG.fatalf("not started: %s", problem);
    if (LaunchMode.current() == LaunchMode.NORMAL) {
      Runtime.getRuntime().halt(1);
    }
    return new IllegalStateException(problem);
  }
}
