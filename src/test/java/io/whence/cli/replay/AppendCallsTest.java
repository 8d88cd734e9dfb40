package io.whence.cli.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import grpc.health.v1.HealthGrpc;
import grpc.health.v1.HealthOuterClass.HealthCheckRequest;
import grpc.health.v1.HealthOuterClass.HealthCheckResponse;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.okhttp.OkHttpServerBuilder;
import io.grpc.stub.StreamObserver;
import io.whence.cli.options.Client;
import io.whence.cli.output.CallFailedException;
import io.whence.v1.AppendRequest;
import io.whence.v1.AppendResponse;
import io.whence.v1.LogServiceGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class AppendCallsTest {
  private static final AppendResponse THROTTLED =
      AppendResponse.newBuilder().setThrottleTimeMs(1).build();

  private final CompletableFuture<Void> appendMayFinish = new CompletableFuture<>();

  @Test
  void appendOutlastsTheTimeoutOnAResponsiveServer_succeeds() throws IOException {
    // The first health check is sent only after the timeout.
    AppendResponse response =
        send(
            Duration.ofSeconds(3),
            health -> {
              health.onNext(HealthCheckResponse.getDefaultInstance());
              health.onCompleted();
              appendMayFinish.complete(null);
            });

    assertThat(response).isEqualTo(THROTTLED);
  }

  @Test
  void hungServer_failsWithTheDeadlineOfTheHealthCheck() {
    assertThatThrownBy(() -> send(Duration.ofMillis(100), health -> {}))
        .isInstanceOfSatisfying(
            CallFailedException.class,
            e ->
                assertThat(e.failure().getStatus().getCode())
                    .isEqualTo(Status.Code.DEADLINE_EXCEEDED));
  }

  private AppendResponse send(
      Duration timeout, Consumer<StreamObserver<HealthCheckResponse>> onCheck) throws IOException {
    Server server =
        OkHttpServerBuilder.forPort(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                InsecureServerCredentials.create())
            .addService(
                new LogServiceGrpc.LogServiceImplBase() {
                  @Override
                  public void append(
                      AppendRequest request, StreamObserver<AppendResponse> response) {
                    var unused =
                        appendMayFinish.thenRun(
                            () -> {
                              response.onNext(THROTTLED);
                              response.onCompleted();
                            });
                  }
                })
            .addService(
                new HealthGrpc.HealthImplBase() {
                  @Override
                  public void check(
                      HealthCheckRequest request, StreamObserver<HealthCheckResponse> response) {
                    onCheck.accept(response);
                  }
                })
            .build()
            .start();
    try (Client client = Client.open("127.0.0.1:" + server.getPort(), timeout)) {
      return AppendCalls.send(client, AppendRequest.getDefaultInstance());
    } finally {
      server.shutdownNow();
    }
  }
}
