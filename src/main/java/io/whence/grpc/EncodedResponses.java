package io.whence.grpc;

import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import io.grpc.stub.ServerCalls;
import io.whence.service.encoding.EncodedMessage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Builds a gRPC service definition in which selected methods respond with already serialized bytes
 * instead of generated protobuf messages. Only the response marshaller of each method descriptor
 * changes, so gRPC server reflection still works. Not thread-safe.
 */
final class EncodedResponses {
  private final ServiceDescriptor original;
  private final Map<String, ServerMethodDefinition<?, ?>> methods = new LinkedHashMap<>();

  EncodedResponses(ServerServiceDefinition service) {
    original = service.getServiceDescriptor();
    service
        .getMethods()
        .forEach(method -> methods.put(method.getMethodDescriptor().getFullMethodName(), method));
  }

  <Q> EncodedResponses unary(
      MethodDescriptor<Q, ?> method, ServerCalls.UnaryMethod<Q, EncodedMessage> handler) {
    methods.replace(
        method.getFullMethodName(),
        ServerMethodDefinition.create(
            withEncodedResponse(method), ServerCalls.asyncUnaryCall(handler)));
    return this;
  }

  <Q> EncodedResponses bidiStreaming(
      MethodDescriptor<Q, ?> method, ServerCalls.BidiStreamingMethod<Q, EncodedMessage> handler) {
    methods.replace(
        method.getFullMethodName(),
        ServerMethodDefinition.create(
            withEncodedResponse(method), ServerCalls.asyncBidiStreamingCall(handler)));
    return this;
  }

  /** Reflection describes the service with the given schema. */
  ServerServiceDefinition build(ProtoFileDescriptorSupplier schema) {
    ServiceDescriptor.Builder descriptor =
        ServiceDescriptor.newBuilder(original.getName()).setSchemaDescriptor(schema);
    methods.values().forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
    ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(descriptor.build());
    methods.values().forEach(service::addMethod);
    return service.build();
  }

  private static <Q> MethodDescriptor<Q, EncodedMessage> withEncodedResponse(
      MethodDescriptor<Q, ?> method) {
    return method.toBuilder(method.getRequestMarshaller(), new Marshaller()).build();
  }

  /**
   * Passes encoded bytes to gRPC. gRPC copies a {@link Drainable} during {@code onNext}, so the
   * buffer can be reused afterwards.
   */
  static final class Marshaller implements MethodDescriptor.Marshaller<EncodedMessage> {
    @Override
    public InputStream stream(EncodedMessage message) {
      return new DrainableBytes(message.buffer());
    }

    @Override
    public EncodedMessage parse(InputStream stream) {
      throw new IllegalStateException("a server receives no responses");
    }
  }

  private static final class DrainableBytes extends ByteArrayInputStream
      implements Drainable, KnownLength {
    DrainableBytes(ByteBuffer bytes) {
      super(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
    }

    @Override
    public int drainTo(OutputStream target) throws IOException {
      int drained = count - pos;
      target.write(buf, pos, drained);
      pos = count;
      return drained;
    }
  }
}
