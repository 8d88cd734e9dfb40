package io.whence.app.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.ssl.SslContext;
import io.whence.testkit.CertificateAuthority;
import io.whence.testkit.CertificateAuthority.Issued;
import io.whence.testkit.Directories;
import io.whence.testkit.ManualClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStoreException;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a reload applies valid TLS files and rejects invalid ones. */
class GrpcTlsConfigurationTest {
  private static Path certificateDir;
  private static CertificateAuthority authority;
  private static CertificateAuthority sameNameAuthority;
  private static Issued validFor10Days;
  private static Issued validFor20Days;
  private static Issued validFor1000Days;
  private static Issued validIn5Days;

  @TempDir private Path serverDir;
  private final ManualClock clock = new ManualClock(System.currentTimeMillis());
  private final AtomicInteger failures = new AtomicInteger();
  private TlsFiles files;

  @BeforeAll
  static void createCertificates() throws IOException {
    certificateDir = Directories.temporary("whence-reloads");
    authority = CertificateAuthority.create(certificateDir, "ours");
    sameNameAuthority =
        CertificateAuthority.create(
            Files.createDirectories(certificateDir.resolve("namesake")), "ours");
    validFor10Days = authority.issue("first", "-validity", "10");
    validFor20Days = authority.issue("second", "-validity", "20");
    validFor1000Days = authority.issue("longer", "-validity", "1000");
    validIn5Days = authority.issue("later", "-startdate", "+5d", "-validity", "40");
  }

  @AfterAll
  static void deleteCertificates() {
    Directories.delete(certificateDir);
  }

  @BeforeEach
  void installInitialFiles() throws IOException {
    files = new TlsFiles(serverDir.resolve("server.pem"), serverDir.resolve("server.key"), null);
    installServerFiles(validFor10Days);
  }

  private void installServerFiles(Issued issued) throws IOException {
    Files.copy(issued.certificate(), files.certificate(), StandardCopyOption.REPLACE_EXISTING);
    Files.copy(issued.key(), files.key(), StandardCopyOption.REPLACE_EXISTING);
  }

  private GrpcTlsConfiguration open() throws TlsFileException {
    return GrpcTlsConfiguration.open(files, clock, failures::incrementAndGet);
  }

  private static Certificate servedCertificate(GrpcTlsConfiguration configuration)
      throws KeyStoreException {
    return configuration.getKeyStore().getCertificate("whence");
  }

  /** Installs a chain that passes validation but that a key store rejects. */
  private void installChainWithDuplicateIssuer() throws IOException {
    installServerFiles(validFor20Days);
    Files.writeString(
        files.certificate(),
        Files.readString(validFor20Days.certificate()) + Files.readString(authority.file()));
  }

  @Test
  void unchangedFiles_areNotReloaded() throws Exception {
    assertThat(open().reload()).isFalse();
    assertThat(failures).hasValue(0);
  }

  @Test
  void changedFiles_areReloaded() throws Exception {
    GrpcTlsConfiguration configuration = open();
    Certificate before = servedCertificate(configuration);
    installServerFiles(validFor20Days);

    assertThat(configuration.reload()).isTrue();
    assertThat(servedCertificate(configuration)).isNotEqualTo(before);
    assertThat(configuration.reload()).isFalse();
    assertThat(failures).hasValue(0);
  }

  @Test
  void reloadOfChainWithDuplicateIssuer_failsAndKeepsOldCertificate() throws Exception {
    GrpcTlsConfiguration configuration = open();
    Certificate before = servedCertificate(configuration);
    installChainWithDuplicateIssuer();

    assertThat(configuration.reload()).isFalse();
    assertThat(configuration.reload()).isFalse();
    assertThat(failures).hasValue(2);
    assertThat(servedCertificate(configuration)).isEqualTo(before);

    installServerFiles(validFor20Days);
    assertThat(configuration.reload()).isTrue();
    assertThat(failures).hasValue(2);
  }

  @Test
  void sslContext_changesOnlyWithASuccessfulReload() throws Exception {
    GrpcTlsConfiguration configuration = open();
    SslContext context = configuration.context();
    Object sessions = context.sessionContext();
    installChainWithDuplicateIssuer();
    assertThat(configuration.reload()).isFalse();
    assertThat(context.sessionContext()).isSameAs(sessions);

    installServerFiles(validFor20Days);
    assertThat(configuration.reload()).isTrue();
    assertThat(configuration.context()).isSameAs(context);
    assertThat(context.sessionContext()).isNotSameAs(sessions);
  }

