package io.whence.cli.options;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.TlsServerCredentials;
import io.whence.cli.FakeServer;
import io.whence.cli.Invocation;
import io.whence.cli.output.ExitCode;
import io.whence.testkit.CertificateAuthority;
import io.whence.testkit.CertificateAuthority.Issued;
import io.whence.testkit.Directories;
import io.whence.v1.ListTopicsResponse;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.OptionSpec;

class TlsOptionsTest {
  private static Path directory;
  private static CertificateAuthority ca;
  private static CertificateAuthority untrustedCa;
  private static Issued serverIdentity;
  private static Issued clientIdentity;

  private FakeServer server;
  private StringWriter out;
  private StringWriter err;

  @BeforeAll
  static void createCertificates() {
    directory = Directories.temporary("whence-cli-tls");
    ca = CertificateAuthority.create(directory, "ours");
    untrustedCa = CertificateAuthority.create(directory, "other");
    serverIdentity = ca.issue("server");
    clientIdentity = ca.issue("client");
  }

  @AfterAll
  static void deleteCertificates() {
    Directories.delete(directory);
  }

  @BeforeEach
  void startServer() throws IOException {
    out = new StringWriter();
    err = new StringWriter();
    server =
        FakeServer.start(
            TlsServerCredentials.newBuilder()
                .keyManager(serverIdentity.certificate().toFile(), serverIdentity.key().toFile())
                .trustManager(ca.file().toFile())
                .clientAuth(TlsServerCredentials.ClientAuth.REQUIRE)
                .build());
    server.answer(ListTopicsResponse.getDefaultInstance());
  }

  @AfterEach
  void stopServer() {
    server.close();
  }

  @Test
  void mutualTlsServer_connectsOnlyWithAClientCertificate() {
    assertThat(run("--tls-ca", ca.file().toString(), "--tls-server-name", "localhost"))
        .as("no certificate")
        .isEqualTo(ExitCode.UNREACHABLE);
    assertThat(run(withCertificate("--tls-ca", ca.file().toString()))).as(err.toString()).isZero();
  }

  @Test
  void serverCertificateFromUntrustedCa_failsAndSuggestsTlsCaOption() {
    assertThat(run(withCertificate("--tls-ca", untrustedCa.file().toString())))
        .isEqualTo(ExitCode.UNREACHABLE);
    assertThat(err.toString())
        .contains("cannot connect to 127.0.0.1:", "trusted CAs (--tls-ca FILE)");
  }

  @Test
  void serverNameNotInCertificate_returnsUnreachableExitCode() {
    assertThat(
            run(
                withCertificate(
                    "--tls-ca", ca.file().toString(), "--tls-server-name", "elsewhere")))
        .isEqualTo(ExitCode.UNREACHABLE);
    assertThat(err.toString()).contains("elsewhere");
  }

  @Test
  void plaintextConnectionToTlsServer_returnsUnreachableExitCode() {
    assertThat(run()).isEqualTo(ExitCode.UNREACHABLE);
  }

  @Test
  void certificateWithoutKey_isRejected() {
    assertThat(run("--tls-cert", clientIdentity.certificate().toString()))
        .isEqualTo(ExitCode.REJECTED);
    assertThat(err.toString()).contains("--tls-key is missing");
  }

  @Test
  void missingCaOrKeyFile_errorNamesTheOptionAndFile() {
    assertThat(run("--tls-ca", "nowhere.pem")).isEqualTo(ExitCode.REJECTED);
    assertThat(run("--tls-cert", clientIdentity.certificate().toString(), "--tls-key", "lost.key"))
        .isEqualTo(ExitCode.REJECTED);
    assertThat(err.toString())
        .contains("--tls-ca 'nowhere.pem' cannot be read")
        .contains("--tls-key 'lost.key' cannot be read");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--tls-ca | nothing.pem | contains no certificate, or a malformed one",
        "--tls-ca | empty.pem | contains no certificate",
        "--tls-ca | damaged.pem | contains no certificate, or a malformed one",
        "--tls-cert | nothing.pem | contains no certificate, or a malformed one",
        "--tls-cert | other.key | contains no certificate, or a malformed one",
        "--tls-key | nothing.pem | contains no usable private key; expected an unencrypted",
        "--tls-key | pkcs1.key | contains no usable private key; expected an unencrypted",
        "--tls-key | encrypted.key | contains no usable private key; expected an",
        "--tls-key | damaged.key | contains no usable private key; expected an",
      })
  void invalidPemFile_errorNamesTheOptionTheFileAndTheExpectedFormat(
      String option, String name, String problem) throws IOException {
    Path file = Files.writeString(directory.resolve(name), invalidPem(name));

    assertThat(run(optionsWith(option, file.toString()))).isEqualTo(ExitCode.REJECTED);
    assertThat(err.toString())
        .contains(option + " '" + file + "' " + problem)
        .doesNotContain("report", "\tat ");
  }

  private static String[] optionsWith(String option, String file) {
    String certificate = clientIdentity.certificate().toString();
    return switch (option) {
      case "--tls-cert" ->
          new String[] {option, file, "--tls-key", clientIdentity.key().toString()};
      case "--tls-key" -> new String[] {"--tls-cert", certificate, option, file};
      default -> new String[] {option, file};
    };
  }

  private static String invalidPem(String name) throws IOException {
    String key = Files.readString(clientIdentity.key());
    return switch (name) {
      case "empty.pem" -> "";
      case "damaged.pem" -> "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";
      case "other.key" -> key;
      case "pkcs1.key" -> key.replace("PRIVATE KEY", "RSA PRIVATE KEY");
      case "encrypted.key" -> key.replace("PRIVATE KEY", "ENCRYPTED PRIVATE KEY");
      case "damaged.key" -> key.replaceFirst("\n.{8}", "\n");
      default -> "nothing";
    };
  }

  @Test
  void tlsOptionOrEnvironmentVariableOrBoth_enableTls() {
    assertThat(transport("true", "--tls")).isNotSameAs(Transport.PLAINTEXT);
    assertThat(transport("true")).isNotSameAs(Transport.PLAINTEXT);
    assertThat(transport("false", "--tls")).isNotSameAs(Transport.PLAINTEXT);
    assertThat(transport("false")).isSameAs(Transport.PLAINTEXT);
  }

  /** Returns the transport for these options when WHENCE_TLS is set. */
  private static Transport transport(String variable, String... options) {
    TlsOnlyCommand command = new TlsOnlyCommand();
    CommandLine line = new CommandLine(command);
    line.setDefaultValueProvider(
        option -> ((OptionSpec) option).longestName().equals("--tls") ? variable : null);
    line.parseArgs(options);
    return command.tls.transport();
  }

  /** A command that has these options only. */
  @Command
  private static final class TlsOnlyCommand {
    @Mixin private final TlsOptions tls = new TlsOptions();
  }

  private static String[] withCertificate(String... otherOptions) {
    String[] all = new String[otherOptions.length + 4];
    all[0] = "--tls-cert";
    all[1] = clientIdentity.certificate().toString();
    all[2] = "--tls-key";
    all[3] = clientIdentity.key().toString();
    System.arraycopy(otherOptions, 0, all, 4, otherOptions.length);
    return all;
  }

  private int run(String... options) {
    String[] all = new String[options.length + 3];
    all[0] = "topics";
    all[1] = "--timeout";
    all[2] = "10s";
    System.arraycopy(options, 0, all, 3, options.length);
    return Invocation.run(server.address(), out, err, all);
  }
}
