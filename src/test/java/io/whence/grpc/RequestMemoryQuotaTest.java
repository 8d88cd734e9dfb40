package io.whence.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.RetryInfo;
import io.grpc.Context;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import io.whence.service.call.Caller;
import io.whence.service.call.Connection;
import io.whence.service.call.RequestMemoryQuota;
import io.whence.service.lookup.RequestBytes;
import io.whence.service.lookup.TimestampLookupFixture;
import io.whence.v1.ErrorReason;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.StreamResolveTimestampRequest;
import io.whence.v1.StreamResolveTimestampResponse;
import io.whence.v1.TimestampQuery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the per-connection and server-wide memory quotas for pending requests. */
class RequestMemoryQuotaTest extends TimestampLookupFixture {
  private static final ResolveTimestampRequest MANY_QUERIES =
      request(Collections.nCopies(300, query("memory", 1)).toArray(new TimestampQuery[0]));

  private final AtomicLong serverUnreadBytes = new AtomicLong();
  private final AtomicLong serverHeldBytes = new AtomicLong();
  private final Connection busyConnection = new Connection(serverUnreadBytes, serverHeldBytes);
  private final Connection otherConnection = new Connection(serverUnreadBytes, serverHeldBytes);

  @AfterEach
  void assertNoQuotaLeaked() {
    loop.runAll();
    assertThat(serverHeldBytes).hasValue(0);
    assertThat(busyConnection.requestMemory().bytes()).isZero();
    assertThat(otherConnection.requestMemory().bytes()).isZero();
  }

  @Test
  void pendingCall_countsAgainstMemoryQuotaUntilItCompletes() {
    send(busyConnection, MANY_QUERIES);
    RecordedResponses onDisk = send(busyConnection, request(query("mixed")));

    assertThat(busyConnection.requestMemory().bytes())
        .isEqualTo(RequestBytes.of(MANY_QUERIES) + RequestBytes.of(request(query("mixed"))));
    loop.runLoop();
    assertThat(busyConnection.requestMemory().bytes())
        .isEqualTo(RequestBytes.of(request(query("mixed"))));
    loop.runWork();
    assertThat(busyConnection.requestMemory().bytes()).isZero();
    assertThat(onDisk.status()).isEqualTo("OK");
  }

  @Test
  void connectionQuotaExhausted_rejectsQueuedCallsOnlyOnThatConnection() {
    long limit = RequestMemoryQuota.maxConnectionBytes();
    assertThat(busyConnection.requestMemory().tryReserve(limit)).isEmpty();

    RecordedResponses rejected = send(busyConnection, MANY_QUERIES);
    RecordedResponses fromMemory = send(busyConnection, request(query("memory", 1, 2)));
    RecordedResponses otherConnectionCall = send(otherConnection, MANY_QUERIES);
    loop.runLoop();

    assertOverloaded(
        rejected, "pending requests on this connection already use " + limit + " bytes");
    assertThat(fromMemory.status()).isEqualTo("OK");
    assertThat(otherConnectionCall.status()).isEqualTo("OK");
    busyConnection.requestMemory().release(limit);
    RecordedResponses retry = send(busyConnection, MANY_QUERIES);
    loop.runLoop();
    assertThat(retry.status()).isEqualTo("OK");
    assertThat(many.callsInFlight()).isZero();
  }

  @Test
  void exhaustedGlobalQuota_rejectsQueuedCalls() {
    long limit = RequestMemoryQuota.maxServerBytes();
    assertThat(new Connection(serverUnreadBytes, serverHeldBytes).requestMemory().tryReserve(limit))
        .isEmpty();

    RecordedResponses rejected = send(otherConnection, MANY_QUERIES);

    assertOverloaded(rejected, "pending requests already use " + limit + " bytes");
    serverHeldBytes.addAndGet(-limit);
  }

  @Test
  void requestLargerThanQuota_isAdmittedIfNoOtherRequestIsPending() {
    long oversizedBytes = 2 * RequestMemoryQuota.maxServerBytes();

    assertThat(busyConnection.requestMemory().tryReserve(oversizedBytes)).isEmpty();
    assertThat(otherConnection.requestMemory().tryReserve(1)).isPresent();
    assertThat(otherConnection.requestMemory().bytes()).isZero();

    busyConnection.requestMemory().release(oversizedBytes);
    assertThat(otherConnection.requestMemory().tryReserve(1)).isEmpty();
    otherConnection.requestMemory().release(1);
  }

  @Test
  void largeInvalidRequest_isRejectedOnlyAfterLeavingTheQueue() {
    RecordedResponses bad =
        send(
            busyConnection,
            request(
                Collections.nCopies(300, TimestampQuery.getDefaultInstance())
                    .toArray(new TimestampQuery[0])));
    assertThat(bad.status()).isNull();

    loop.runLoop();

    assertThat(bad.status()).isEqualTo("INVALID_ARGUMENT");
  }

