package io.whence.app.server;

import io.netty.handler.ssl.SslContext;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.tls.TlsConfigurationRegistry;
import io.quarkus.tls.runtime.TlsCertificateUpdater;
import io.vertx.core.Vertx;
import io.whence.app.config.CheckedConfig;
import io.whence.app.config.StartupFailure;
import io.whence.app.config.TlsConfig;
import io.whence.app.tls.GrpcTlsConfiguration;
import io.whence.app.tls.TlsFileException;
import io.whence.app.tls.TlsFiles;
import io.whence.ops.TlsMetrics;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Registers the server's certificates with Quarkus's TLS registry and schedules their periodic
 * reload. Thread-safe.
 */
@Singleton
class GrpcTls {
  private final Duration reloadInterval;
  private final Vertx vertx;
  private final @Nullable GrpcTlsConfiguration configuration;
  private @Nullable TlsCertificateUpdater updater;

  GrpcTls(
      CheckedConfig checkedConfig,
      TlsConfigurationRegistry registry,
      Vertx vertx,
      InstantSource clock,
      TlsMetrics metrics) {
    TlsConfig config = checkedConfig.values().grpc().tls();
    this.reloadInterval = config.reload();
    this.vertx = vertx;
    this.configuration = config.certificate().isPresent() ? open(config, clock, metrics) : null;
    metrics.registerGauges(this::secondsUntilExpiry, this::clientCaSecondsUntilExpiry);
    if (configuration != null) {
      registry.register(GrpcTlsConfiguration.NAME, configuration);
    }
  }

  private static GrpcTlsConfiguration open(
      TlsConfig config, InstantSource clock, TlsMetrics metrics) {
    TlsFiles files =
        new TlsFiles(
            config.certificate().orElseThrow(),
            config.key().orElseThrow(),
            config.clientCa().orElse(null));
    try {
      return GrpcTlsConfiguration.open(files, clock, metrics::reloadFailed);
    } catch (TlsFileException e) {
      throw StartupFailure.of(String.valueOf(e.getMessage()));
    }
  }

  /** Returns the server context, or empty without TLS. */
  Optional<SslContext> context() {
    return Optional.ofNullable(configuration).map(GrpcTlsConfiguration::context);
  }

  /** Returns the client context for connections to other Whence nodes, or empty without TLS. */
  Optional<SslContext> peerContext() {
    return Optional.ofNullable(configuration).map(GrpcTlsConfiguration::peerContext);
  }

  Optional<SslContext> warmUpContext() {
    return Optional.ofNullable(configuration).map(GrpcTlsConfiguration::warmUpContext);
  }

  private double secondsUntilExpiry() {
    return configuration == null ? Double.NaN : configuration.timeUntilExpiry().toSeconds();
  }

  private double clientCaSecondsUntilExpiry() {
    Optional<Duration> validity =
        Optional.ofNullable(configuration).flatMap(GrpcTlsConfiguration::timeUntilClientCaExpiry);
    return validity.isEmpty() ? Double.NaN : validity.get().toSeconds();
  }

  /** Returns the security mode for the startup log. */
  String mode() {
    if (configuration == null) {
      return "plaintext";
    }
    return configuration.isMutual() ? "mutual-tls" : "tls";
  }

  synchronized void onStart(@Observes StartupEvent event) {
    if (configuration != null) {
      updater = new TlsCertificateUpdater(vertx);
      updater.add(GrpcTlsConfiguration.NAME, configuration, reloadInterval);
    }
  }

  synchronized void onStop(@Observes ShutdownEvent event) {
    if (updater != null) {
      updater.close();
    }
  }
}
