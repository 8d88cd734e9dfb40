package io.whence.bench.lookup;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.whence.testkit.BytesMarshaller;
import io.whence.v1.ResolveTimestampResponse;
import io.whence.v1.ResolverServiceGrpc;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Sends serialized requests and keeps the responses as bytes, so that latency excludes the client's
 * protobuf work. It calls ResolveTimestamp, or a no-op method that exchanges the same bytes. Thread
 * safety: single-writer.
 */
final class BytesClient implements LookupClient {
  private static final String NO_OP_SERVICE = "whence.bench.NoOpService";
  private static final String RESPONSE_METHOD_PREFIX = "Answer";

  private final Channel channel;
  private final List<byte[]> requests;
  private final IntFunction<MethodDescriptor<byte[], byte[]>> methods;
  private byte[] response = {};

  private BytesClient(
      Channel channel,
      List<LookupRequest> lookups,
      IntFunction<MethodDescriptor<byte[], byte[]>> methods) {
    this.channel = channel;
    this.requests = lookups.stream().map(lookup -> lookup.request().toByteArray()).toList();
    this.methods = methods;
  }

  /** Creates a client of ResolveTimestamp. */
  static BytesClient ofWhence(Channel channel, List<LookupRequest> lookups) {
    MethodDescriptor<byte[], byte[]> method =
        BytesMarshaller.method(ResolverServiceGrpc.SERVICE_NAME, "ResolveTimestamp");
    return new BytesClient(channel, lookups, index -> method);
  }

  /** Creates a client of the no-op methods. */
  static BytesClient ofNoOp(Channel channel, List<LookupRequest> lookups) {
    List<MethodDescriptor<byte[], byte[]>> methods =
        IntStream.range(0, lookups.size())
            .mapToObj(i -> BytesMarshaller.method(NO_OP_SERVICE, RESPONSE_METHOD_PREFIX + i))
            .toList();
    return new BytesClient(channel, lookups, methods::get);
  }

  /** Returns the full name of the no-op method for a request index. */
  static String noOpMethod(int index) {
    return MethodDescriptor.generateFullMethodName(NO_OP_SERVICE, RESPONSE_METHOD_PREFIX + index);
  }

  /** Stores the response of the no-op method with this index, and returns that method. */
  static MethodDescriptor<byte[], byte[]> storeNoOp(Channel channel, int number, byte[] response) {
    call(channel, BytesMarshaller.method(NO_OP_SERVICE, "Store" + number), response);
    return BytesMarshaller.method(NO_OP_SERVICE, RESPONSE_METHOD_PREFIX + number);
  }

  /** Stores ResolveTimestamp's current responses as those of the no-op methods. */
  static void primeNoOp(Channel channel, List<LookupRequest> lookups) throws Exception {
    BytesClient whence = ofWhence(channel, lookups);
    for (int i = 0; i < lookups.size(); i++) {
      whence.send(i);
      lookups.get(i).check(whence.offsets(), "Whence");
      storeNoOp(channel, i, whence.response);
    }
  }

  private static byte[] call(
      Channel channel, MethodDescriptor<byte[], byte[]> method, byte[] request) {
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS);
    return ClientCalls.blockingUnaryCall(channel, method, options, request);
  }

  @Override
  public void send(int index) {
    response = call(channel, methods.apply(index), requests.get(index));
  }

  @Override
  public long[] offsets() throws InvalidProtocolBufferException {
    return WhenceClient.offsets(ResolveTimestampResponse.parseFrom(response));
  }

  /** Returns the size of the last response. */
  int responseBytes() {
    return response.length;
  }
}
