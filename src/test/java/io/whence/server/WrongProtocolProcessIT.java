package io.whence.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.testkit.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLServerSocketFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the packaged server with a sidecar's heap against a TLS listener that it does not expect.
 */
class WrongProtocolProcessIT {
  @Test
  void tlsListenerAppearsAfterStartup_serverStaysUpAndNamesTheSetting(@TempDir Path directory)
      throws Exception {
    int port = FreePorts.next();
    List<String> settings =
        new ArrayList<>(
            List.of(
                "whence.embedded.enabled=false",
                "whence.cluster.name=test",
                "whence.grpc.port=" + FreePorts.next()));
    String login =
        "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.username=a\nsasl.password=b";
    for (var file : Map.of("empty", "", "sasl", login).entrySet()) {
      String prefix = "whence.kafka." + file.getKey();
      settings.add(prefix + ".bootstrap=127.0.0.1:" + port);
      settings.add(prefix + ".request-timeout=1s");
      settings.add(
          prefix
              + ".client-properties="
              + Files.writeString(directory.resolve(file.getKey()), file.getValue()));
    }
    try (ServerProcess server =
        ServerProcess.launch(
            List.of("-Xmx128m", "-XX:+ExitOnOutOfMemoryError"),
            directory.resolve("data"),
            settings.toArray(String[]::new))) {
      awaitLog(server, "did not accept the connection", "Listening on: ");
      try (ServerSocket listener =
          SSLServerSocketFactory.getDefault()
              .createServerSocket(port, 50, InetAddress.getByName("127.0.0.1"))) {
        AtomicInteger alerts = new AtomicInteger();
        new Thread(() -> accept(listener, alerts)).start();

        awaitLog(server, "set security.protocol=SSL", "set security.protocol=SASL_SSL");
        await().until(() -> alerts.get() > 30 || !server.isAlive());

        assertThat(server.get("/q/health/live").statusCode()).isEqualTo(200);
        assertThat(server.get("/q/health/ready").statusCode()).isEqualTo(503);
        assertThat(server.get("/q/health/ready").body()).contains("security.protocol");
        assertThat(server.log()).doesNotContain("ERROR");
      }
    }
  }

  private static void awaitLog(ServerProcess server, String... texts) {
    await()
        .failFast(() -> assertThat(server.isAlive()).as(server.log()).isTrue())
        .untilAsserted(() -> assertThat(server.log()).contains(texts));
  }

  private static void accept(ServerSocket listener, AtomicInteger alerts) {
    while (!listener.isClosed()) {
      try (Socket socket = listener.accept()) {
        socket.setSoTimeout(1_000);
        socket.getInputStream().read();
      } catch (IOException e) {
        alerts.incrementAndGet();
      }
    }
  }
}
