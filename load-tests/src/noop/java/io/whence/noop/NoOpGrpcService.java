package io.whence.noop;

import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.quarkus.grpc.GrpcService;
import io.whence.v1.ResolveTimestampRequest;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * The baseline for the fixed cost of an RPC. The methods {@code Answer0}, {@code Answer1} and so on
 * parse a ResolveTimestampRequest, as any real handler must, and return the bytes stored earlier
 * through {@code Store0}, {@code Store1} and so on. Thread safety: thread-safe.
 */
@GrpcService
public class NoOpGrpcService implements BindableService {
  private static final String NAME = "whence.bench.NoOpService";
  private static final int METHOD_COUNT = 64;
  private static final byte[] NOTHING = {};

  private final AtomicReferenceArray<byte[]> responses = new AtomicReferenceArray<>(METHOD_COUNT);

  @Override
  public ServerServiceDefinition bindService() {
    ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(NAME);
    for (int i = 0; i < METHOD_COUNT; i++) {
      int number = i;
      responses.set(number, NOTHING);
      service.addMethod(
          method("Store" + number, new ByteMarshaller()),
          unary(
              (byte[] bytes) -> {
                responses.set(number, bytes);
                return NOTHING;
              }));
      service.addMethod(
          method(
              "Answer" + number,
              ProtoUtils.marshaller(ResolveTimestampRequest.getDefaultInstance())),
          unary((ResolveTimestampRequest request) -> responses.get(number)));
    }
    return service.build();
  }

  private static <Q> MethodDescriptor<Q, byte[]> method(
      String name, MethodDescriptor.Marshaller<Q> requests) {
    return MethodDescriptor.<Q, byte[]>newBuilder()
        .setType(MethodDescriptor.MethodType.UNARY)
        .setFullMethodName(MethodDescriptor.generateFullMethodName(NAME, name))
        .setRequestMarshaller(requests)
        .setResponseMarshaller(new ByteMarshaller())
        .build();
  }

  private static <Q> ServerCallHandler<Q, byte[]> unary(Handler<Q> handler) {
    return ServerCalls.asyncUnaryCall(
        (Q request, StreamObserver<byte[]> observer) -> {
          observer.onNext(handler.handle(request));
          observer.onCompleted();
        });
  }

  @FunctionalInterface
  private interface Handler<Q> {
    byte[] handle(Q request);
  }
}
