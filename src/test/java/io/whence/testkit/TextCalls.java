package io.whence.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import com.google.protobuf.Descriptors;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.TextFormat;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.whence.v1.AppendRequest;
import io.whence.v1.CommitOffsetRequest;
import io.whence.v1.ExportRecordsRequest;
import io.whence.v1.GetHistogramRequest;
import io.whence.v1.ListNodesRequest;
import io.whence.v1.ResolveWindowRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Calls any RPC by name with a bearer token, using protobuf's text format in both directions. */
public record TextCalls(Channel channel, String token) {
  /** Every RPC of the service descriptors. */
  public static final List<Descriptors.MethodDescriptor> RPCS =
      Stream.of(
              ResolveWindowRequest.getDescriptor(),
              GetHistogramRequest.getDescriptor(),
              ListNodesRequest.getDescriptor(),
              AppendRequest.getDescriptor(),
              ExportRecordsRequest.getDescriptor(),
              CommitOffsetRequest.getDescriptor())
          .flatMap(type -> type.getFile().getServices().stream())
          .flatMap(service -> service.getMethods().stream())
          .toList();

  /** Returns a policy section in which each principal's token is {@code secret-NAME}. */
  public static String tokens(String... names) {
    return Stream.of(names)
        .map(
            name ->
                "- {name: %s, sha256: %s}\n"
                    .formatted(name, Hashing.sha256().hashString("secret-" + name, UTF_8)))
        .collect(Collectors.joining("", "tokens:\n", ""));
  }

  public static Descriptors.MethodDescriptor rpc(String name) {
    return RPCS.stream().filter(rpc -> rpc.getName().equals(name)).findFirst().orElseThrow();
  }

  public static byte[] encode(String rpc, String request) {
    DynamicMessage.Builder message = DynamicMessage.newBuilder(rpc(rpc).getInputType());
    try {
      TextFormat.merge(request, message);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return message.build().toByteArray();
  }

  /** Returns the status code, followed by its description or the responses. */
  public String call(String rpc, String request) {
    return open(rpc, encode(rpc, request)).finish();
  }

  /** Like {@link #call}, but requires success for every partition. */
  public String ok(String rpc, String request) {
    String result = call(rpc, request);
    assertThat(result).startsWith("OK").doesNotContain("ERROR_REASON");
    return result;
  }

  /** Plans a reset and returns the request that applies it. */
  public String plan(String request) {
    return ok("PlanReset", request).replaceAll(".*?(source: \\S+).*( plan_id: \\S+).*", "$1$2");
  }

  /** Sends one message. A client stream stays open. */
  public Open open(String name, byte[] request) {
    Descriptors.MethodDescriptor rpc = rpc(name);
    ClientCall<byte[], byte[]> call =
        channel.newCall(
            MethodDescriptor.newBuilder(new BytesMarshaller(), new BytesMarshaller())
                .setType(MethodDescriptor.MethodType.UNKNOWN)
                .setFullMethodName(rpc.getService().getFullName() + "/" + name)
                .build(),
            CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES));
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("x-request-id", Metadata.ASCII_STRING_MARSHALLER), "trace-1");
    if (!token.isEmpty()) {
      headers.put(
          Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
    }
    Open open = new Open(rpc, call);
    call.start(open, headers);
    call.request(Integer.MAX_VALUE);
    call.sendMessage(request);
    if (!rpc.isClientStreaming()) {
      call.halfClose();
    }
    return open;
  }

  /** A running call. */
  public static final class Open extends ClientCall.Listener<byte[]> {
    public final CompletableFuture<Boolean> responded = new CompletableFuture<>();
    public final CompletableFuture<String> result = new CompletableFuture<>();
    private final StringBuilder responses = new StringBuilder();
    private final Descriptors.MethodDescriptor rpc;
    private final ClientCall<?, ?> call;

    private Open(Descriptors.MethodDescriptor rpc, ClientCall<?, ?> call) {
      this.rpc = rpc;
      this.call = call;
    }

    public String finish() {
      if (rpc.isClientStreaming()) {
        call.halfClose();
      }
      return result.join();
    }

    @Override
    public void onMessage(byte[] message) {
      try {
        responses.append(
            TextFormat.printer()
                .emittingSingleLine(true)
                .printToString(DynamicMessage.parseFrom(rpc.getOutputType(), message)));
        responded.complete(true);
      } catch (IOException e) {
        result.completeExceptionally(e);
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      responded.complete(false);
      result.complete(
          status.getCode() + " " + Objects.toString(status.getDescription(), "") + responses);
    }
  }
}
