package io.whence.app.tls;

import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.quarkus.tls.BaseTlsConfiguration;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The server's certificates, as an entry in Quarkus's TLS registry. Only validated files are used.
 * A reload rejects invalid files and logs each distinct cause once. Thread-safe.
 */
public final class GrpcTlsConfiguration extends BaseTlsConfiguration {
  /** The name of this configuration in the TLS registry. */
  public static final String NAME = "whence";

  private static final Logger LOG = Logger.getLogger("io.whence");
  private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

  private final TlsFiles files;
  private final InstantSource clock;
  private final Runnable onFailedReload;
  private final SwappableSslContext context;
  private final SwappableSslContext peerContext;
  private volatile ServerCredentials credentials;
  private volatile Instant expiry;
  private volatile Optional<Instant> clientCaExpiry;
  private String lastReloadError = "";

  private GrpcTlsConfiguration(TlsFiles files, InstantSource clock, Runnable onFailedReload)
      throws TlsFileException {
    this.files = files;
    this.clock = clock;
    this.onFailedReload = onFailedReload;
    this.credentials = ServerCredentials.read(files);
    credentials.check(clock.instant());
    this.expiry = credentials.expiry();
    this.clientCaExpiry = credentials.clientCaExpiry();
    this.context = new SwappableSslContext(forServer(credentials, credentials.trustStore()));
    this.peerContext = new SwappableSslContext(forPeers(credentials));
  }

  /**
   * Loads and validates the files.
   *
   * @param onFailedReload called after each reload that finds unusable files
   */
  public static GrpcTlsConfiguration open(
      TlsFiles files, InstantSource clock, Runnable onFailedReload) throws TlsFileException {
    return new GrpcTlsConfiguration(files, clock, onFailedReload);
  }

  /**
   * Returns the server context, which uses the new certificates after each successful {@link
   * #reload}.
   */
  public SslContext context() {
    return context;
  }

  /**
   * Returns the client context for connections to other Whence nodes (peers). It uses the new
   * certificates after each successful {@link #reload}.
   */
  public SslContext peerContext() {
    return peerContext;
  }

  /** Returns a server context that requests no client certificate, which the warm-up lacks. */
  public SslContext warmUpContext() {
    try {
      return forServer(credentials, null);
    } catch (TlsFileException e) {
      throw new IllegalStateException(e); // Unreachable: the files were validated on load.
    }
  }

  public boolean isMutual() {
    return files.isMutual();
  }

  @Override
  public String getName() {
    return NAME;
  }

  @Override
  public KeyStore getKeyStore() {
    try {
      return credentials.keyStore();
    } catch (TlsFileException e) {
      throw new IllegalStateException(e); // Unreachable: the files were validated on load.
    }
  }

  @Override
  public @Nullable KeyStore getTrustStore() {
    try {
      return credentials.trustStore();
    } catch (TlsFileException e) {
      throw new IllegalStateException(e); // Unreachable: the files were validated on load.
    }
  }

  /**
   * Returns the time until the server's certificate chain expires, which is negative after expiry.
   */
  public Duration timeUntilExpiry() {
    return Duration.between(clock.instant(), expiry);
  }

  /** Returns the time until the last client CA expires, or empty without mutual TLS. */
  public Optional<Duration> timeUntilClientCaExpiry() {
    return clientCaExpiry.map(end -> Duration.between(clock.instant(), end));
  }

  /**
   * Reloads the files if they have changed and are valid, and returns whether they were reloaded.
   * The new certificates apply to new connections. If the files are unchanged, their certificates
   * stay in use even after they expire. This method does not report expiry; use {@link
   * #timeUntilExpiry} for that.
   */
  @Override
  public synchronized boolean reload() {
    try {
      ServerCredentials loaded = ServerCredentials.read(files);
      if (!loaded.equals(credentials)) {
        loaded.check(clock.instant());
        install(loaded);
        return true;
      }
      lastReloadError = "";
    } catch (TlsFileException e) {
      reportFailedReload(String.valueOf(e.getMessage()));
    }
    return false;
  }

  /**
   * Switches to the new credentials. A failure changes nothing, so the next reload tries the files
   * again.
   */
  private void install(ServerCredentials loaded) throws TlsFileException {
    SslContext serverContext = forServer(loaded, loaded.trustStore());
    SslContext newPeerContext = forPeers(loaded);
    expiry = loaded.expiry();
    clientCaExpiry = loaded.clientCaExpiry();
    credentials = loaded;
    context.swap(serverContext);
    peerContext.swap(newPeerContext);
    lastReloadError = "";
    LOG.infof("certificates reloaded: file=%s expires=%s", files.certificate(), expiry);
  }

  private void reportFailedReload(String errorMessage) {
    onFailedReload.run();
    if (!errorMessage.equals(lastReloadError)) {
      LOG.warnf("certificates not reloaded, keeping the previous ones: %s", errorMessage);
      lastReloadError = errorMessage;
    }
  }

  private static SslContext forServer(ServerCredentials credentials, @Nullable KeyStore clientCas)
      throws TlsFileException {
    try {

      SslContextBuilder builder =
          GrpcSslContexts.configure(SslContextBuilder.forServer(keys(credentials)), SslProvider.JDK)
              .protocols(PROTOCOLS);
      if (clientCas != null) {
        TrustManagerFactory trust =
            TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(clientCas);
        builder.trustManager(trust).clientAuth(ClientAuth.REQUIRE);
      }
      return builder.build();
    } catch (GeneralSecurityException e) {
      throw credentials.key().error("cannot be used: " + e.getMessage(), e);
    } catch (SSLException e) {
      throw credentials.key().error("cannot be used: " + e.getMessage());
    }
  }

  private static SslContext forPeers(ServerCredentials credentials) throws TlsFileException {
    try {
      return GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
          .protocols(PROTOCOLS)
          .keyManager(keys(credentials))
          .trustManager(credentials.peerTrustAnchors())
          .build();
    } catch (GeneralSecurityException | SSLException e) {
      throw credentials.key().error("cannot be used: " + e.getMessage());
    }
  }

  private static KeyManagerFactory keys(ServerCredentials credentials)
      throws GeneralSecurityException, TlsFileException {
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(credentials.keyStore(), new char[0]);
    return keys;
  }
}
