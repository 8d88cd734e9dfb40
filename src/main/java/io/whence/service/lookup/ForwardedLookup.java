package io.whence.service.lookup;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.smallrye.mutiny.Uni;
import io.whence.resolve.PartitionResolver;
import io.whence.service.call.CallScope;
import io.whence.service.call.SlicedTask;
import io.whence.service.call.TimeSlice;
import io.whence.service.encoding.EncodedMessage;
import io.whence.service.routing.PeerProtos;
import io.whence.source.LogSource;
import io.whence.v1.peer.ForwardedTimestamps;
import io.whence.v1.peer.TopicRef;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Runs a ResolveTimestamp request that another Whence node forwarded to this node. The request
 * fails if the two nodes have different topic IDs for a requested topic, which happens if the topic
 * was recreated. The lookup runs on an event loop in short time slices.
 */
public final class ForwardedLookup implements SlicedTask<BytesValue> {
  private final LogSource source;
  private final List<TopicRef> topics;
  private final TimestampLookup lookup;

  public ForwardedLookup(
      PartitionResolver resolver,
      ForwardedTimestamps request,
      CallScope scope,
      WorkspacePool workspaces) {
    // A call from another node can access only one source, so the source needs no name.
    source = scope.source("");
    topics = request.getTopicsList();
    PeerProtos.requireSameTopics(source, topics);
    lookup = new TimestampLookup(resolver, request.getRequest(), scope, workspaces);
  }

  @Override
  public AdvanceStatus advance(TimeSlice slice) {
    return lookup.advance(slice);
  }

  @Override
  public CompletableFuture<?> awaitedFuture() {
    return lookup.awaitedFuture();
  }

  @Override
  public Uni<Void> finish() {
    return lookup.finish();
  }

  @Override
  public BytesValue result() {
    try (EncodedMessage response = lookup.result()) {
      PeerProtos.requireSameTopics(source, topics);
      return BytesValue.of(ByteString.copyFrom(response.buffer()));
    }
  }

  @Override
  public void reset() {
    lookup.reset();
  }

  @Override
  public long requestBytes() {
    return lookup.requestBytes();
  }

  @Override
  public long bufferBytes() {
    return lookup.bufferBytes();
  }
}
