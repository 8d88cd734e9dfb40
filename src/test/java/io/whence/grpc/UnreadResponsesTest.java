package io.whence.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.smallrye.mutiny.Uni;
import io.whence.auth.Permission;
import io.whence.service.call.Caller;
import io.whence.service.call.Connection;
import io.whence.service.call.Dispatcher;
import io.whence.service.call.ManualEventLoop;
import io.whence.service.call.Operation;
import io.whence.service.call.UnreadResponses;
import io.whence.service.call.WorkerPool;
import io.whence.service.lookup.SharedLogs;
import io.whence.v1.ListTopicsResponse;
import io.whence.v1.SourceInfo;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class UnreadResponsesTest {
  private final AtomicLong serverUnreadBytes = new AtomicLong();
  private final Connection connection = new Connection(serverUnreadBytes, new AtomicLong());
  private final UnreadResponses unread = connection.unreadResponses();

  @Test
  void unreadBytesAboveConnectionLimit_rejectLargeLookupsUntilClientReads() {
    assertThat(unread.rejection()).isEmpty();
    unread.add(UnreadResponses.MAX_BYTES);
    assertThat(unread.rejection()).isEmpty();

    unread.add(1);

    assertThat(unread.rejection()).get().asString().contains("33554433 bytes");
    unread.add(-1);
    assertThat(unread.rejection()).isEmpty();
  }

  @Test
  void unreadBytesAboveServerWideLimit_rejectRequestsFromEveryClient() {
    unread.add(UnreadResponses.MAX_BYTES);
    UnreadResponses other = new UnreadResponses(serverUnreadBytes);
    assertThat(other.rejection()).isEmpty();

    serverUnreadBytes.addAndGet(Runtime.getRuntime().maxMemory());

    assertThat(other.rejection()).isPresent();
  }

  @Test
  void unaryResponse_countsAsUnreadUntilCallClosesOrIsCancelled() {
    for (boolean cancelled : new boolean[] {false, true}) {
      RecordingCall<ListTopicsResponse> call = new RecordingCall<>();
      ManualEventLoop loop = new ManualEventLoop();
      Dispatcher dispatcher = GrpcCalls.dispatcher(loop, new SharedLogs());
      ListTopicsResponse answer =
          ListTopicsResponse.newBuilder().addSources(SourceInfo.newBuilder().setName("x")).build();

      Operation<String, ListTopicsResponse> operation =
          new Operation.Pooled<>(
              "ListTopics",
              Permission.LOOKUP,
              WorkerPool.LOOKUPS,
              (request, scope) -> Uni.createFrom().item(answer),
              response -> 1);
      Context.current()
          .withValue(GrpcCalls.CALLER, new Caller(null, connection))
          .run(() -> UnaryCall.run(dispatcher, operation, "request", call));
      loop.runAll();

      assertThat(unread.bytes()).isEqualTo(answer.getSerializedSize()).isPositive();
      if (cancelled) {
        call.cancel();
      } else {
        call.close();
      }
      assertThat(unread.bytes()).isZero();
      assertThat(serverUnreadBytes).hasValue(0);
    }
  }
}
