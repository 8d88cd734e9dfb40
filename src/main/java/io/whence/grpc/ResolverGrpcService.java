package io.whence.grpc;

import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import io.quarkus.grpc.GrpcService;
import io.whence.service.Operations;
import io.whence.service.call.Dispatcher;
import io.whence.v1.ResolveOffsetRequest;
import io.whence.v1.ResolveOffsetResponse;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolverServiceGrpc;
import io.whence.v1.WatchTimestampRequest;
import io.whence.v1.WatchTimestampResponse;

/** Passes ResolverService calls to the dispatcher. Never blocks. */
@GrpcService
class ResolverGrpcService extends ResolverServiceGrpc.ResolverServiceImplBase {
  private final Dispatcher dispatcher;
  private final Operations operations;
  private final TimestampStreams streams;

  ResolverGrpcService(Dispatcher dispatcher, Operations operations, TimestampStreams streams) {
    this.dispatcher = dispatcher;
    this.operations = operations;
    this.streams = streams;
  }

  /**
   * Registers the handlers for timestamp and time window lookups explicitly. They respond with
   * already serialized bytes, so they cannot override the generated service methods.
   */
  @Override
  public ServerServiceDefinition bindService() {
    return new EncodedResponses(super.bindService())
        .unary(
            ResolverServiceGrpc.getResolveTimestampMethod(),
            (request, observer) ->
                UnaryCall.run(dispatcher, operations.resolveTimestamp, request, observer))
        .unary(
            ResolverServiceGrpc.getResolveWindowMethod(),
            (request, observer) ->
                UnaryCall.run(dispatcher, operations.resolveWindow, request, observer))
        .bidiStreaming(ResolverServiceGrpc.getStreamResolveTimestampMethod(), streams::begin)
        .build(new ErrorDetailsSchema(ResolveTimestampRequest.getDescriptor().getFile()));
  }

  @Override
  public void watchTimestamp(
      WatchTimestampRequest request, StreamObserver<WatchTimestampResponse> observer) {
    ServerStreamCall.run(dispatcher, operations.watchTimestamp, request, observer);
  }

  @Override
  public void resolveOffset(
      ResolveOffsetRequest request, StreamObserver<ResolveOffsetResponse> observer) {
    UnaryCall.run(dispatcher, operations.resolveOffset, request, observer);
  }
}
