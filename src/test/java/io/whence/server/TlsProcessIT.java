package io.whence.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.whence.testkit.CertificateAuthority;
import io.whence.testkit.CertificateAuthority.Issued;
import io.whence.testkit.Directories;
import io.whence.testkit.Tags;
import io.whence.v1.ListTopicsRequest;
import io.whence.v1.LogServiceGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests TLS and mutual TLS of the packaged server, with trusted and untrusted clients. */
@Tag(Tags.SLOW)
class TlsProcessIT {
  private static Path certificateDirectory;
  private static CertificateAuthority primaryCa;
  private static CertificateAuthority otherCa;
  private static Issued primaryServerCert;
  private static Issued otherServerCert;
  private static Issued expired;
  private static Issued notYetValid;
  private static Issued client;
  private static Issued otherCaClient;

  private Path data;
  private Path activeDirectory;

  @BeforeAll
  static void createCertificates() {
    certificateDirectory = Directories.temporary("whence-certificates");
    primaryCa = CertificateAuthority.create(certificateDirectory, "ours");
    otherCa = CertificateAuthority.create(certificateDirectory, "other");
    primaryServerCert = primaryCa.issue("first");
    otherServerCert = otherCa.issue("second");
    expired = primaryCa.issue("expired", "-startdate", "-3d", "-validity", "1");
    notYetValid = primaryCa.issue("later", "-startdate", "+3d", "-validity", "10");
    client = primaryCa.issue("client");
    otherCaClient = otherCa.issue("client");
  }

  @AfterAll
  static void deleteCertificates() {
    Directories.delete(certificateDirectory);
  }

  @BeforeEach
  void copyFiles() throws IOException {
    data = Directories.temporary("whence-tls");
    activeDirectory = Files.createDirectories(data.resolve("certificates"));
    installServerCertificate(primaryServerCert);
    replace(primaryCa.file(), "ca.pem");
  }

  @AfterEach
  void delete() {
    Directories.delete(data);
  }

  @Test
  void tls_servesClientsThatTrustTheServer() throws Exception {
    try (ServerProcess server = start()) {
      assertThat(server.log()).contains("mode=separate-server security=tls");
      try (Client trusting = new Client(server.grpcPort(), trusting(primaryCa))) {
        trusting.topic("orders", 1, 1_717_200_000_000L);
        assertThat(topics(trusting.channel)).isEqualTo(1);
      }
      assertRejected(server, InsecureChannelCredentials.create());
      assertRejected(server, trusting(otherCa));
      assertThat(server.log()).doesNotContain("\tat ");
    }
  }

  @Test
  void mutualTls_acceptsOnlyCertificatesSignedByTheClientCa() throws Exception {
    try (ServerProcess server = startMutual()) {
      assertThat(server.log()).contains("security=mutual-tls");
      assertServed(server, presenting(primaryCa, client));
      assertRejected(server, trusting(primaryCa));
      assertRejected(server, presenting(primaryCa, otherCaClient));
      assertRejected(server, InsecureChannelCredentials.create());
      assertThat(server.log()).doesNotContain("\tat ");
    }
  }

  @Test
  void certificateReload_affectsOnlyNewConnections() throws Exception {
    try (ServerProcess server = startMutual();
        Client open = new Client(server.grpcPort(), presenting(primaryCa, client))) {
      // The files change, but hold the same certificates.
      Files.writeString(
          activeDirectory.resolve("ca.pem"), Files.readString(primaryCa.file()) + "\n");
      awaitReloads(server, 1);
      assertServed(server, presenting(primaryCa, client));
      assertRejected(server, trusting(primaryCa));

      installServerCertificate(otherServerCert);
      awaitReloads(server, 2);
      assertThat(topics(open.channel)).isZero();
      assertServed(server, presenting(otherCa, client));
      assertRejected(server, presenting(primaryCa, client));
      assertRejected(server, trusting(otherCa));

      replace(otherCa.file(), "ca.pem");
      awaitReloads(server, 3);
      assertThat(topics(open.channel)).isZero();
      assertServed(server, presenting(otherCa, otherCaClient));
      assertRejected(server, presenting(otherCa, client));
      assertRejected(server, trusting(otherCa));
    }
  }

