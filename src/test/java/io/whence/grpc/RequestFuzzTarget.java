package io.whence.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.whence.fuzz.FuzzTarget;
import io.whence.testkit.TextCalls;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/**
 * Sends fuzzed request bytes to an in-process server. The input is an RPC name, a space and the
 * message. Requests that would change data are validated and then denied, so that every input runs
 * against the same state.
 */
public final class RequestFuzzTarget implements FuzzTarget {
  private static final List<String> RPCS =
      TextCalls.RPCS.stream()
          .filter(rpc -> !rpc.isServerStreaming() || rpc.isClientStreaming())
          .map(rpc -> rpc.getName())
          .toList();

  private final PolicyServer server;

  public RequestFuzzTarget(Path scratch) throws IOException {
    server = new PolicyServer(scratch, true, false);
    server.commit("a", "billing", "orders");
    server.grant(
        "permissions: read-records, sources: '*', topics: '*', groups: '*'",
        "permissions: [reset, write, admin], sources: absent, topics: '*'");
  }

  @Override
  public List<byte[]> seeds() {
    return RPCS.stream()
        .map(
            rpc ->
                ByteString.copyFromUtf8(rpc + " ")
                    .concat(
                        ByteString.copyFrom(TextCalls.encode(rpc, SampleCall.of(rpc).request())))
                    .toByteArray())
        .toList();
  }

  @Override
  public boolean accepts(byte[] input) {
    String[] parts = new String(input, StandardCharsets.ISO_8859_1).split(" ", 2);
    if (parts.length < 2 || !RPCS.contains(parts[0])) {
      return false;
    }
    byte[] message = parts[1].getBytes(StandardCharsets.ISO_8859_1);
    String result = server.user.open(parts[0], message).finish();
    server.audit.clear();
    assertThat(result).doesNotContainPattern("^(INTERNAL|UNKNOWN|CANCELLED) ");
    assertThat(server.internalErrors).as(result).hasValue(0);
    try {
      // Call MessageCount directly, because the server uses it only for requests that are larger
      // than the fuzzer generates.
      return !MessageCount.exceedsLimit(TextCalls.rpc(parts[0]).getInputType(), message)
          && !result.startsWith("INVALID_ARGUMENT");
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public void close() throws Exception {
    server.close();
  }
}
