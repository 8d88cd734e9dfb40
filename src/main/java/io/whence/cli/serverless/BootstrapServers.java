package io.whence.cli.serverless;

import com.google.common.base.Preconditions;
import com.google.common.net.HostAndPort;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.BrokerUnreachableException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The brokers in {@code --bootstrap-server}. Thread safety: immutable. */
record BootstrapServers(List<HostAndPort> addresses) {
  private static final int DEFAULT_PORT = 9092;
  private static final int CONNECT_TIMEOUT_MS = 500;

  static BootstrapServers parse(String text) {
    return new BootstrapServers(
        Stream.of(text.split(",", -1)).map(BootstrapServers::address).toList());
  }

  private static HostAndPort address(String text) {
    try {
      // Kafka's tools also accept a listener name, as in SASL_SSL://host:9093.
      HostAndPort address =
          HostAndPort.fromString(text.strip().replaceFirst("^\\w+://", ""))
              .requireBracketsForIPv6()
              .withDefaultPort(DEFAULT_PORT);
      Preconditions.checkArgument(address.getPort() > 0 && address.getHost().matches("[\\w.:%-]+"));
      return address;
    } catch (IllegalArgumentException e) {
      throw new BadInputException(
          "--bootstrap-server",
          "--bootstrap-server '"
              + text
              + "' is not HOST:PORT; separate several brokers with commas");
    }
  }

  /**
   * Throws if every address refuses or is unknown. Kafka's client would retry until its timeout.
   */
  void requireReachable() {
    List<String> failures = new ArrayList<>();
    for (HostAndPort address : addresses) {
      Optional<String> failure = probe(address);
      if (failure.isEmpty()) {
        return;
      }
      failures.add(address + " (" + failure.get() + ")");
    }
    throw new BrokerUnreachableException(
        "cannot connect to Kafka at " + String.join(", ", failures));
  }

  private static Optional<String> probe(HostAndPort address) {
    String failure = "";
    try {
      for (InetAddress host : InetAddress.getAllByName(address.getHost())) {
        try (Socket socket = new Socket()) {
          socket.connect(new InetSocketAddress(host, address.getPort()), CONNECT_TIMEOUT_MS);
          return Optional.empty();
        } catch (SocketTimeoutException e) {
          return Optional.empty(); // It may only be slow.
        } catch (IOException e) {
          failure = String.valueOf(e.getMessage());
        }
      }
    } catch (UnknownHostException e) {
      failure = "unknown host";
    }
    return Optional.of(failure);
  }

  @Override
  public String toString() {
    return addresses.stream().map(HostAndPort::toString).collect(Collectors.joining(","));
  }
}
