package io.whence.cli.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import grpc.health.v1.HealthGrpc;
import grpc.health.v1.HealthOuterClass.HealthCheckRequest;
import grpc.health.v1.HealthOuterClass.HealthCheckResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.okhttp.OkHttpChannelBuilder;
import io.grpc.okhttp.OkHttpServerBuilder;
import io.grpc.stub.StreamObserver;
import io.whence.cli.options.Client;
import io.whence.cli.options.TestClients;
import io.whence.cli.output.CallFailedException;
import io.whence.v1.AppendRequest;
import io.whence.v1.AppendResponse;
import io.whence.v1.LogServiceGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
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
            List.of(new PatientHealthChecks()),
            health -> {
              health.onNext(HealthCheckResponse.getDefaultInstance());
              health.onCompleted();
              appendMayFinish.complete(null);
            });

    assertThat(response).isEqualTo(THROTTLED);
  }

  @Test
  void hungServer_failsWithTheDeadlineOfTheHealthCheck() {
    assertThatThrownBy(() -> send(List.of(), health -> {}))
        .isInstanceOfSatisfying(
            CallFailedException.class,
            e ->
                assertThat(e.failure().getStatus().getCode())
                    .isEqualTo(Status.Code.DEADLINE_EXCEEDED));
  }

  private AppendResponse send(
      List<ClientInterceptor> interceptors, Consumer<StreamObserver<HealthCheckResponse>> onCheck)
      throws IOException {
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
    ManagedChannel channel =
        OkHttpChannelBuilder.forAddress("127.0.0.1", server.getPort())
            .usePlaintext()
            .intercept(interceptors)
            .build();
    try (Client client = TestClients.on(channel, Duration.ofMillis(100))) {
      return AppendCalls.send(client, AppendRequest.getDefaultInstance());
    } finally {
      server.shutdownNow();
    }
  }

  /** Extends the deadline of health checks, so that a pause does not look like a hung server. */
  private static final class PatientHealthChecks implements ClientInterceptor {
    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      boolean isHealthCheck = HealthGrpc.SERVICE_NAME.equals(method.getServiceName());
      return next.newCall(
          method, isHealthCheck ? options.withDeadlineAfter(Duration.ofMinutes(1)) : options);
    }
  }
}
