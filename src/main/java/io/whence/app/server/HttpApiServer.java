package io.whence.app.server;

import io.netty.handler.ssl.SslContext;
import io.quarkus.vertx.http.HttpServerOptionsCustomizer;
import io.vertx.core.Vertx;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.spi.tls.SslContextFactory;
import io.vertx.ext.web.Router;
import io.whence.app.config.CheckedConfig;
import io.whence.app.config.GrpcConfig;
import io.whence.app.config.HttpConfig;
import io.whence.app.config.HttpExposure;
import io.whence.app.config.StartupFailure;
import io.whence.http.HttpApi;
import io.whence.model.Failures;
import io.whence.ops.CallMetrics;
import io.whence.service.Operations;
import io.whence.service.access.AccessControl;
import io.whence.service.call.Dispatcher;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;
import org.eclipse.microprofile.config.Config;
import org.jboss.logging.Logger;

/**
 * Serves the HTTP API and the console, either on the port for health and metrics or on a separate
 * HTTPS port that shares the gRPC server's TLS context. Thread-safe.
 */
@Singleton
public class HttpApiServer implements HttpServerOptionsCustomizer {
  private static final Logger LOG = Logger.getLogger("io.whence");
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(3);
  private static final String NOT_SERVED_MESSAGE =
      "The console is not served on this port. See the setting whence.http.api.\n";

  private final GrpcConfig grpc;
  private final HttpConfig http;
  private final HttpExposure exposure;
  private final Vertx vertx;
  private final HttpApi api;

  HttpApiServer(
      CheckedConfig config,
      Config rawConfig,
      Vertx vertx,
      Dispatcher dispatcher,
      CallMetrics metrics) {
    this.grpc = config.values().grpc();
    this.http = config.values().http();
    String httpHost = rawConfig.getValue("quarkus.http.host", String.class);
    this.exposure = HttpExposure.of(grpc, http, httpHost);
    if (exposure == HttpExposure.NEEDS_TLS) {
      throw StartupFailure.of(
          "whence.http.api: "
              + httpHost
              + " is reachable from other machines and the connection is not encrypted; set"
              + " whence.grpc.tls.certificate and whence.grpc.tls.key, or set"
              + " whence.grpc.allow-plaintext=true");
    }
    this.vertx = vertx;
    this.api =
        new HttpApi(
            dispatcher,
            metrics::recordCompletedCall,
            grpc.maxInboundMessageSize().asLongValue(),
            config.values().limits().streamStall());
  }

  void onRouter(
      @Observes Router httpRouter,
      Operations operations,
      AccessControl access,
      GrpcTls tls,
      InstantSource clock) {
    List<String> hosts = http.allowedHosts().orElse(List.of());
    if (exposure == HttpExposure.HTTP_PORT) {
      api.mount(httpRouter, operations, access, hosts, clock);
      return;
    }
    httpRouter
        .get("/")
        .handler(
            route ->
                route
                    .response()
                    .setStatusCode(404)
                    .putHeader("Content-Type", "text/plain")
                    .end(NOT_SERVED_MESSAGE));
    if (exposure == HttpExposure.TLS_PORT) {
      Router httpsRouter = Router.router(vertx);
      api.mount(httpsRouter, operations, access, hosts, clock);
      listen(httpsRouter, tls);
    }
  }

  /**
   * Raises the HTTP header size limits to the gRPC server's limit, because a JWT that lists many
   * groups exceeds the default limits.
   */
  @Override
  public void customizeHttpServer(HttpServerOptions options) {
    int bytes = (int) grpc.maxInboundMetadataSize().asLongValue();
    Http2Settings http2 = options.getInitialSettings();
    options.setMaxHeaderSize(Math.max(bytes, options.getMaxHeaderSize()));
    http2.setMaxHeaderListSize(Math.max(bytes, http2.getMaxHeaderListSize()));
  }

  /** Lets running calls finish. Must be called before Quarkus closes the HTTP connections. */
  public void drain() throws InterruptedException {
    if (!api.drain(DRAIN_TIMEOUT)) {
      LOG.info("stopping with HTTP calls still running");
    }
  }

  private void listen(Router router, GrpcTls tls) {
    HttpServerOptions options =
        new HttpServerOptions()
            .setSsl(true)
            .setUseAlpn(true)
            .setKeyCertOptions(noKeys())
            .setSslEngineOptions(new SharedContext(tls.context().orElseThrow()));
    customizeHttpServer(options);
    try {
      HttpServer server =
          vertx
              .createHttpServer(options.setHost(grpc.host()).setPort(http.tlsPort()))
              .requestHandler(router)
              .connectionHandler(this::enforceMaxConnectionAge)
              .exceptionHandler(failure -> LOG.debug("HTTPS connection failed", failure))
              .listen()
              .toCompletionStage()
              .toCompletableFuture()
              .join();
      LOG.infof(
          "HTTPS listens: address=%s:%d security=%s", grpc.host(), server.actualPort(), tls.mode());
    } catch (CompletionException e) {
      throw StartupFailure.of(
          "whence.http.tls-port: cannot listen on "
              + grpc.host()
              + ":"
              + http.tlsPort()
              + ": "
              + Failures.unwrap(e).getMessage());
    }
  }

  /** Vert.x requires key options even though the shared context never uses them. */
  private static KeyCertOptions noKeys() {
    try {
      KeyManagerFactory keys =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      keys.init(null, null);
      return KeyCertOptions.wrap(keys);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Closes a connection at the maximum connection age. The client must then repeat the TLS
   * handshake, so a replaced client CA takes effect as it does for gRPC.
   */
  private void enforceMaxConnectionAge(HttpConnection connection) {
    long graceMs = Math.max(1, grpc.maxConnectionAgeGrace().toMillis());
    long timer =
        vertx.setTimer(
            Math.max(1, grpc.maxConnectionAge().toMillis()),
            id -> {
              try {
                connection.shutdown(graceMs, TimeUnit.MILLISECONDS);
              } catch (UnsupportedOperationException unsupportedOnHttp1) {
                vertx.setTimer(graceMs, timerId -> connection.close());
              }
            });
    connection.closeHandler(closed -> vertx.cancelTimer(timer));
  }

  /**
   * Makes the HTTPS port use the gRPC server's TLS context, including its certificates, client
   * authentication and reloading.
   */
  private static final class SharedContext extends JdkSSLEngineOptions {
    private final SslContext context;

    SharedContext(SslContext context) {
      this.context = context;
    }

    @Override
    public SharedContext copy() {
      return this;
    }

    @Override
    public SslContextFactory sslContextFactory() {
      return () -> context;
    }
  }
}
