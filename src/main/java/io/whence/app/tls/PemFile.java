package io.whence.app.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The contents of a PEM file with certificates or a private key. Immutable.
 *
 * @param setting the setting that names the file, for error messages
 * @param text the contents, which must never be logged
 */
record PemFile(String setting, Path path, String text) {
  private static final long MAX_BYTES = 1 << 20;
  private static final Pattern CERTIFICATE = block("CERTIFICATE");
  private static final Pattern KEY = block("PRIVATE KEY");
  private static final Pattern UNSUPPORTED_KEY =
      Pattern.compile("-----BEGIN ((?:RSA|EC|DSA|ENCRYPTED) PRIVATE KEY)-----");
  private static final List<String> KEY_ALGORITHMS = List.of("RSA", "EC", "EdDSA");

  static PemFile read(String setting, Path path) throws TlsFileException {
    try {
      if (Files.isRegularFile(path) && Files.size(path) > MAX_BYTES) {
        throw new TlsFileException(setting, path, "is larger than 1 MiB; expected a PEM file");
      }
      // ISO 8859-1 decodes any byte, so a binary file is reported later as not being PEM.
      return new PemFile(setting, path, Files.readString(path, StandardCharsets.ISO_8859_1));
    } catch (NoSuchFileException e) {
      throw error(setting, path, "no such file", e);
    } catch (IOException e) {
      throw error(setting, path, "cannot be read: " + e.getMessage(), e);
    }
  }

  /** Returns at least one certificate, in file order. */
  List<X509Certificate> certificates() throws TlsFileException {
    List<X509Certificate> certificates = new ArrayList<>();
    Matcher block = CERTIFICATE.matcher(text);
    while (block.find()) {
      certificates.add(certificate(decodeBase64(block.group(1))));
    }
    if (certificates.isEmpty()) {
      throw error("contains no certificate; expected PEM (-----BEGIN CERTIFICATE-----)");
    }
    return List.copyOf(certificates);
  }

  private X509Certificate certificate(byte[] encoded) throws TlsFileException {
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      return (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(encoded));
    } catch (CertificateException e) {
      throw error(setting, path, "contains a malformed certificate", e);
    }
  }

  PrivateKey privateKey() throws TlsFileException {
    Matcher block = KEY.matcher(text);
    if (!block.find()) {
      Matcher unsupportedKey = UNSUPPORTED_KEY.matcher(text);
      throw error(
          unsupportedKey.find()
              ? "contains an "
                  + unsupportedKey.group(1)
                  + "; convert it to unencrypted PKCS#8 with openssl pkcs8 -topk8 -nocrypt"
              : "contains no private key; expected PKCS#8 PEM (-----BEGIN PRIVATE KEY-----)");
    }
    PKCS8EncodedKeySpec encoded = new PKCS8EncodedKeySpec(decodeBase64(block.group(1)));
    for (String algorithm : KEY_ALGORITHMS) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(encoded);
      } catch (InvalidKeySpecException e) {
        continue; // The key uses another algorithm or is corrupt.
      } catch (NoSuchAlgorithmException e) {
        throw new IllegalStateException(e);
      }
    }
    throw error("contains a malformed or unsupported key; use RSA, EC or Ed25519");
  }

  private byte[] decodeBase64(String base64) throws TlsFileException {
    try {
      return Base64.getMimeDecoder().decode(base64);
    } catch (IllegalArgumentException e) {
      throw error(setting, path, "contains invalid Base64 between BEGIN and END", e);
    }
  }

  TlsFileException error(String problem) {
    return new TlsFileException(setting, path, problem);
  }

  TlsFileException error(String problem, GeneralSecurityException cause) {
    return error(setting, path, problem, cause);
  }

  private static TlsFileException error(
      String setting, Path path, String problem, Exception cause) {
    TlsFileException exception = new TlsFileException(setting, path, problem);
    exception.initCause(cause);
    return exception;
  }

  private static Pattern block(String label) {
    return Pattern.compile(
        "-----BEGIN " + label + "-----([A-Za-z0-9+/=\\s]+)-----END " + label + "-----");
  }

  @Override
  public String toString() {
    return "PemFile[" + setting + ", " + path + "]";
  }
}
