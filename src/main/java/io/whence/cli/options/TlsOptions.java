package io.whence.cli.options;

import io.grpc.ChannelCredentials;
import io.grpc.TlsChannelCredentials;
import io.grpc.okhttp.OkHttpChannelBuilder;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.Format;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Configures TLS to a Whence server. Populated by picocli. */
final class TlsOptions implements ConditionalOptions {
  private static final String CA_OPTION = "--tls-ca";
  private static final String CERTIFICATE_OPTION = "--tls-cert";
  private static final String KEY_OPTION = "--tls-key";
  private static final String EXPECTED_CERTIFICATE_FORMAT = "PEM (-----BEGIN CERTIFICATE-----)";
  private static final String EXPECTED_KEY_FORMAT =
      "an unencrypted PKCS#8 key (-----BEGIN PRIVATE KEY-----); convert it with openssl"
          + " pkcs8 -topk8 -nocrypt";

  @Option(
      names = "--tls",
      defaultValue = "${env:WHENCE_TLS:-false}",
      // Without a fallback value, picocli sets a flag to the opposite of its default, so --tls
      // would disable TLS when WHENCE_TLS=true.
      fallbackValue = "true",
      description = "Connect with TLS. Implied by the other --tls options. Default: WHENCE_TLS.")
  private boolean tls;

  @Option(
      names = CA_OPTION,
      paramLabel = "FILE",
      defaultValue = "${env:WHENCE_TLS_CA:-}",
      description =
          "Trusted CA certificates (PEM). Default: WHENCE_TLS_CA, or the JVM's truststore.")
  private String ca = "";

  @Option(
      names = CERTIFICATE_OPTION,
      paramLabel = "FILE",
      defaultValue = "${env:WHENCE_TLS_CERT:-}",
      description = "Client certificate (PEM) for mutual TLS. Default: WHENCE_TLS_CERT.")
  private String certificate = "";

  @Option(
      names = KEY_OPTION,
      paramLabel = "FILE",
      defaultValue = "${env:WHENCE_TLS_KEY:-}",
      description = "Client private key (PEM, PKCS#8). Default: WHENCE_TLS_KEY.")
  private String key = "";

  @Option(
      names = "--tls-server-name",
      paramLabel = "NAME",
      defaultValue = "${env:WHENCE_TLS_SERVER_NAME:-}",
      description =
          "Host name to verify in the server's certificate. Default:"
              + " WHENCE_TLS_SERVER_NAME, or the host of --server.")
  private String serverName = "";

  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec command;

  /** Reads the certificate and key files. */
  Transport transport() {
    if (!tls && !isImpliedByOtherOptions()) {
      return Transport.PLAINTEXT;
    }
    TlsChannelCredentials.Builder credentials = TlsChannelCredentials.newBuilder();
    if (!ca.isEmpty()) {
      requireCertificates(CA_OPTION, ca);
      read(CA_OPTION, ca, () -> credentials.trustManager(new File(ca)));
    }
    if (certificate.isEmpty() != key.isEmpty()) {
      String missing = certificate.isEmpty() ? CERTIFICATE_OPTION : KEY_OPTION;
      throw new BadInputException(
          missing, missing + " is missing; specify both the certificate and its key");
    }
    if (!certificate.isEmpty()) {
      requireCertificates(CERTIFICATE_OPTION, certificate);
      read(
          CERTIFICATE_OPTION,
          certificate,
          () -> credentials.keyManager(new File(certificate), readableKeyFile(key)));
    }
    ChannelCredentials channelCredentials = credentials.build();
    if (!key.isEmpty()) {
      requireUsableKey(channelCredentials);
    }
    return new Transport(channelCredentials, serverName);
  }

  @Override
  public Stream<String> unusedOptionWarnings(Format format) {
    return ConditionalOptions.when(
        !tls
            && command != null
            && command.commandLine().getParseResult().hasMatchedOption("--tls")
            && isImpliedByOtherOptions(),
        "--tls=false has no effect, because another TLS option or variable implies TLS");
  }

  private boolean isImpliedByOtherOptions() {
    return !ca.isEmpty() || !certificate.isEmpty() || !key.isEmpty() || !serverName.isEmpty();
  }

  private static void requireCertificates(String option, String path) {
    read(
        option,
        path,
        () -> {
          try (InputStream file = new FileInputStream(path)) {
            if (!CertificateFactory.getInstance("X.509").generateCertificates(file).isEmpty()) {
              return option;
            }
          } catch (CertificateException e) {
            throw invalidFileError(
                option,
                path,
                "contains no certificate, or a malformed one",
                EXPECTED_CERTIFICATE_FORMAT);
          }
          throw invalidFileError(
              option, path, "contains no certificate", EXPECTED_CERTIFICATE_FORMAT);
        });
  }

  /**
   * Validates the private key by creating a channel builder, because gRPC does not parse the key
   * until a builder is created.
   */
  private void requireUsableKey(ChannelCredentials credentials) {
    try {
      OkHttpChannelBuilder unused = OkHttpChannelBuilder.forTarget("dns:///localhost", credentials);
    } catch (IllegalArgumentException e) {
      throw invalidFileError(
          KEY_OPTION, key, "contains no usable private key", EXPECTED_KEY_FORMAT);
    }
  }

  private static BadInputException invalidFileError(
      String option, String path, String problem, String expected) {
    return new BadInputException(
        option, option + " '" + path + "' " + problem + "; expected " + expected);
  }

  /**
   * Checks that the key file is readable. gRPC reads the key and the certificate in one call, so
   * its error would not identify the failing option.
   */
  private static File readableKeyFile(String path) {
    File file = new File(path);
    if (!file.canRead()) {
      throw new BadInputException(
          KEY_OPTION,
          KEY_OPTION + " '" + path + "' cannot be read; check the path and permissions");
    }
    return file;
  }

  private static void read(String option, String path, FileReadAction action) {
    try {
      action.read();
    } catch (IOException e) {
      throw new BadInputException(
          option, option + " '" + path + "' cannot be read: " + e.getMessage());
    }
  }

  @FunctionalInterface
  private interface FileReadAction {
    Object read() throws IOException;
  }
}
