package io.whence.app.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.whence.ops.CallMetrics;
import io.whence.server.ServerTestProfile;
import jakarta.inject.Inject;
import java.time.Duration;
import org.junit.jupiter.api.Test;

@QuarkusTest
@TestProfile(ServerTestProfile.class)
class CallStatusesTest {
  @Inject CallMetrics metrics;
  @Inject MeterRegistry registry;

  @Test
  void clientCancelsAtItsDeadline_callIsCountedAsDeadlineExceeded() {
    long before = expiredReads();
    Metadata headers = new Metadata();
    headers.put(GrpcTimeout.HEADER, "50m");
    ServerStreamTracer tracer =
        new CallStatuses(metrics).newServerStreamTracer("whence.v1.LogService/Read", headers);
    await().pollDelay(Duration.ofMillis(50)).until(() -> true);

    tracer.streamClosed(Status.CANCELLED);

    assertThat(expiredReads()).isEqualTo(before + 1);
  }

  private long expiredReads() {
    return registry
        .find("whence.calls")
        .tags("rpc", "Read", "status", "DEADLINE_EXCEEDED")
        .timers()
        .stream()
        .mapToLong(Timer::count)
        .sum();
  }
}
