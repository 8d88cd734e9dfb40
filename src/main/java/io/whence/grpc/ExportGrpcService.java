package io.whence.grpc;

import io.grpc.stub.StreamObserver;
import io.quarkus.grpc.GrpcService;
import io.whence.service.Operations;
import io.whence.service.call.Dispatcher;
import io.whence.v1.ExportRecordsRequest;
import io.whence.v1.ExportRecordsResponse;
import io.whence.v1.ExportServiceGrpc;
import io.whence.v1.GetSchemaRequest;
import io.whence.v1.GetSchemaResponse;

/** Passes ExportService calls to the dispatcher. Never blocks. */
@GrpcService
class ExportGrpcService extends ExportServiceGrpc.ExportServiceImplBase {
  private final Dispatcher dispatcher;
  private final Operations operations;

  ExportGrpcService(Dispatcher dispatcher, Operations operations) {
    this.dispatcher = dispatcher;
    this.operations = operations;
  }

  @Override
  public void exportRecords(
      ExportRecordsRequest request, StreamObserver<ExportRecordsResponse> observer) {
    ServerStreamCall.run(dispatcher, operations.exportRecords, request, observer);
  }

  @Override
  public void getSchema(GetSchemaRequest request, StreamObserver<GetSchemaResponse> observer) {
    UnaryCall.run(dispatcher, operations.getSchema, request, observer);
  }
}