  @Test
  void reloadOfInvalidCertificateFiles_keepsOldCertificates() throws Exception {
    try (ServerProcess server = startMutual()) {
      // The certificate is replaced before its key.
      replace(otherServerCert.certificate(), "server.pem");
      await(() -> server.log().contains("does not match the certificate in"));
      assertServed(server, presenting(primaryCa, client));
      Files.writeString(activeDirectory.resolve("server.pem"), "nothing");
      await(() -> server.log().contains("contains no certificate"));
      Files.delete(activeDirectory.resolve("server.pem"));
      await(() -> server.log().contains("no such file"));
      assertServed(server, presenting(primaryCa, client));
      assertRejected(server, trusting(primaryCa));
      assertThat(server.log())
          .containsOnlyOnce("no such file")
          .doesNotContain("certificates reloaded", "\tat ");
      assertThat(server.metric("whence_tls_reload_failures_total")).isGreaterThanOrEqualTo(3);
      assertThat(server.metric("whence_tls_certificate_expires_seconds"))
          .as("keytool gives certificates 90 days")
          .isBetween(Duration.ofDays(88).toSeconds() * 1.0, Duration.ofDays(91).toSeconds() * 1.0);
      assertThat(server.metric("whence_tls_client_ca_expires_seconds"))
          .as("keytool gives CAs 90 days")
          .isBetween(Duration.ofDays(88).toSeconds() * 1.0, Duration.ofDays(91).toSeconds() * 1.0);

      installServerCertificate(otherServerCert);
      awaitReloads(server, 1);
      assertServed(server, presenting(otherCa, client));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "missing.pem | server.key | ca.pem | certificate: {missing.pem}: no such file",
        "server.key | server.key | ca.pem | certificate: {server.key}: contains no certificate;",
        "server.pem | missing.pem | ca.pem | key: {missing.pem}: no such file",
        "server.pem | server.pem | ca.pem | key: {server.pem}: contains no private key;",
        "server.pem | second.key | ca.pem | key: {second.key}: does not match the certificate in",
        "expired.pem | expired.key | ca.pem | certificate: {expired.pem}: expired at 20",
        "server.pem | server.key | server.key | client-ca: {server.key}: contains no certificate;",
        "server.pem | server.key | old-ca.pem | client-ca: {old-ca.pem}: all its certificates have",
        "server.pem | server.key | next-ca.pem | client-ca: {next-ca.pem}: none of its certificates",
      })
  void invalidTlsFile_failsStartupWithErrorNamingSettingFileAndCause(
      String certificate, String key, String clientCa, String problem) throws Exception {
    replace(otherServerCert.key(), "second.key");
    replace(expired.certificate(), "expired.pem");
    replace(expired.key(), "expired.key");
    Files.writeString(activeDirectory.resolve("old-ca.pem"), expired.own());
    Files.writeString(activeDirectory.resolve("next-ca.pem"), notYetValid.own());
    String expected =
        "not started: whence.grpc.tls."
            + problem.replace("{", activeDirectory + "/").replace("}", "");

    assertThat(ServerProcess.startupFailure(data, files(certificate, key, clientCa)))
        .containsOnlyOnce("FATAL")
        .contains(expected)
        .doesNotContain("\tat ");
  }

  private ServerProcess start() {
    return ServerProcess.start(
        data,
        "whence.grpc.tls.certificate=" + activeDirectory.resolve("server.pem"),
        "whence.grpc.tls.key=" + activeDirectory.resolve("server.key"));
  }

  private ServerProcess startMutual() {
    return ServerProcess.start(data, files("server.pem", "server.key", "ca.pem"));
  }

  private String[] files(String certificate, String key, String clientCa) {
    return new String[] {
      "whence.grpc.tls.certificate=" + activeDirectory.resolve(certificate),
      "whence.grpc.tls.key=" + activeDirectory.resolve(key),
      "whence.grpc.tls.client-ca=" + activeDirectory.resolve(clientCa),
      "whence.grpc.tls.reload=100ms",
    };
  }

  private void installServerCertificate(Issued issued) throws IOException {
    replace(issued.key(), "server.key");
    replace(issued.certificate(), "server.pem");
  }

  /** Replaces a file atomically, as certificate renewal tools do. */
  private void replace(Path source, String name) throws IOException {
    Path next = Files.copy(source, activeDirectory.resolve(name + ".next"));
    Files.move(next, activeDirectory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
  }

  private static void awaitReloads(ServerProcess server, int count) {
    await(() -> server.log().split("certificates reloaded: ", -1).length - 1 >= count);
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await()
        .pollInterval(Duration.ofMillis(20))
        .atMost(Duration.ofSeconds(60))
        .until(condition);
  }

  private static ChannelCredentials trusting(CertificateAuthority ca) throws IOException {
    return TlsChannelCredentials.newBuilder().trustManager(ca.file().toFile()).build();
  }

  private static ChannelCredentials presenting(CertificateAuthority ca, Issued identity)
      throws IOException {
    return TlsChannelCredentials.newBuilder()
        .trustManager(ca.file().toFile())
        .keyManager(identity.certificate().toFile(), identity.key().toFile())
        .build();
  }

  private static void assertServed(ServerProcess server, ChannelCredentials credentials)
      throws Exception {
    try (Client fresh = new Client(server.grpcPort(), credentials)) {
      assertThat(topics(fresh.channel)).isZero();
    }
  }

  private static void assertRejected(ServerProcess server, ChannelCredentials credentials)
      throws InterruptedException {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", server.grpcPort(), credentials).build();
    try {
      StatusRuntimeException failure = Client.failure(() -> topics(channel));
      assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    } finally {
      channel.shutdownNow();
      channel.awaitTermination(5, TimeUnit.SECONDS);
    }
  }

  private static int topics(ManagedChannel channel) {
    return LogServiceGrpc.newBlockingStub(channel)
        .withDeadlineAfter(60, TimeUnit.SECONDS)
        .listTopics(ListTopicsRequest.getDefaultInstance())
        .getTopicsCount();
  }
}
