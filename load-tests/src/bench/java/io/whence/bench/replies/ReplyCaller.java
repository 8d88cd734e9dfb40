package io.whence.bench.replies;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.whence.v1.Position;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolveTimestampResponse;
import io.whence.v1.ResolverServiceGrpc;
import io.whence.v1.TimePoint;
import io.whence.v1.TimestampQuery;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends calls back to back until none remain. Thread safety: confined to the thread that completes
 * the current call.
 */
final class ReplyCaller {
  private static final int LIMIT_SECONDS = 60;

  private final Channel channel;
  private final AtomicLong unsent;
  private final ReplyTally tally;
  private final CountDownLatch finishedCallers;

  /**
   * Creates a caller.
   *
   * @param unsent the remaining calls, shared by all callers
   * @param finishedCallers counted down when this caller finishes
   */
  ReplyCaller(
      Channel channel, AtomicLong unsent, ReplyTally tally, CountDownLatch finishedCallers) {
    this.channel = channel;
    this.unsent = unsent;
    this.tally = tally;
    this.finishedCallers = finishedCallers;
  }

  /** Sends the next call, if there is one. */
  void next() {
    long number = unsent.decrementAndGet();
    if (number < 0) {
      finishedCallers.countDown();
      return;
    }
    long offset = number % RepliesTopic.RECORDS;
    ResolveTimestampRequest request =
        ResolveTimestampRequest.newBuilder()
            .addQueries(
                TimestampQuery.newBuilder()
                    .setTopic(RepliesTopic.NAME)
                    .setPosition(
                        Position.newBuilder()
                            .setAtOrAfter(
                                TimePoint.newBuilder()
                                    .setEpochMs(RepliesTopic.timestampMs(offset)))))
            .build();
    ClientCall<ResolveTimestampRequest, ResolveTimestampResponse> call =
        channel.newCall(
            ResolverServiceGrpc.getResolveTimestampMethod(),
            CallOptions.DEFAULT.withDeadlineAfter(LIMIT_SECONDS, TimeUnit.SECONDS));
    call.start(new Reply(offset), new Metadata());
    call.sendMessage(request);
    call.halfClose();
    call.request(2); // Request two, to detect a duplicate.
  }

  /** Listens to the raw call, because a stub would hide a second response or a second close. */
  private final class Reply extends ClientCall.Listener<ResolveTimestampResponse> {
    private final long offset;
    private int responses;
    private int closeCount;
    private long receivedOffset = -1;

    Reply(long offset) {
      this.offset = offset;
    }

    @Override
    public void onMessage(ResolveTimestampResponse response) {
      responses++;
      receivedOffset = response.getResults(0).getAnswers(0).getOffset();
      if (closeCount > 0) {
        tally.wrong("response after completion of the call for " + offset);
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      if (closeCount++ > 0) {
        tally.wrong("the call for " + offset + " ended twice");
        return;
      }
      if (!status.isOk()) {
        tally.failed(status);
      } else if (responses != 1 || receivedOffset != offset) {
        tally.wrong(
            "the call for %d had %d responses, the last %d"
                .formatted(offset, responses, receivedOffset));
      } else {
        tally.correct();
      }
      next();
    }
  }
}
