package io.whence.service.group;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.smallrye.mutiny.Uni;
import io.whence.cluster.Member;
import io.whence.commit.CommitTransport;
import io.whence.commit.GroupOffsets;
import io.whence.service.call.CallScope;
import io.whence.service.peer.PeerMethod;
import io.whence.service.peer.Peers;
import io.whence.source.LogSource;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * Forwards offset commits to other Whence nodes, and handles the commits that they forward to this
 * node. Immutable.
 */
public record PeerCommits(Peers peers, LogSource source) implements CommitTransport {
  public static final PeerMethod<BytesValue, BytesValue> METHOD =
      new PeerMethod<>(
          "PeerCommit", BytesValue.getDefaultInstance(), BytesValue.getDefaultInstance());

  @Override
  public CompletionStage<byte[]> send(Member member, byte[] message, Duration timeout) {
    return peers
        .peer(source, member)
        .call(METHOD, wrap(message), timeout)
        .thenApply(response -> response.getValue().toByteArray());
  }

  @Override
  public boolean isAvailable(Member member) {
    return peers.peer(source, member).isAvailable();
  }

  public static Uni<BytesValue> serve(BytesValue request, CallScope scope) {
    // The scope of a call from a peer contains only one source, which the empty name selects.
    GroupOffsets offsets = scope.groupOffsets(scope.source(""));
    return Uni.createFrom()
        .completionStage(
            offsets.serveForwarded(request.getValue().toByteArray(), scope.cancellation()))
        .map(PeerCommits::wrap);
  }

  private static BytesValue wrap(byte[] bytes) {
    return BytesValue.of(ByteString.copyFrom(bytes));
  }
}
