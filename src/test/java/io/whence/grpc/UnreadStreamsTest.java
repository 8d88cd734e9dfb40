package io.whence.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.whence.service.call.CallLimits;
import io.whence.service.call.CallListener;
import io.whence.service.call.Caller;
import io.whence.service.call.Connection;
import io.whence.service.call.Dispatcher;
import io.whence.service.call.ManualEventLoop;
import io.whence.service.call.OpenSources;
import io.whence.service.call.UnreadResponses;
import io.whence.service.lookup.TimestampLookupFixture;
import io.whence.source.SourceCatalog;
import io.whence.v1.ErrorReason;
import io.whence.v1.StreamResolveTimestampRequest;
import io.whence.v1.StreamResolveTimestampResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that unread stream responses count against their connection's quota. */
class UnreadStreamsTest extends TimestampLookupFixture {
  private static final Duration STALL = Duration.ofSeconds(30);

  private final Connection connection = new Connection();
  private final Dispatcher dispatcher =
      new Dispatcher(
          loop.threads(),
          () -> Instant.EPOCH,
          new CallLimits(LIMIT, 1, 1, 500, 500, Duration.ofMinutes(1)),
          () -> new OpenSources(new SourceCatalog(List.of(logs)), Map.of()),
          CallListener.NOOP);
  private final TimestampStreams streams =
      new TimestampStreams(
          dispatcher, GrpcCalls.operations(resolver).streamResolveTimestamp, STALL);

  @Test
  void clientReadsBufferedResponse_releasesQuotaAndCancelsSlowClientTimeout() {
    send(begin(answers));
    answers.ready = false;

    loop.runAll();

    assertThat(connection.unreadResponses().bytes())
        .isEqualTo(answers.messages.get(0).length)
        .isGreaterThan(100_000);
    assertThat(loop.timers).extracting(ManualEventLoop.Timer::delay).containsExactly(STALL);
    answers.ready = true;
    answers.onReady.run();
    assertThat(connection.unreadResponses().bytes()).isZero();
    assertThat(loop.timers).isEmpty();
    assertThat(answers.status()).isNull();
  }

  @Test
  void responseNotReadWithinTimeout_closesStreamWithResourceExhausted() {
    send(begin(answers));
    answers.ready = false;
    loop.runAll();

    loop.timers.get(0).task().run();

    assertThat(answers.status()).isEqualTo("RESOURCE_EXHAUSTED");
    assertThat(streams.openCount()).isZero();
    // gRPC still buffers the response.
    assertThat(connection.unreadResponses().bytes()).isEqualTo(answers.messages.get(0).length);
    answers.onClose.run();
    assertThat(connection.unreadResponses().bytes()).isZero();
  }

  @Test
  void cancelledStream_releasesUnreadResponseQuota() {
    send(begin(answers));
    answers.ready = false;
    loop.runAll();
    assertThat(connection.unreadResponses().bytes()).isPositive();

    answers.onCancel.run();

    assertThat(connection.unreadResponses().bytes()).isZero();
    assertThat(loop.timers).isEmpty();
    assertThat(streams.openCount()).isZero();
  }

  @Test
  void completedStream_lastResponseCountsAgainstQuotaUntilClientReadsIt() {
    StreamObserver<StreamResolveTimestampRequest> stream = begin(answers);
    send(stream);
    stream.onCompleted();
    answers.ready = false;

    loop.runAll();

    assertThat(answers.status()).isEqualTo("OK");
    assertThat(connection.unreadResponses().bytes()).isEqualTo(answers.messages.get(0).length);
    answers.onClose.run();
    assertThat(connection.unreadResponses().bytes()).isZero();
    assertThat(loop.timers).isEmpty();
  }

  @Test
  void responseReadImmediately_doesNotCountAgainstQuota() {
    send(begin(answers));

    loop.runAll();

    assertThat(answers.messages).hasSize(1);
    assertThat(connection.unreadResponses().bytes()).isZero();
    assertThat(loop.timers).isEmpty();
  }

  @Test
  void manyStreamsWithUnreadResponses_connectionQuotaLimitsBufferedBytes()
      throws InvalidProtocolBufferException {
    List<RecordedResponses> clients = new ArrayList<>();
    for (int i = 0; i < 99; i++) {
      RecordedResponses client = new RecordedResponses();
      clients.add(client);
      send(begin(client));
      client.ready = false;
    }

    loop.runAll();

    long size = clients.get(0).messages.get(0).length;
    assertThat(99 * size).isGreaterThan(UnreadResponses.MAX_BYTES + 2 * size);
    assertThat(connection.unreadResponses().bytes())
        .isBetween(UnreadResponses.MAX_BYTES, UnreadResponses.MAX_BYTES + 2 * size);
    StreamResolveTimestampResponse last =
        StreamResolveTimestampResponse.parseFrom(clients.get(98).messages.get(0));
    assertThat(last.getError().getReason()).isEqualTo(ErrorReason.ERROR_REASON_OVERLOADED);
  }

  private StreamObserver<StreamResolveTimestampRequest> begin(RecordedResponses client) {
    List<StreamObserver<StreamResolveTimestampRequest>> openedStreams = new ArrayList<>();
    Context.current()
        .withValue(GrpcCalls.CALLER, new Caller(null, connection))
        .run(() -> openedStreams.add(streams.begin(client)));
    return openedStreams.get(0);
  }

  private static void send(StreamObserver<StreamResolveTimestampRequest> stream) {
    stream.onNext(
        StreamResolveTimestampRequest.newBuilder().setRequest(request(query("memory"))).build());
  }
}
