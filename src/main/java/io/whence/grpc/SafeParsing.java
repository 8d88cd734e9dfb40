package io.whence.grpc;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Rejects malformed requests, and requests with too many nested messages, with INVALID_ARGUMENT. By
 * default, grpc-java returns UNKNOWN and logs a stack trace, which would let any client flood the
 * log. Stateless.
 */
public final class SafeParsing {
  /** A request of at most this size cannot exceed the limit on nested messages. */
  private static final int SMALL_REQUEST_BYTES = 1 << 16;

  private SafeParsing() {}

  public static ServerServiceDefinition of(ServerServiceDefinition service) {
    List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>();
    service.getMethods().forEach(method -> methods.add(withSafeParsing(method)));
    ServiceDescriptor.Builder descriptor =
        ServiceDescriptor.newBuilder(service.getServiceDescriptor().getName())
            .setSchemaDescriptor(service.getServiceDescriptor().getSchemaDescriptor());
    methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
    ServerServiceDefinition.Builder builder = ServerServiceDefinition.builder(descriptor.build());
    methods.forEach(builder::addMethod);
    return builder.build();
  }

  private static <Q, R> ServerMethodDefinition<Parsed<Q>, R> withSafeParsing(
      ServerMethodDefinition<Q, R> method) {
    MethodDescriptor<Q, R> original = method.getMethodDescriptor();
    MethodDescriptor<Parsed<Q>, R> descriptor =
        original.toBuilder(
                new SafeMarshaller<>(original.getRequestMarshaller()),
                original.getResponseMarshaller())
            .build();
    ServerCallHandler<Q, R> handler = method.getServerCallHandler();
    return ServerMethodDefinition.create(
        descriptor,
        (call, headers) -> {
          ServerCall<Q, R> inner = new InnerCall<>(original, call);
          return new UnwrappingListener<>(handler.startCall(inner, headers), call);
        });
  }

  /** The result of parsing a request: either the message or the failure, never both. */
  private record Parsed<Q>(@Nullable Q message, @Nullable StatusRuntimeException failure) {
    static <Q> Parsed<Q> of(Q message) {
      return new Parsed<>(message, null);
    }

    static <Q> Parsed<Q> failed(StatusRuntimeException failure) {
      return new Parsed<>(null, failure);
    }

    static <Q> Parsed<Q> invalid() {
      return failed(ErrorReason.INVALID_ARGUMENT, "the request is not a valid protobuf message");
    }

    static <Q> Parsed<Q> tooManyNestedMessages() {
      return failed(
          ErrorReason.LIMIT_EXCEEDED,
          "the request has more than " + MessageCount.LIMIT + " nested messages; split it");
    }

    private static <Q> Parsed<Q> failed(ErrorReason reason, String problem) {
      return failed(GrpcErrors.status(WhenceException.of(reason, problem)));
    }
  }

  private record SafeMarshaller<Q>(MethodDescriptor.Marshaller<Q> marshaller)
      implements MethodDescriptor.Marshaller<Parsed<Q>> {
    @Override
    public InputStream stream(Parsed<Q> parsed) {
      throw new IllegalStateException("a server sends no requests");
    }

    @Override
    public Parsed<Q> parse(InputStream stream) {
      try {
        // A compressed stream has no known length.
        boolean isSmall =
            stream instanceof KnownLength && stream.available() <= SMALL_REQUEST_BYTES;
        return isSmall ? parseMessage(stream) : parseWithinLimit(stream.readAllBytes());
      } catch (StatusRuntimeException e) {
        return Parsed.failed(e); // The decompressed request exceeds the size limit.
      } catch (IOException e) {
        return Parsed.invalid();
      }
    }

    private Parsed<Q> parseWithinLimit(byte[] bytes) throws IOException {
      Descriptor type = type();
      return type != null && MessageCount.exceedsLimit(type, bytes)
          ? Parsed.tooManyNestedMessages()
          : parseMessage(new ByteArrayInputStream(bytes));
    }

    private Parsed<Q> parseMessage(InputStream stream) {
      try {
        return Parsed.of(marshaller.parse(stream));
      } catch (StatusRuntimeException e) {
        return Parsed.invalid();
      }
    }

    /** Returns the protobuf type of the requests, or null if the marshaller does not expose it. */
    private @Nullable Descriptor type() {
      return marshaller instanceof MethodDescriptor.PrototypeMarshaller<?> prototypes
              && prototypes.getMessagePrototype() instanceof Message prototype
          ? prototype.getDescriptorForType()
          : null;
    }
  }

  /** The call that is passed to the wrapped service. It exposes the original method descriptor. */
  private static final class InnerCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private final MethodDescriptor<Q, R> descriptor;

    @SuppressWarnings("unchecked") // Safe, because a ServerCall never handles request messages.
    InnerCall(MethodDescriptor<Q, R> descriptor, ServerCall<Parsed<Q>, R> call) {
      super((ServerCall<Q, R>) (ServerCall<?, R>) call);
      this.descriptor = descriptor;
    }

    @Override
    public MethodDescriptor<Q, R> getMethodDescriptor() {
      return descriptor;
    }
  }

  private static final class UnwrappingListener<Q, R> extends ServerCall.Listener<Parsed<Q>> {
    private final ServerCall.Listener<Q> listener;
    private final ServerCall<Parsed<Q>, R> call;
    private boolean rejected;

    UnwrappingListener(ServerCall.Listener<Q> listener, ServerCall<Parsed<Q>, R> call) {
      this.listener = listener;
      this.call = call;
    }

    @Override
    public void onMessage(Parsed<Q> parsed) {
      Q message = parsed.message();
      if (message != null) {
        listener.onMessage(message);
      } else if (!rejected) {
        rejected = true;
        StatusRuntimeException failure = Objects.requireNonNull(parsed.failure());
        Metadata trailers = Status.trailersFromThrowable(failure);
        call.close(failure.getStatus(), trailers == null ? new Metadata() : trailers);
        if (!call.getMethodDescriptor().getType().clientSendsOneMessage()) {
          // Stop the service from responding to earlier messages.
          listener.onCancel();
        }
      }
    }

    @Override
    public void onHalfClose() {
      if (!rejected) {
        listener.onHalfClose();
      }
    }

    @Override
    public void onCancel() {
      listener.onCancel();
    }

    @Override
    public void onComplete() {
      listener.onComplete();
    }

    @Override
    public void onReady() {
      listener.onReady();
    }
  }
}
