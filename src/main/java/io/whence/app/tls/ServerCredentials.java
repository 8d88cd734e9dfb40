package io.whence.app.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The contents of the TLS files. Two instances are equal if the files are unchanged. Immutable.
 *
 * @param certificate the chain, starting with the server's own certificate
 * @param clientCa the CAs of client certificates, or null without mutual TLS
 */
record ServerCredentials(PemFile certificate, PemFile key, @Nullable PemFile clientCa) {
  static final String CERTIFICATE = "whence.grpc.tls.certificate";
  static final String KEY = "whence.grpc.tls.key";
  static final String CLIENT_CA = "whence.grpc.tls.client-ca";
  private static final String ALIAS = "whence";
  private static final byte[] SAMPLE = {1, 2, 3, 4, 5, 6, 7, 8};

  /** Reads the files. Call {@link #check} before using the result. */
  static ServerCredentials read(TlsFiles files) throws TlsFileException {
    Path clientCa = files.clientCa();
    return new ServerCredentials(
        PemFile.read(CERTIFICATE, files.certificate()),
        PemFile.read(KEY, files.key()),
        clientCa == null ? null : PemFile.read(CLIENT_CA, clientCa));
  }

  /**
   * Verifies that the key matches the certificate, that every certificate in the chain is currently
   * valid and is followed by its issuer, and that at least one client CA is currently valid.
   */
  void check(Instant now) throws TlsFileException {
    List<X509Certificate> chain = certificate.certificates();
    for (int i = 0; i < chain.size(); i++) {
      requireValid(chain.get(i), now);
      if (i > 0 && !isIssuer(chain.get(i), chain.get(i - 1))) {
        throw certificate.error(
            "certificate "
                + (i + 1)
                + " is not the issuer of certificate "
                + i
                + "; put the server certificate first, followed by each issuer in order");
      }
    }
    requireMatchingKey(key.privateKey(), chain.get(0).getPublicKey());
    if (clientCa != null) {
      requireAnyValid(clientCa, now);
    }
  }

  private static boolean isIssuer(X509Certificate issuer, X509Certificate issued) {
    if (!issuer.getSubjectX500Principal().equals(issued.getIssuerX500Principal())) {
      return false;
    }
    try {
      issued.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false; // Same subject, but a different key.
    }
  }

  private void requireValid(X509Certificate cert, Instant now) throws TlsFileException {
    if (now.isAfter(cert.getNotAfter().toInstant())) {
      throw certificate.error("expired at " + cert.getNotAfter().toInstant());
    }
    if (now.isBefore(cert.getNotBefore().toInstant())) {
      throw certificate.error("is not valid before " + cert.getNotBefore().toInstant());
    }
  }

  private static void requireAnyValid(PemFile file, Instant now) throws TlsFileException {
    Instant earliestValidFrom = Instant.MAX;
    for (X509Certificate ca : file.certificates()) {
      Instant validFrom = ca.getNotBefore().toInstant();
      if (!now.isAfter(ca.getNotAfter().toInstant())) {
        if (!now.isBefore(validFrom)) {
          return;
        }
        earliestValidFrom = validFrom.isBefore(earliestValidFrom) ? validFrom : earliestValidFrom;
      }
    }
    throw file.error(
        earliestValidFrom.equals(Instant.MAX)
            ? "all its certificates have expired, so no client could connect"
            : "none of its certificates is valid before "
                + earliestValidFrom
                + ", so no client could connect");
  }

  /** Checks the key pair by signing and verifying sample data, which works for every key type. */
  private void requireMatchingKey(PrivateKey privateKey, PublicKey publicKey)
      throws TlsFileException {
    try {
      Signature signature = Signature.getInstance(signatureAlgorithm(privateKey));
      signature.initSign(privateKey);
      signature.update(SAMPLE);
      byte[] signed = signature.sign();
      signature.initVerify(publicKey);
      signature.update(SAMPLE);
      if (signature.verify(signed)) {
        return;
      }
    } catch (GeneralSecurityException e) {
      throw key.error(keyMismatchMessage(), e);
    }
    throw key.error(keyMismatchMessage());
  }

  private static String signatureAlgorithm(PrivateKey privateKey) {
    return switch (privateKey.getAlgorithm()) {
      case "RSA" -> "SHA256withRSA";
      case "EC" -> "SHA256withECDSA";
      default -> "EdDSA";
    };
  }

  private String keyMismatchMessage() {
    return "does not match the certificate in " + certificate.path();
  }

  /** Returns the earliest expiry in the chain. */
  Instant expiry() throws TlsFileException {
    return certificate.certificates().stream()
        .map(cert -> cert.getNotAfter().toInstant())
        .min(Comparator.naturalOrder())
        .orElseThrow();
  }

  /** Returns the latest expiry among the client CAs, or empty without mutual TLS. */
  Optional<Instant> clientCaExpiry() throws TlsFileException {
    return clientCa == null
        ? Optional.empty()
        : clientCa.certificates().stream()
            .map(cert -> cert.getNotAfter().toInstant())
            .max(Comparator.naturalOrder());
  }

  /**
   * Returns a key store, without a password, that holds the private key and the certificate chain.
   */
  KeyStore keyStore() throws TlsFileException {
    KeyStore store = emptyStore();
    try {
      store.setKeyEntry(
          ALIAS,
          key.privateKey(),
          new char[0],
          certificate.certificates().toArray(X509Certificate[]::new));
      return store;
    } catch (GeneralSecurityException e) {
      // The key store validates the chain. For example, it rejects duplicate certificates.
      throw certificate.error("cannot be used: " + e.getMessage(), e);
    }
  }

  /** Returns the client CAs, or null without mutual TLS. */
  @Nullable KeyStore trustStore() throws TlsFileException {
    if (clientCa == null) {
      return null;
    }
    KeyStore store = emptyStore();
    try {
      int number = 0;
      for (X509Certificate ca : clientCa.certificates()) {
        store.setCertificateEntry(ALIAS + number++, ca);
      }
      return store;
    } catch (GeneralSecurityException e) {
      throw clientCa.error("cannot be used: " + e.getMessage(), e);
    }
  }

  /**
   * Returns the certificates trusted for peer connections: this node's own chain and the client
   * CAs.
   */
  List<X509Certificate> peerTrustAnchors() throws TlsFileException {
    List<X509Certificate> anchors = new ArrayList<>(certificate.certificates());
    if (clientCa != null) {
      anchors.addAll(clientCa.certificates());
    }
    return anchors;
  }

  private static KeyStore emptyStore() {
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      return store;
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException(e); // No file is read, and every JDK supports PKCS12.
    }
  }
}
