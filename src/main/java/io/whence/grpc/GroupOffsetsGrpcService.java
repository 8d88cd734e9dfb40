package io.whence.grpc;

import io.grpc.stub.StreamObserver;
import io.quarkus.grpc.GrpcService;
import io.whence.service.Operations;
import io.whence.service.call.Dispatcher;
import io.whence.v1.ApplyResetRequest;
import io.whence.v1.ApplyResetResponse;
import io.whence.v1.CommitOffsetRequest;
import io.whence.v1.CommitOffsetResponse;
import io.whence.v1.DeleteGroupRequest;
import io.whence.v1.DeleteGroupResponse;
import io.whence.v1.DeleteOffsetRequest;
import io.whence.v1.DeleteOffsetResponse;
import io.whence.v1.FetchOffsetRequest;
import io.whence.v1.FetchOffsetResponse;
import io.whence.v1.GetGroupLagRequest;
import io.whence.v1.GetGroupLagResponse;
import io.whence.v1.GroupOffsetsServiceGrpc;
import io.whence.v1.ListGroupsRequest;
import io.whence.v1.ListGroupsResponse;
import io.whence.v1.PlanResetRequest;
import io.whence.v1.PlanResetResponse;

/** Passes GroupOffsetsService calls to the dispatcher. Never blocks. */
@GrpcService
class GroupOffsetsGrpcService extends GroupOffsetsServiceGrpc.GroupOffsetsServiceImplBase {
  private final Dispatcher dispatcher;
  private final Operations operations;

  GroupOffsetsGrpcService(Dispatcher dispatcher, Operations operations) {
    this.dispatcher = dispatcher;
    this.operations = operations;
  }

  @Override
  public void commitOffset(
      CommitOffsetRequest request, StreamObserver<CommitOffsetResponse> observer) {
    UnaryCall.run(dispatcher, operations.commitOffset, request, observer);
  }

  @Override
  public void fetchOffset(
      FetchOffsetRequest request, StreamObserver<FetchOffsetResponse> observer) {
    UnaryCall.run(dispatcher, operations.fetchOffset, request, observer);
  }

  @Override
  public void listGroups(ListGroupsRequest request, StreamObserver<ListGroupsResponse> observer) {
    UnaryCall.run(dispatcher, operations.listGroups, request, observer);
  }

  @Override
  public void deleteOffset(
      DeleteOffsetRequest request, StreamObserver<DeleteOffsetResponse> observer) {
    UnaryCall.run(dispatcher, operations.deleteOffset, request, observer);
  }

  @Override
  public void deleteGroup(
      DeleteGroupRequest request, StreamObserver<DeleteGroupResponse> observer) {
    UnaryCall.run(dispatcher, operations.deleteGroup, request, observer);
  }

  @Override
  public void getGroupLag(
      GetGroupLagRequest request, StreamObserver<GetGroupLagResponse> observer) {
    UnaryCall.run(dispatcher, operations.getGroupLag, request, observer);
  }

  @Override
  public void planReset(PlanResetRequest request, StreamObserver<PlanResetResponse> observer) {
    UnaryCall.run(dispatcher, operations.planReset, request, observer);
  }

  @Override
  public void applyReset(ApplyResetRequest request, StreamObserver<ApplyResetResponse> observer) {
    UnaryCall.run(dispatcher, operations.applyReset, request, observer);
  }
}