  @Test
  void chainWhoseIssuerHasMatchingNameButWrongKey_isRejected() throws Exception {
    Files.writeString(
        files.certificate(), validFor10Days.own() + Files.readString(sameNameAuthority.file()));

    assertThatThrownBy(this::open)
        .isInstanceOf(TlsFileException.class)
        .hasMessageContaining("certificate 2 is not the issuer of certificate 1");
  }

  @Test
  void timeUntilCertificateExpiry_decreasesOverTimeAndUpdatesOnReload() throws Exception {
    GrpcTlsConfiguration configuration = open();
    Duration initialValidity = configuration.timeUntilExpiry();
    assertThat(initialValidity).isBetween(Duration.ofDays(9), Duration.ofDays(10));
    clock.advance(Duration.ofDays(11).toMillis());
    assertThat(configuration.timeUntilExpiry())
        .isEqualTo(initialValidity.minusDays(11))
        .isNegative();

    installServerFiles(validFor20Days);
    assertThat(configuration.reload()).isTrue();
    assertThat(configuration.timeUntilExpiry()).isBetween(Duration.ofDays(8), Duration.ofDays(9));
  }

  @Test
  void issuerExpiresBeforeServerCertificate_validityUsesIssuerExpiry() throws Exception {
    // keytool gives a CA 90 days, and lets it sign certificates that outlive it.
    installServerFiles(validFor1000Days);
    assertThat(open().timeUntilExpiry()).isBetween(Duration.ofDays(88), Duration.ofDays(91));
  }

  /** Uses these certificates as client CAs. Only their validity periods matter here. */
  private void useClientCas(Issued... issuers) throws IOException {
    Path ca = serverDir.resolve("ca.pem");
    StringBuilder pem = new StringBuilder();
    for (Issued issuer : issuers) {
      pem.append(issuer.own());
    }
    Files.writeString(ca, pem);
    files = new TlsFiles(files.certificate(), files.key(), ca);
  }

  @Test
  void reloadWithExpiredButUnchangedCertificateFiles_reportsNoFailure() throws Exception {
    useClientCas(validFor10Days);
    GrpcTlsConfiguration configuration = open();
    clock.advance(Duration.ofDays(11).toMillis());

    assertThat(configuration.reload()).isFalse();
    assertThat(failures).as("the files are unchanged").hasValue(0);
    assertThat(configuration.timeUntilClientCaExpiry().orElseThrow()).isNegative();

    Files.writeString(files.certificate(), Files.readString(validFor10Days.certificate()) + "\n");
    assertThat(configuration.reload()).isFalse();
    assertThat(failures).as("the changed files are also expired").hasValue(1);
  }

  @Test
  void timeUntilClientCaExpiry_usesLastCaToExpireAndUpdatesOnReload() throws Exception {
    assertThat(open().timeUntilClientCaExpiry()).isEmpty();
    useClientCas(validFor10Days);
    GrpcTlsConfiguration configuration = open();
    assertThat(configuration.timeUntilClientCaExpiry().orElseThrow())
        .isBetween(Duration.ofDays(9), Duration.ofDays(10));

    useClientCas(validFor10Days, validFor20Days);
    assertThat(configuration.reload()).isTrue();
    assertThat(configuration.timeUntilClientCaExpiry().orElseThrow())
        .isBetween(Duration.ofDays(19), Duration.ofDays(20));
  }

  @Test
  void expiredOrNotYetValidClientCa_isRejected() throws Exception {
    installServerFiles(validFor1000Days);
    useClientCas(validIn5Days);
    assertThatThrownBy(this::open)
        .isInstanceOf(TlsFileException.class)
        .hasMessageContainingAll("client-ca", "none of its certificates is valid before 20");

    useClientCas(validIn5Days, validFor10Days);
    GrpcTlsConfiguration configuration = open();
    useClientCas(validIn5Days);
    assertThat(configuration.reload()).isFalse();
    assertThat(failures).hasValue(1);

    clock.advance(Duration.ofDays(6).toMillis());
    assertThat(configuration.reload()).as("the CA has become valid").isTrue();
    clock.advance(Duration.ofDays(50).toMillis());
    assertThatThrownBy(this::open)
        .isInstanceOf(TlsFileException.class)
        .hasMessageContainingAll("client-ca", "all its certificates have expired");
  }
}
