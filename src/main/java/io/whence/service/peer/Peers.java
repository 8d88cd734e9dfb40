package io.whence.service.peer;

import io.whence.cluster.Cluster;
import io.whence.cluster.Member;
import io.whence.source.LogSource;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** This node's peers in the clusters of all its sources. Thread-safe; no method blocks. */
public final class Peers implements AutoCloseable {
  /** Routes nothing. Forwarded calls get this instance, which limits a request to one hop. */
  public static final Peers NONE = new Peers(null, PeerListener.NOOP, Duration.ZERO);

  private final PeerChannel.@Nullable Factory channels;
  private final PeerListener listener;
  private final Duration pingTimeout;
  private final Map<String, Map<Member, Peer>> bySource = new ConcurrentHashMap<>();

  public Peers(
      PeerChannel.@Nullable Factory channels, PeerListener listener, Duration pingTimeout) {
    this.channels = channels;
    this.listener = listener;
    this.pingTimeout = pingTimeout;
  }

  /** Returns a source's cluster if requests may be forwarded to its members. */
  public Optional<Cluster> cluster(LogSource source) {
    return channels == null ? Optional.empty() : source.cluster();
  }

  /** Returns the peer for a member of {@link #cluster}. */
  public Peer peer(LogSource source, Member member) {
    return of(source)
        .computeIfAbsent(
            member,
            key -> {
              PeerChannel channel =
                  Objects.requireNonNull(channels)
                      .open(source.name(), source.cluster().orElseThrow(), member);
              return new Peer(source.name(), member, channel, listener, pingTimeout);
            });
  }

  private Map<Member, Peer> of(LogSource source) {
    return bySource.computeIfAbsent(source.name(), name -> new ConcurrentHashMap<>());
  }

  private List<Peer> others(LogSource source, Cluster cluster) {
    return cluster.members().stream()
        .filter(member -> !member.id().equals(cluster.self().id()))
        .map(member -> peer(source, member))
        .toList();
  }

  /** Pings a source's members and disconnects from those that left. Call it periodically. */
  public void refresh(LogSource source) {
    cluster(source)
        .ifPresent(
            cluster -> {
              List<Peer> live = others(source, cluster);
              for (Peer peer : of(source).values()) {
                if (!cluster.members().contains(peer.member())) {
                  of(source).remove(peer.member());
                  peer.close();
                }
              }
              listener.onUnreachable(
                  source.name(), (int) live.stream().filter(peer -> !peer.isAvailable()).count());
              live.forEach(Peer::ping);
            });
  }

  PeerListener listener() {
    return listener;
  }

  @Override
  public void close() {
    bySource.values().forEach(peers -> peers.values().forEach(Peer::close));
  }
}
