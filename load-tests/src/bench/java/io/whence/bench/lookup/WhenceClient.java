package io.whence.bench.lookup;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.whence.v1.Outcome;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolveTimestampResponse;
import io.whence.v1.ResolverServiceGrpc;
import io.whence.v1.TimestampAnswer;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Encodes requests and decodes responses with the generated classes, as an application does. It
 * calls ResolveTimestamp, or a no-op method with the same response. Thread safety: single-writer.
 */
final class WhenceClient implements LookupClient {
  private static final long NO_OFFSET = -1;

  private final Channel channel;
  private final List<ResolveTimestampRequest> requests;
  private final List<MethodDescriptor<ResolveTimestampRequest, ResolveTimestampResponse>> methods;
  private ResolveTimestampResponse response = ResolveTimestampResponse.getDefaultInstance();

  private WhenceClient(
      Channel channel,
      List<LookupRequest> lookups,
      List<MethodDescriptor<ResolveTimestampRequest, ResolveTimestampResponse>> methods) {
    this.channel = channel;
    this.requests = lookups.stream().map(LookupRequest::request).toList();
    this.methods = methods;
  }

  /** Creates a client of ResolveTimestamp. */
  static WhenceClient ofWhence(Channel channel, List<LookupRequest> lookups) {
    return new WhenceClient(
        channel,
        lookups,
        Collections.nCopies(lookups.size(), ResolverServiceGrpc.getResolveTimestampMethod()));
  }

  /** Creates a client of the no-op methods. */
  static WhenceClient ofNoOp(Channel channel, List<LookupRequest> lookups) {
    return new WhenceClient(
        channel,
        lookups,
        IntStream.range(0, lookups.size())
            .mapToObj(BytesClient::noOpMethod)
            .map(
                name ->
                    ResolverServiceGrpc.getResolveTimestampMethod().toBuilder()
                        .setFullMethodName(name)
                        .build())
            .toList());
  }

  @Override
  public void send(int index) {
    response =
        ClientCalls.blockingUnaryCall(
            channel,
            methods.get(index),
            CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS),
            requests.get(index));
  }

  @Override
  public long[] offsets() {
    return offsets(response);
  }

  /** Returns the offsets of a response, with -1 for a partition without one. */
  static long[] offsets(ResolveTimestampResponse response) {
    return response.getResultsList().stream()
        .flatMap(result -> result.getAnswersList().stream())
        .mapToLong(WhenceClient::offset)
        .toArray();
  }

  private static long offset(TimestampAnswer result) {
    return result.getOutcome() == Outcome.OUTCOME_FOUND ? result.getOffset() : NO_OFFSET;
  }
}
