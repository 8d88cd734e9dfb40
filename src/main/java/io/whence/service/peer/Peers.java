package io.whence.service.peer;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.protobuf.Empty;
import io.whence.cluster.Cluster;
import io.whence.cluster.Member;
import io.whence.source.LogSource;
import io.whence.source.OnDemandIndex;
import io.whence.v1.peer.IndexRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** The connections to the other Whence nodes, for each source. Thread-safe; no method blocks. */
public final class Peers implements AutoCloseable {
  /**
   * An instance that never forwards requests. It is used to handle calls from other nodes, so that
   * a request is forwarded at most once.
   */
  public static final Peers NONE = new Peers(null, PeerListener.NOOP, Duration.ZERO);

  private static final int MAX_WAITING_CALLS = 512;

  /**
   * Limits the number of calls that are waiting for a peer. Calls that wait for a broker have a
   * separate limit, so that a hung broker cannot block lookups that peers serve from memory.
   */
  final Semaphore waitPermits = new Semaphore(MAX_WAITING_CALLS);

  private final PeerChannel.@Nullable Factory channels;
  private final PeerListener listener;
  private final Duration pingTimeout;
  private final Map<String, Map<Member, Peer>> bySource = new ConcurrentHashMap<>();

  /**
   * The index requests recently sent to the peers. The key is the source and topic, and the value
   * is the earliest timestamp from which indexing was requested. Entries expire so that a lost
   * request is sent again.
   */
  private final Cache<List<String>, Long> recentIndexRequests =
      CacheBuilder.newBuilder().expireAfterWrite(Duration.ofSeconds(2)).maximumSize(10_000).build();

  public Peers(
      PeerChannel.@Nullable Factory channels, PeerListener listener, Duration pingTimeout) {
    this.channels = channels;
    this.listener = listener;
    this.pingTimeout = pingTimeout;
  }

  /** Returns a source's Whence cluster, or empty if requests must not be forwarded. */
  public Optional<Cluster> cluster(LogSource source) {
    return channels == null ? Optional.empty() : source.cluster();
  }

  /** Returns the peer for a member of {@link #cluster}. */
  public Peer peer(LogSource source, Member member) {
    return peersOf(source)
        .computeIfAbsent(
            member,
            key -> {
              PeerChannel channel =
                  Objects.requireNonNull(channels)
                      .open(source.name(), source.cluster().orElseThrow(), member);
              return new Peer(source.name(), member, channel, listener, pingTimeout);
            });
  }

  private Map<Member, Peer> peersOf(LogSource source) {
    return bySource.computeIfAbsent(source.name(), name -> new ConcurrentHashMap<>());
  }

  /** Returns the peers for the given members, omitting this node. */
  public List<Peer> remotePeers(LogSource source, List<Member> members) {
    Cluster cluster = source.cluster().orElseThrow();
    return members.stream()
        .filter(member -> !member.id().equals(cluster.self().id()))
        .map(member -> peer(source, member))
        .toList();
  }

  /**
   * Pings the members of a source's Whence cluster, disconnects from former members, and notifies
   * the peers of the topics that were queried on this node, if the source indexes topics on demand.
   * Must be called periodically.
   */
  public void refresh(LogSource source) {
    cluster(source)
        .ifPresent(
            cluster -> {
              List<Peer> currentPeers = remotePeers(source, cluster.members());
              for (Peer peer : peersOf(source).values()) {
                if (!cluster.members().contains(peer.member())) {
                  peersOf(source).remove(peer.member());
                  peer.close();
                }
              }
              listener.onUnreachable(
                  source.name(),
                  (int) currentPeers.stream().filter(peer -> !peer.isAvailable()).count());
              currentPeers.forEach(Peer::ping);
              source
                  .indexing()
                  .onDemandIndex()
                  .ifPresent(index -> sendNotices(index, currentPeers));
            });
  }

  /**
   * Requests that a topic be indexed from the given time. Calls {@link LogSource#requestIndex} on
   * this node, and sends the same request to all other members without waiting for their responses.
   * The caller must be authorized for the topic.
   */
  public void requestIndex(LogSource source, String topic, long fromMs) {
    source.indexing().requestIndex(topic, fromMs);
    Optional<Cluster> cluster = cluster(source);
    List<String> key = List.of(source.name(), topic);
    Long sentFromMs = recentIndexRequests.getIfPresent(key);
    if (cluster.isEmpty() || (sentFromMs != null && sentFromMs <= fromMs)) {
      return;
    }
    recentIndexRequests.put(key, fromMs);
    send(
        IndexRequest.newBuilder().setTopic(topic).setFromMs(fromMs).build(),
        remotePeers(source, cluster.get().members()));
  }

  /**
   * Notifies the peers of the topics that were recently queried on this node. In the request,
   * {@code delayed} marks it as a report of earlier queries, and {@code prime_only} means that the
   * brokers served the query, so the peer only records it and does not start the index yet.
   */
  private void sendNotices(OnDemandIndex index, List<Peer> peers) {
    for (OnDemandIndex.Notice notice : index.drainNotices()) {
      send(
          IndexRequest.newBuilder()
              .setTopic(notice.topic())
              .setFromMs(notice.fromMs())
              .setPrimeOnly(!notice.indexInUse())
              .setDelayed(true)
              .build(),
          peers);
    }
  }

  private void send(IndexRequest request, List<Peer> peers) {
    for (Peer peer : peers) {
      if (peer.isAvailable()) {
        var unused = peer.call(PeerMethod.INDEX, request, pingTimeout);
      }
    }
  }

  /** Handles {@link PeerMethod#INDEX}. */
  public static Empty indexLocally(IndexRequest request, LogSource source) {
    if (request.getDelayed()) {
      OnDemandIndex.Notice notice =
          new OnDemandIndex.Notice(
              request.getTopic(), request.getFromMs(), !request.getPrimeOnly());
      source.indexing().onDemandIndex().ifPresent(index -> index.receive(notice));
    } else {
      source.indexing().requestIndex(request.getTopic(), request.getFromMs());
    }
    return Empty.getDefaultInstance();
  }

  PeerListener listener() {
    return listener;
  }

  @Override
  public void close() {
    bySource.values().forEach(peers -> peers.values().forEach(Peer::close));
  }
}
