package io.whence.app.config;

import com.google.common.net.InternetDomainName;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;

/**
 * Validates the TLS settings, and rejects an unencrypted listener on a non-loopback address unless
 * the configuration explicitly allows plaintext. Not thread-safe.
 */
final class EncryptionChecks {
  private final List<String> problems = new ArrayList<>();
  private final GrpcConfig grpc;
  private final HttpConfig http;

  private EncryptionChecks(GrpcConfig grpc, HttpConfig http) {
    this.grpc = grpc;
    this.http = http;
  }

  /** Returns an error message for each invalid setting, starting with the setting's key. */
  static List<String> problems(GrpcConfig grpc, HttpConfig http) {
    EncryptionChecks checks = new EncryptionChecks(grpc, http);
    checks.checkTlsSettings(grpc.tls());
    checks.checkGrpcHost();
    checks.checkHttpHost();
    return List.copyOf(checks.problems);
  }

  private void checkTlsSettings(TlsConfig tls) {
    if (tls.peerName().filter(name -> !InternetDomainName.isValid(name)).isPresent()) {
      problems.add("whence.grpc.tls.peer-name: is not a host name; omit any port or wildcard");
    }
    if (tls.certificate().isPresent() && tls.key().isEmpty()) {
      problems.add("whence.grpc.tls.key: is missing; whence.grpc.tls.certificate requires it");
    }
    if (tls.certificate().isEmpty() && tls.key().isPresent()) {
      problems.add("whence.grpc.tls.certificate: is missing; whence.grpc.tls.key requires it");
    }
    if (tls.clientCa().isPresent() && tls.certificate().isEmpty() && tls.key().isEmpty()) {
      problems.add(
          "whence.grpc.tls.certificate: is missing; whence.grpc.tls.client-ca requires it");
    }
  }

  private void checkGrpcHost() {
    boolean remoteAccessAllowed = isEncrypted() || grpc.allowPlaintext();
    if (isReachableFromOtherMachines("whence.grpc.host", grpc.host()) && !remoteAccessAllowed) {
      problems.add(
          "whence.grpc.host: "
              + grpc.host()
              + " is reachable from other machines and the connection is not encrypted; set"
              + " whence.grpc.tls.certificate and whence.grpc.tls.key, set"
              + " whence.grpc.allow-plaintext=true, or use 127.0.0.1");
    }
  }

  private void checkHttpHost() {
    if (http.host().isEmpty() && !isEncrypted()) {
      return; // HTTP uses the gRPC host, which has already been checked.
    }
    String host = http.host().orElse(grpc.host());
    boolean remoteAccessAllowed =
        http.allowPlaintext() || (http.host().isEmpty() && grpc.allowPlaintext());
    if (isReachableFromOtherMachines("whence.http.host", host) && !remoteAccessAllowed) {
      problems.add(
          "whence.http.host: "
              + host
              + " is reachable from other machines, and health and metrics are not encrypted;"
              + " set whence.http.allow-plaintext=true or whence.http.host=127.0.0.1");
    }
  }

  private boolean isEncrypted() {
    return grpc.tls().certificate().isPresent();
  }

  private boolean isReachableFromOtherMachines(String key, String host) {
    try {
      return !InetAddress.getByName(host).isLoopbackAddress();
    } catch (UnknownHostException e) {
      String problem = key + ": cannot resolve '" + host + "'; use an address of this machine";
      if (key.equals("whence.grpc.host") || http.host().isPresent()) {
        problems.add(problem);
      }
      return false;
    }
  }
}
