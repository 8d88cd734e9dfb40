package io.whence.grpc;

import io.grpc.stub.StreamObserver;
import io.quarkus.grpc.GrpcService;
import io.whence.service.Operations;
import io.whence.service.call.Dispatcher;
import io.whence.v1.ClusterServiceGrpc;
import io.whence.v1.ListNodesRequest;
import io.whence.v1.ListNodesResponse;

/** Passes ClusterService calls to the dispatcher. Never blocks. */
@GrpcService
class ClusterGrpcService extends ClusterServiceGrpc.ClusterServiceImplBase {
  private final Dispatcher dispatcher;
  private final Operations operations;

  ClusterGrpcService(Dispatcher dispatcher, Operations operations) {
    this.dispatcher = dispatcher;
    this.operations = operations;
  }

  @Override
  public void listNodes(ListNodesRequest request, StreamObserver<ListNodesResponse> observer) {
    UnaryCall.run(dispatcher, operations.listNodes, request, observer);
  }
}
