package io.whence.app.config;

import io.quarkus.runtime.LaunchMode;
import org.jboss.logging.Logger;

/** Aborts startup because of a configuration error. */
public final class StartupFailure {
  private static final Logger LOG = Logger.getLogger("io.whence");

  private StartupFailure() {}

  /**
   * Logs one line and halts with exit code 1; nothing that needs closing is open yet. Returns only
   * in tests.
   *
   * @param problem starts with the invalid setting
   */
  public static IllegalStateException of(String problem) {
    LOG.fatalf("not started: %s", problem);
    if (LaunchMode.current() == LaunchMode.NORMAL) {
      Runtime.getRuntime().halt(1);
    }
    return new IllegalStateException(problem);
  }
}
