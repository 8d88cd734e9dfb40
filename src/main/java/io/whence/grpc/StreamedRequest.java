package io.whence.grpc;

import io.smallrye.mutiny.Uni;
import io.whence.model.WhenceException;
import io.whence.service.call.CallErrors;
import io.whence.service.call.Dispatcher;
import io.whence.service.call.RequestContext;
import io.whence.service.call.RequestMemoryQuota;
import io.whence.service.encoding.EncodedMessage;
import io.whence.service.lookup.RequestBytes;
import io.whence.v1.StreamResolveTimestampRequest;
import io.whence.v1.StreamResolveTimestampResponse;

/**
 * A StreamResolveTimestamp request that has been received but not started. Its ticket records
 * whether the dispatcher admitted or rejected it. If the request is rejected, only its tag (the
 * client's correlation ID) is kept in memory. Used by one thread at a time.
 */
final class StreamedRequest {
  private final Dispatcher.Ticket<StreamResolveTimestampRequest, EncodedMessage> ticket;
  private final RequestMemoryQuota memoryQuota;
  private StreamResolveTimestampRequest message;
  private long reservedBytes;

  StreamedRequest(
      StreamResolveTimestampRequest message,
      Dispatcher.Ticket<StreamResolveTimestampRequest, EncodedMessage> ticket,
      RequestMemoryQuota memoryQuota) {
    this.message = message;
    this.ticket = ticket;
    this.memoryQuota = memoryQuota;
  }

  /**
   * Counts the request against the connection's memory quota while it is queued. Calling this
   * method again does not reserve the memory twice.
   */
  void reserveMemory() {
    if (reservedBytes == 0 && !ticket.isRejected()) {
      long bytes = RequestBytes.of(message.getRequest());
      memoryQuota.tryReserve(bytes).ifPresentOrElse(ticket::reject, () -> reservedBytes = bytes);
      ticket.reserveMemory(reservedBytes);
    }
    if (ticket.isRejected()) {
      message = StreamResolveTimestampRequest.newBuilder().setTag(message.getTag()).build();
    }
  }

  /**
   * Runs the request. A failure is returned as an error response, so that the stream stays open.
   */
  Uni<EncodedMessage> run(RequestContext context) {
    if (reservedBytes > 0) {
      ticket.releaseMemory(reservedBytes);
      memoryQuota.release(reservedBytes);
    }
    return ticket.run(message, context).onFailure().recoverWithItem(this::errorResponse);
  }

  void discard() {
    memoryQuota.release(reservedBytes);
    ticket.release();
  }

  private EncodedMessage errorResponse(Throwable failure) {
    return EncodedMessage.of(
        StreamResolveTimestampResponse.newBuilder()
            .setTag(message.getTag())
            .setError(CallErrors.partitionError((WhenceException) failure))
            .build()
            .toByteArray());
  }
}
