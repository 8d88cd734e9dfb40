package io.whence.kafka.connection;

import com.google.common.base.Throwables;
import io.whence.kafka.ClientProperties;
import io.whence.kafka.ClientSecurity;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.ConnectionMode;
import org.apache.kafka.common.security.ssl.SslFactory;

/**
 * One version of a source's credentials. It needs no file once it is loaded.
 *
 * @param settings the client settings, with the values of config providers
 * @param channels Kafka's own builder, which holds the TLS context, the login and any plugins
 */
record LoadedCredentials(
    long version,
    Map<String, Object> settings,
    ChannelBuilder channels,
    Optional<Instant> certificateExpiry) {
  private static final Map<String, String> SIGNATURES =
      Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA");

  static LoadedCredentials first(Map<String, Object> settings) {
    try {
      AbstractConfig config = parse(settings);
      Optional<Instant> expiry = keyStore(config).flatMap(LoadedCredentials::expiry);
      return new LoadedCredentials(0, config.originals(), Channels.builder(config), expiry);
    } catch (RuntimeException e) {
      // The outer exceptions have only a generic message.
      throw new IllegalArgumentException(Throwables.getRootCause(e).getMessage(), e);
    }
  }

  /**
   * Loads the next version.
   *
   * @throws IllegalArgumentException if it is unusable; the message contains no secret
   */
  LoadedCredentials next(Map<String, Object> newSettings) {
    AbstractConfig config =
        attempt("a value has the wrong type or names a missing class", () -> parse(newSettings));
    AbstractConfig previous = parse(settings);
    // These checks also keep an empty or truncated file from turning security off.
    for (String key : List.of("security.protocol", "sasl.mechanism")) {
      if (!config.getString(key).equalsIgnoreCase(previous.getString(key))) {
        throw new IllegalArgumentException(key + " has changed; restore it, or restart the server");
      }
    }
    requireKept(
        config,
        "the brokers' CA",
        Set.of("ssl.truststore.location", "ssl.truststore.certificates"));
    requireKept(
        config,
        "the client's key or certificate",
        Set.of("ssl.keystore.location", "ssl.keystore.key"));
    Optional<KeyStore> keys =
        attempt(
            "cannot load the key store or trust store; check the files and their passwords",
            () -> keyStore(config));
    if (keys.isPresent()
        && !attempt("cannot use the client's key", () -> keysMatch(keys.get(), config))) {
      throw new IllegalArgumentException(
          "the client's key does not match its certificate; replace both");
    }
    return new LoadedCredentials(
        version + 1,
        config.originals(),
        attempt(
            "the login module failed; check sasl.jaas.config and the other sasl.* settings",
            () -> Channels.builder(config)),
        keys.flatMap(LoadedCredentials::expiry));
  }

  boolean hasPlugin() {
    return settings.containsKey("sasl.client.callback.handler.class")
        || settings.containsKey("ssl.engine.factory.class");
  }

  private void requireKept(AbstractConfig config, String what, Set<String> keys) {
    if (!Collections.disjoint(keys, settings.keySet())
        && Collections.disjoint(keys, config.originals().keySet())) {
      throw new IllegalArgumentException(
          what + " is missing or unreadable; restore it, or restart the server");
    }
  }

  /** Replaces the messages of Kafka and its plugins, which can quote part of a password. */
  private static <T> T attempt(String problem, Callable<T> step) {
    try {
      return step.call();
    } catch (Exception e) {
      throw new IllegalArgumentException(
          problem
              + " ("
              + rejectedKey(e).orElse(Throwables.getRootCause(e).getClass().getSimpleName())
              + ")");
    }
  }

  private static Optional<String> rejectedKey(Exception failure) {
    return AdminClientConfig.configNames().stream()
        .filter(
            key -> String.valueOf(failure.getMessage()).contains(" for configuration " + key + ":"))
        .findFirst();
  }

  private static AbstractConfig parse(Map<String, Object> settings) {
    return new AbstractConfig(
        AdminClientConfig.configDef(), ClientProperties.resolve(settings), false);
  }

  private static Optional<KeyStore> keyStore(AbstractConfig config) {
    if (!ClientSecurity.protocol(config.originals()).endsWith("SSL")) {
      return Optional.empty();
    }
    Map<String, Object> values = new HashMap<>(config.originals());
    values.putAll(config.values());
    try (SslFactory factory = new SslFactory(ConnectionMode.CLIENT)) {
      factory.configure(values);
      return Optional.ofNullable(factory.sslEngineFactory().keystore());
    } catch (UnsupportedOperationException e) {
      return Optional.empty(); // A plugin need not expose its keys.
    }
  }

  private static Optional<Instant> expiry(KeyStore store) {
    List<Instant> expiries = new ArrayList<>();
    try {
      for (String alias : Collections.list(store.aliases())) {
        for (Certificate certificate :
            Objects.requireNonNullElse(store.getCertificateChain(alias), new Certificate[0])) {
          if (certificate instanceof X509Certificate x509) {
            expiries.add(x509.getNotAfter().toInstant());
          }
        }
      }
    } catch (GeneralSecurityException e) {
      return Optional.empty(); // A plugin returned an uninitialized store.
    }
    return expiries.stream().min(Comparator.naturalOrder());
  }

  /** Detects a PEM key and certificate of which only one has been replaced so far. */
  private static boolean keysMatch(KeyStore store, AbstractConfig config)
      throws GeneralSecurityException {
    if (!"PEM".equals(config.getString("ssl.keystore.type"))
        || config.getClass("ssl.engine.factory.class") != null) {
      return true;
    }
    String alias = store.aliases().nextElement();
    Password password = config.getPassword("ssl.key.password");
    PrivateKey key =
        (PrivateKey) store.getKey(alias, password == null ? null : password.value().toCharArray());
    String algorithm = SIGNATURES.get(key.getAlgorithm());
    if (algorithm == null) {
      return true;
    }
    Signature signature = Signature.getInstance(algorithm);
    signature.initSign(key);
    byte[] signed = signature.sign();
    signature.initVerify(store.getCertificate(alias).getPublicKey());
    return signature.verify(signed);
  }

  @Override
  public String toString() {
    return "credentials version " + version; // The settings contain secrets.
  }
}
