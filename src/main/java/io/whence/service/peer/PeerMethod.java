package io.whence.service.peer;

import com.google.protobuf.BytesValue;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.whence.v1.WatchTimestampResponse;
import io.whence.v1.peer.ForwardedTimestamps;
import io.whence.v1.peer.ForwardedWatch;
import io.whence.v1.peer.IndexRequest;
import io.whence.v1.peer.SearchRequest;
import io.whence.v1.peer.SearchResponse;

/**
 * An RPC method that Whence nodes call on each other. {@code request} and {@code response} are the
 * default instances of the method's protobuf message types.
 */
public record PeerMethod<Q extends Message, R extends Message>(String name, Q request, R response) {
  /**
   * A liveness check. The transport layer responds without using a worker thread, so that a busy
   * node is not mistaken for a dead node.
   */
  public static final PeerMethod<Empty, Empty> PING =
      new PeerMethod<>("PeerPing", Empty.getDefaultInstance(), Empty.getDefaultInstance());

  public static final PeerMethod<ForwardedTimestamps, BytesValue> TIMESTAMPS =
      new PeerMethod<>(
          "PeerTimestamps",
          ForwardedTimestamps.getDefaultInstance(),
          BytesValue.getDefaultInstance());
  public static final PeerMethod<SearchRequest, SearchResponse> SEARCH =
      new PeerMethod<>(
          "PeerSearch", SearchRequest.getDefaultInstance(), SearchResponse.getDefaultInstance());
  public static final PeerMethod<ForwardedWatch, WatchTimestampResponse> WATCH =
      new PeerMethod<>(
          "PeerWatch",
          ForwardedWatch.getDefaultInstance(),
          WatchTimestampResponse.getDefaultInstance());
  public static final PeerMethod<IndexRequest, Empty> INDEX =
      new PeerMethod<>("PeerIndex", IndexRequest.getDefaultInstance(), Empty.getDefaultInstance());
}
