package io.whence.cli.demo;

import grpc.health.v1.HealthOuterClass.HealthCheckRequest;
import grpc.health.v1.HealthOuterClass.HealthCheckResponse;
import io.whence.cli.options.Client;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.CallFailedException;
import io.whence.v1.ListTopicsRequest;
import io.whence.v1.SourceInfo;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A Whence server that the demo runs on a loopback port. */
record DemoServer(DemoProcess process, int port, int httpPort) {
  static final String LAUNCHER = System.getProperty("whence.launcher", "./whence");

  /** Starts {@code whence serve} with the given additional options. Port 0 selects a free port. */
  static DemoServer start(DemoProcess process, int requestedPort, List<String> options)
      throws IOException {
    int port;
    InetAddress loopback = InetAddress.getLoopbackAddress();
    int httpPort;
    try (ServerSocket grpc = bind(requestedPort);
        ServerSocket http = new ServerSocket(0, 1, loopback)) {
      port = grpc.getLocalPort();
      httpPort = http.getLocalPort();
    }
    List<String> command = new ArrayList<>();
    command.addAll(List.of(LAUNCHER, "serve"));
    command.addAll(List.of("--data", process.directory().resolve("data").toString()));
    command.addAll(List.of("--bind", "127.0.0.1", "--port", String.valueOf(port)));
    command.addAll(List.of("--http-port", String.valueOf(httpPort)));
    command.addAll(options);
    process.start(command);
    return new DemoServer(process, port, httpPort);
  }

  String address() {
    return "localhost:" + port;
  }

  String consoleUrl() {
    return "http://localhost:" + httpPort + "/";
  }

  void awaitReady() throws IOException, InterruptedException {
    try (Client client = Client.open(address(), Duration.ofSeconds(2))) {
      process.awaitReady("the server", () -> isReady(client));
    }
  }

  static ServerSocket bind(int port) throws IOException {
    try {
      return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    } catch (IOException | IllegalArgumentException e) {
      throw new BadInputException(
          "--port",
          "port "
              + port
              + " is unavailable ("
              + e.getMessage()
              + "); omit --port to use any free port");
    }
  }

  private boolean isReady(Client client) {
    if (!isListening(port)) {
      return false;
    }
    try {
      HealthCheckResponse health =
          client.health(h -> h.check(HealthCheckRequest.getDefaultInstance()));
      return health.getStatus() == HealthCheckResponse.ServingStatus.SERVING
          && client
              .log(log -> log.listTopics(ListTopicsRequest.getDefaultInstance()))
              .getSourcesList()
              .stream()
              .allMatch(SourceInfo::getReady);
    } catch (CallFailedException e) {
      return false;
    }
  }

  static boolean isListening(int port) {
    try (Socket socket = new Socket("127.0.0.1", port)) {
      return socket.isConnected();
    } catch (IOException e) {
      return false;
    }
  }
}
