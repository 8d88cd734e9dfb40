package io.whence.app;

import io.quarkus.runtime.Quarkus;
import java.util.concurrent.atomic.AtomicBoolean;
import sun.misc.Signal;

/**
 * Handles SIGTERM and SIGINT with a graceful shutdown and exit code 0, instead of the JVM's default
 * exit codes 143 and 130. Thread-safe.
 */
final class StopSignals {
  private static final AtomicBoolean STOPPING = new AtomicBoolean();

  private StopSignals() {}

  /**
   * Installs the signal handlers. On the first signal, {@code beforeStop} runs on its own thread
   * while the server still accepts calls.
   */
  static void install(Runnable beforeStop) {
    Signal.handle(new Signal("TERM"), signal -> stop(beforeStop));
    Signal.handle(new Signal("INT"), signal -> stop(beforeStop));
  }

  private static void stop(Runnable beforeStop) {
    if (!STOPPING.compareAndSet(false, true)) {
      return; // Shutdown is already in progress.
    }
    Thread shutdownThread =
        new Thread(
            () -> {
              try {
                beforeStop.run();
              } finally {
                Quarkus.asyncExit(0);
              }
            },
            "whence-stop");
    shutdownThread.start();
  }
}