  @Test
  void streamedRequestExceedsQuota_getsOverloadedErrorAfterEarlierResponses()
      throws InvalidProtocolBufferException {
    long limit = RequestMemoryQuota.maxConnectionBytes();
    StreamObserver<StreamResolveTimestampRequest> stream = begin();
    answers.ready = false;
    stream.onNext(streamed(1));
    assertThat(busyConnection.requestMemory().bytes()).isEqualTo(RequestBytes.of(MANY_QUERIES));
    busyConnection.requestMemory().tryReserve(limit - busyConnection.requestMemory().bytes());

    stream.onNext(streamed(2));
    assertThat(busyConnection.requestMemory().bytes()).isEqualTo(limit);
    busyConnection.requestMemory().release(limit - RequestBytes.of(MANY_QUERIES));
    answers.ready = true;
    answers.onReady.run();
    loop.runAll();

    assertThat(answer(0).getTag()).isEqualTo(1);
    assertThat(answer(0).getResponse().getResultsCount()).isEqualTo(300);
    assertThat(answer(1).getTag()).isEqualTo(2);
    assertThat(answer(1).getError().getReason()).isEqualTo(ErrorReason.ERROR_REASON_OVERLOADED);
    assertThat(many.callsInFlight()).isZero();
  }

  @Test
  void cancelledStream_releasesQuotaOfQueuedRequestsButNotOfRunningRequest() {
    StreamObserver<StreamResolveTimestampRequest> stream = begin();
    stream.onNext(streamed(1).toBuilder().setRequest(request(query("mixed"))).build());
    stream.onNext(streamed(2));
    assertThat(busyConnection.requestMemory().bytes())
        .isEqualTo(RequestBytes.of(request(query("mixed"))) + RequestBytes.of(MANY_QUERIES));

    answers.onCancel.run();

    assertThat(busyConnection.requestMemory().bytes())
        .isEqualTo(RequestBytes.of(request(query("mixed"))));
    assertThat(many.callsInFlight()).isEqualTo(1);
  }

  @Test
  void estimatedRequestSize_matchesMeasuredHeapUse() {
    ResolveTimestampRequest listed = request(query("memory", IntStream.range(0, 20_000).toArray()));

    // Measured heap use: 12 to 20 times the serialized size for queries, and about 100 kB for these
    // partitions.
    assertThat(RequestBytes.of(MANY_QUERIES))
        .isBetween(12L * MANY_QUERIES.getSerializedSize(), 20L * MANY_QUERIES.getSerializedSize());
    assertThat(RequestBytes.of(listed)).isBetween(105_000L, 170_000L);
  }

  @Test
  void estimatedRequestSize_countsTheCharactersOfANameOnce() {
    assertThat(RequestBytes.of(request(query("t".repeat(60), 1))))
        .isEqualTo(RequestBytes.of(request(query("t".repeat(10), 1))) + 50);
  }

  private static void assertOverloaded(RecordedResponses call, String message) {
    assertThat(call.status()).isEqualTo("RESOURCE_EXHAUSTED");
    assertThat(call.failure).hasMessageContaining(message);
    assertThat(StatusProto.fromThrowable(call.failure).getDetailsList())
        .anyMatch(detail -> detail.is(RetryInfo.class));
  }

  private RecordedResponses send(Connection connection, ResolveTimestampRequest request) {
    RecordedResponses answer = new RecordedResponses();
    Context.current()
        .withValue(GrpcCalls.CALLER, new Caller(null, connection))
        .run(() -> GrpcCalls.sliced(many, answer, scope -> call(request, scope)));
    return answer;
  }

  private StreamObserver<StreamResolveTimestampRequest> begin() {
    TimestampStreams streams =
        new TimestampStreams(
            many, GrpcCalls.operations(resolver).streamResolveTimestamp, Duration.ofSeconds(30));
    List<StreamObserver<StreamResolveTimestampRequest>> openedStreams = new ArrayList<>();
    Context.current()
        .withValue(GrpcCalls.CALLER, new Caller(null, busyConnection))
        .run(() -> openedStreams.add(streams.begin(answers)));
    return openedStreams.get(0);
  }

  private static StreamResolveTimestampRequest streamed(long tag) {
    return StreamResolveTimestampRequest.newBuilder().setTag(tag).setRequest(MANY_QUERIES).build();
  }

  private StreamResolveTimestampResponse answer(int index) throws InvalidProtocolBufferException {
    return StreamResolveTimestampResponse.parseFrom(answers.messages.get(index));
  }
}
