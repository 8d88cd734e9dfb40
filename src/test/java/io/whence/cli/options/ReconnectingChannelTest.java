package io.whence.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.common.net.HostAndPort;
import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.InsecureChannelCredentials;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.okhttp.OkHttpChannelBuilder;
import io.whence.cli.CommandFixture;
import io.whence.cli.output.CallFailedException;
import io.whence.testkit.FreePorts;
import io.whence.v1.AppendRequest;
import io.whence.v1.AppendResponse;
import io.whence.v1.LogServiceGrpc;
import io.whence.v1.WatchTimestampRequest;
import io.whence.v1.WatchTimestampResponse;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class ReconnectingChannelTest extends CommandFixture {
  private static final String SLOW_START = "Timed out waiting for second handshake thread";
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final AppendRequest APPEND = AppendRequest.newBuilder().setSource("s").build();

  private final AtomicInteger stalls = new AtomicInteger();

  @Test
  void slowStart_writeReachesTheServerOnce() {
    server.answer(AppendResponse.getDefaultInstance());

    try (Client client = openWithStalls(1)) {
      assertThat(append(client)).isEqualTo(AppendResponse.getDefaultInstance());
    }

    assertThat(stalls).hasValue(1);
    assertThat(server.requests(Object.class)).containsExactly(APPEND);
  }

  @Test
  void slowStart_streamDeliversEveryResponse() {
    var event = WatchTimestampResponse.newBuilder();
    server.answer(event.setServerTimeMs(1).build()).answer(event.setServerTimeMs(2).build());
    List<Long> times = new ArrayList<>();

    try (Client client = openWithStalls(1)) {
      client.watch(
          WatchTimestampRequest.getDefaultInstance(),
          TIMEOUT,
          response -> times.add(response.getServerTimeMs()));
    }

    assertThat(stalls).hasValue(1);
    assertThat(times).containsExactly(1L, 2L);
  }

  @Test
  void slowStartAtOneAddressAndRefusalAtTheNext_writeReachesTheServerOnce() {
    server.answer(AppendResponse.getDefaultInstance());
    int port = HostAndPort.fromString(server.address()).getPort();
    var addresses =
        new EquivalentAddressGroup(
            List.of(
                new InetSocketAddress("127.0.0.1", port),
                new InetSocketAddress("127.0.0.1", FreePorts.next())));
    var builder =
        OkHttpChannelBuilder.forTarget(server.address(), InsecureChannelCredentials.create());
    resolveTo(builder, addresses);

    try (Client client = openWithStalls(1, builder)) {
      assertThat(append(client)).isEqualTo(AppendResponse.getDefaultInstance());
    }

    assertThat(stalls).hasValue(1);
    assertThat(server.requests(Object.class)).containsExactly(APPEND);
  }

  @Test
  void secondSlowStart_failsTheCall() {
    try (Client client = openWithStalls(Integer.MAX_VALUE)) {
      assertThat(appendFailure(client).getDescription()).startsWith(SLOW_START);
    }

    assertThat(server.requests(Object.class)).isEmpty();
  }

  @Test
  void slowStartWithoutAServer_reportsTheRefusedConnection() {
    try (Client client = openWithStalls(1)) {
      server.close();

      assertThat(appendFailure(client).getCause()).isInstanceOf(ConnectException.class);
    }
  }

  @Test
  void sameStatusFromTheServer_isNotRepeated() {
    server.fail(Status.UNAVAILABLE.withDescription(SLOW_START).asRuntimeException());
    server.answer(AppendResponse.getDefaultInstance());

    try (Client client = openWithStalls(0)) {
      assertThat(appendFailure(client).getDescription()).isEqualTo(SLOW_START);
    }

    assertThat(server.requests(Object.class)).hasSize(1);
  }

  @Test
  void connectionThatNeverOpens_failsAtTheDeadline() throws IOException {
    try (ServerSocket silent = silentServer();
        Client client = Client.open("127.0.0.1:" + silent.getLocalPort(), Duration.ofMillis(200))) {
      assertThat(appendFailure(client).getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
    }
  }

  /** A replay sends Append with a long deadline, and then checks the server's health. */
  @Test
  void connectionThatNeverOpens_doesNotBlockAnAsynchronousCallUntilItsDeadline()
      throws IOException {
    try (ServerSocket silent = silentServer();
        Client client = Client.open("127.0.0.1:" + silent.getLocalPort(), Duration.ofMillis(200))) {
      Future<AppendResponse> response =
          client.log(
              log ->
                  LogServiceGrpc.newFutureStub(log.getChannel())
                      .withDeadlineAfter(Duration.ofHours(1))
                      .append(APPEND));

      assertThat(response).isNotDone();
    }
  }

  @Test
  void interruptWhileConnecting_cancelsTheCall() throws Exception {
    assertThat(abortWhileConnecting((client, caller) -> caller.interrupt()))
        .isEqualTo(Status.Code.CANCELLED);
  }

  @Test
  void closeWhileConnecting_failsTheCall() throws Exception {
    assertThat(abortWhileConnecting((client, caller) -> client.close()))
        .isEqualTo(Status.Code.UNAVAILABLE);
  }

  private static Status.Code abortWhileConnecting(BiConsumer<Client, Thread> abort)
      throws Exception {
    try (ServerSocket silent = silentServer();
        Client client = Client.open("127.0.0.1:" + silent.getLocalPort(), Duration.ofHours(1))) {
      FutureTask<Status> call = new FutureTask<>(() -> appendFailure(client));
      Thread caller = new Thread(call);
      caller.start();
      try (Socket unused = silent.accept()) {
        abort.accept(client, caller);
        return call.get().getCode();
      }
    }
  }

  /** Returns a socket that never completes the HTTP/2 handshake. */
  private static ServerSocket silentServer() throws IOException {
    ServerSocket socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    socket.setSoTimeout(Math.toIntExact(TIMEOUT.toMillis()));
    return socket;
  }

  @SuppressWarnings("deprecation") // The replacement would register the resolver for the whole JVM.
  private static void resolveTo(OkHttpChannelBuilder builder, EquivalentAddressGroup addresses) {
    builder.nameResolverFactory(
        new NameResolver.Factory() {
          @Override
          public String getDefaultScheme() {
            return "test";
          }

          @Override
          public NameResolver newNameResolver(URI target, NameResolver.Args args) {
            return new NameResolver() {
              @Override
              public String getServiceAuthority() {
                return "localhost";
              }

              @Override
              public void start(Listener listener) {
                listener.onAddresses(List.of(addresses), Attributes.EMPTY);
              }

              @Override
              public void shutdown() {
                // There is nothing to release.
              }
            };
          }
        });
  }

  private static AppendResponse append(Client client) {
    return client.log(log -> log.append(APPEND));
  }

  private static Status appendFailure(Client client) {
    return catchThrowableOfType(CallFailedException.class, () -> append(client))
        .failure()
        .getStatus();
  }

  private Client openWithStalls(int count) {
    return openWithStalls(
        count,
        OkHttpChannelBuilder.forTarget(server.address(), InsecureChannelCredentials.create()));
  }

  /**
   * Opens a client whose first connections start too slowly. Running the transport's second
   * handshake task inline holds the thread that must release the first one, until that task's wait
   * has timed out.
   */
  private Client openWithStalls(int count, OkHttpChannelBuilder builder) {
    Executor executor =
        task -> {
          if (isSecondHandshakeTask(task) && stalls.get() < count) {
            stalls.incrementAndGet();
            task.run();
          } else {
            new Thread(task).start();
          }
        };
    return Client.open(server.address(), TIMEOUT, builder.transportExecutor(executor));
  }

  /** The transport's other tasks come through a serializing executor, or are named classes. */
  private static boolean isSecondHandshakeTask(Runnable task) {
    return task.getClass().isAnonymousClass();
  }
}
