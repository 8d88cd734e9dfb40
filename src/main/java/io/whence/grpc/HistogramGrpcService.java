package io.whence.grpc;

import io.grpc.stub.StreamObserver;
import io.quarkus.grpc.GrpcService;
import io.whence.service.Operations;
import io.whence.service.call.Dispatcher;
import io.whence.v1.GetHistogramRequest;
import io.whence.v1.GetHistogramResponse;
import io.whence.v1.HistogramServiceGrpc;

/** Passes HistogramService calls to the dispatcher. Never blocks. */
@GrpcService
class HistogramGrpcService extends HistogramServiceGrpc.HistogramServiceImplBase {
  private final Dispatcher dispatcher;
  private final Operations operations;

  HistogramGrpcService(Dispatcher dispatcher, Operations operations) {
    this.dispatcher = dispatcher;
    this.operations = operations;
  }

  @Override
  public void getHistogram(
      GetHistogramRequest request, StreamObserver<GetHistogramResponse> observer) {
    UnaryCall.run(dispatcher, operations.getHistogram, request, observer);
  }
}
