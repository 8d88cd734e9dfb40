package io.whence.grpc;

import io.grpc.stub.StreamObserver;
import io.quarkus.grpc.GrpcService;
import io.whence.service.Operations;
import io.whence.service.call.Dispatcher;
import io.whence.v1.AppendRequest;
import io.whence.v1.AppendResponse;
import io.whence.v1.CreateTopicRequest;
import io.whence.v1.CreateTopicResponse;
import io.whence.v1.DeleteTopicRequest;
import io.whence.v1.DeleteTopicResponse;
import io.whence.v1.DescribeTopicRequest;
import io.whence.v1.DescribeTopicResponse;
import io.whence.v1.DropIndexRequest;
import io.whence.v1.DropIndexResponse;
import io.whence.v1.ListTopicsRequest;
import io.whence.v1.ListTopicsResponse;
import io.whence.v1.LogServiceGrpc;
import io.whence.v1.ReadRequest;
import io.whence.v1.ReadResponse;
import io.whence.v1.StartIndexRequest;
import io.whence.v1.StartIndexResponse;
import io.whence.v1.TrimLogRequest;
import io.whence.v1.TrimLogResponse;

/** Passes LogService calls to the dispatcher. Never blocks. */
@GrpcService
class LogGrpcService extends LogServiceGrpc.LogServiceImplBase {
  private final Dispatcher dispatcher;
  private final Operations operations;

  LogGrpcService(Dispatcher dispatcher, Operations operations) {
    this.dispatcher = dispatcher;
    this.operations = operations;
  }

  @Override
  public void createTopic(
      CreateTopicRequest request, StreamObserver<CreateTopicResponse> observer) {
    UnaryCall.run(dispatcher, operations.createTopic, request, observer);
  }

  @Override
  public void deleteTopic(
      DeleteTopicRequest request, StreamObserver<DeleteTopicResponse> observer) {
    UnaryCall.run(dispatcher, operations.deleteTopic, request, observer);
  }

  @Override
  public void listTopics(ListTopicsRequest request, StreamObserver<ListTopicsResponse> observer) {
    UnaryCall.run(dispatcher, operations.listTopics, request, observer);
  }

  @Override
  public void describeTopic(
      DescribeTopicRequest request, StreamObserver<DescribeTopicResponse> observer) {
    UnaryCall.run(dispatcher, operations.describeTopic, request, observer);
  }

  @Override
  public void append(AppendRequest request, StreamObserver<AppendResponse> observer) {
    UnaryCall.run(dispatcher, operations.append, request, observer);
  }

  @Override
  public void read(ReadRequest request, StreamObserver<ReadResponse> observer) {
    UnaryCall.run(dispatcher, operations.read, request, observer);
  }

  @Override
  public void trimLog(TrimLogRequest request, StreamObserver<TrimLogResponse> observer) {
    UnaryCall.run(dispatcher, operations.trimLog, request, observer);
  }

  @Override
  public void startIndex(StartIndexRequest request, StreamObserver<StartIndexResponse> observer) {
    UnaryCall.run(dispatcher, operations.startIndex, request, observer);
  }

  @Override
  public void dropIndex(DropIndexRequest request, StreamObserver<DropIndexResponse> observer) {
    UnaryCall.run(dispatcher, operations.dropIndex, request, observer);
  }
}
