package io.whence.app;

import io.quarkus.runtime.LaunchMode;
import io.quarkus.runtime.Quarkus;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import io.whence.app.config.CheckedConfig;
import io.whence.app.config.EnvironmentChecks;
import io.whence.app.config.StartupFailure;
import io.whence.app.config.WhenceConfig;
import io.whence.app.server.GrpcServerHandle;
import io.whence.app.server.HealthTicker;
import io.whence.app.server.HttpApiServer;
import io.whence.app.threads.Workers;
import io.whence.grpc.ProtoWarmUp;
import io.whence.grpc.TimestampStreams;
import io.whence.model.Durations;
import io.whence.service.call.CallErrors;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Runs the steps of startup and shutdown in order. Sources open on a separate thread, so that the
 * health and metrics endpoints respond in the meantime. Shutdown marks the server as not ready,
 * ends streaming calls, waits for the other calls to finish, stops the workers and closes the
 * sources. Not thread-safe; Quarkus calls the startup and shutdown methods in sequence.
 */
@Singleton
class ServerLifecycle {
  private static final Logger LOG = Logger.getLogger("io.whence");
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  private final WhenceConfig config;
  private final GrpcServerHandle server;
  private final HealthTicker health;
  private final Workers workers;
  private final Sources sources;
  private final TimestampStreams streams;
  private final WatchTicker watches;
  private volatile boolean stopping;
  private @Nullable Thread startupThread;

  ServerLifecycle(
      CheckedConfig config,
      GrpcServerHandle server,
      HealthTicker health,
      Workers workers,
      Sources sources,
      TimestampStreams streams,
      WatchTicker watches) {
    this.config = config.values();
    this.server = server;
    this.health = health;
    this.workers = workers;
    this.sources = sources;
    this.streams = streams;
    this.watches = watches;
  }

  void onStart(@Observes StartupEvent event, WarmUp warmUp, HttpApiServer http) {
    health.markStarting();
    CallErrors.setLateFailureHandler(
        failure -> LOG.error("an error occurred in a call that had already completed", failure));
    List<String> problems =
        EnvironmentChecks.problems(
            System.getenv(), config.archive().keySet(), config.kafka().keySet());
    if (!problems.isEmpty()) {
      throw StartupFailure.of(String.join("; ", problems));
    }
    server
        .startupError()
        .ifPresent(
            problem -> {
              throw StartupFailure.of(
                  "whence.grpc.port: cannot listen on "
                      + config.grpc().host()
                      + ":"
                      + config.grpc().port()
                      + ": "
                      + problem);
            });
    LOG.infof(
        "gRPC listens: address=%s:%d mode=separate-server security=%s",
        config.grpc().host(), server.port(), server.security());
    if (LaunchMode.current() == LaunchMode.NORMAL) {
      requireHttpPort();
      StopSignals.install(() -> prepareShutdown(http));
    }
    watches.start();
    warmUp.register();
    startupThread = new Thread(this::openSources, "whence-start");
    startupThread.start();
  }

  /**
   * Checks that the HTTP port is free before Quarkus binds it, because the error from Quarkus would
   * not name the Whence setting.
   */
  private void requireHttpPort() {
    String host = config.http().host().orElse(config.grpc().host());
    int port = config.http().port();
    try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getByName(host))) {
      LOG.debugf("HTTP port is available: address=%s:%d", host, probe.getLocalPort());
    } catch (IOException e) {
      throw StartupFailure.of(
          "whence.http.port: cannot listen on " + host + ":" + port + ": " + e.getMessage());
    }
  }

  private void openSources() {
    try {
      LOG.debugf("protobuf warm-up finished: files=%d", ProtoWarmUp.run().size());
      sources.open();
      health.start();
    } catch (SourceNotOpenedException e) {
      failStartup(() -> LOG.fatalf("not started: %s", e.getMessage()));
    } catch (Exception e) {
      failStartup(() -> LOG.fatal("not started: a source could not be opened", e));
    } catch (Error e) {
      // After an error such as OutOfMemoryError, exit instead of never becoming ready.
      failStartup(() -> LOG.fatal("not started: a source could not be opened", e));
      throw e;
    }
  }

  private void failStartup(Runnable logFailure) {
    if (!stopping) {
      logFailure.run();
      Quarkus.asyncExit(1);
    }
  }

  /**
   * Marks the server as not ready, and keeps serving until load balancers have had time to notice.
   */
  private void prepareShutdown(HttpApiServer http) {
    stopServing();
    LOG.infof(
        "stopping: delay=%s grace=%s",
        Durations.format(config.shutdown().delay()), Durations.format(config.shutdown().grace()));
    try {
      Thread.sleep(config.shutdown().delay().toMillis());
      http.drain();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  void onStop(@Observes ShutdownEvent event) {
    stopping = true;
    List<Step> steps =
        List.of(
            new Step("report NOT_SERVING", this::stopServing),
            new Step("end streams", streams::drain),
            new Step("end watches", watches::stop),
            new Step("drain calls", () -> server.drain(config.shutdown().grace())),
            new Step("stop workers", () -> workers.stop(STOP_TIMEOUT)),
            new Step("stop opening sources", this::stopStartupThread),
            new Step("close sources", sources::close));
    steps.forEach(ServerLifecycle::run);
    LOG.info("stopped");
  }

  private void stopServing() {
    sources.stopServing();
    health.stop();
  }

  private void stopStartupThread() throws InterruptedException {
    Thread thread = startupThread;
    if (thread != null) {
      thread.interrupt();
      thread.join(STOP_TIMEOUT.toMillis());
    }
  }

  private static void run(Step step) {
    try {
      step.action().run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      LOG.warnf("shutdown interrupted: step=%s", step.name());
    } catch (Exception e) {
      LOG.errorf(e, "shutdown step failed, continuing: step=%s", step.name());
    }
  }

  /** A shutdown step. If it fails, the remaining steps still run. */
  private record Step(String name, Action action) {}

  @FunctionalInterface
  private interface Action {
    void run() throws Exception;
  }
}
