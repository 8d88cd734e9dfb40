package io.whence.app.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.whence.ops.CallMetrics;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CallStatusesTest {
  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final CallMetrics metrics = new CallMetrics(registry);

  @Test
  void clientCancelsAtItsDeadline_callIsCountedAsDeadlineExceeded() {
    Metadata headers = new Metadata();
    headers.put(GrpcTimeout.HEADER, "50m");
    ServerStreamTracer tracer =
        new CallStatuses(metrics).newServerStreamTracer("whence.v1.LogService/Read", headers);
    await().pollDelay(Duration.ofMillis(50)).until(() -> true);

    tracer.streamClosed(Status.CANCELLED);

    assertThat(expiredReads()).isOne();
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
