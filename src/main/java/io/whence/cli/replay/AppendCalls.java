package io.whence.cli.replay;

import com.google.common.util.concurrent.Uninterruptibles;
import grpc.health.v1.HealthOuterClass.HealthCheckRequest;
import io.grpc.Status;
import io.whence.cli.options.Client;
import io.whence.cli.output.CallFailedException;
import io.whence.v1.AppendRequest;
import io.whence.v1.AppendResponse;
import io.whence.v1.LogServiceGrpc;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;

/**
 * Sends the Append requests of a replay. A produce quota can delay one for minutes, so --timeout
 * does not limit the call. The server itself fails a batch that makes no progress for any other
 * reason, and --timeout limits a health check that detects a hung server.
 */
final class AppendCalls {
  private static final Duration MAX_THROTTLE_TIME = Duration.ofMinutes(30);

  private AppendCalls() {}

  static AppendResponse send(Client client, AppendRequest request) {
    Duration deadline = MAX_THROTTLE_TIME.plus(client.timeout());
    return client.log(
        log ->
            client.localChannel().isPresent()
                ? log.withDeadlineAfter(deadline).append(request)
                : await(
                    LogServiceGrpc.newFutureStub(log.getChannel())
                        .withDeadlineAfter(deadline)
                        .append(request),
                    client));
  }

  private static AppendResponse await(Future<AppendResponse> response, Client client) {
    try {
      while (true) {
        try {
          return Objects.requireNonNull(
              Uninterruptibles.getUninterruptibly(response, client.timeout()));
        } catch (TimeoutException e) {
          requireResponsive(client);
        }
      }
    } catch (ExecutionException e) {
      throw Status.fromThrowable(e).asRuntimeException(Status.trailersFromThrowable(e));
    } finally {
      response.cancel(false);
    }
  }

  private static void requireResponsive(Client client) {
    try {
      var unused = client.health(health -> health.check(HealthCheckRequest.getDefaultInstance()));
    } catch (CallFailedException e) {
      // Any other failure is a response, for example from a proxy that hides the health service.
      if (e.failure().getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED) {
        throw e;
      }
    }
  }
}
