package io.whence.app.server;

import com.google.common.net.HostAndPort;
import io.grpc.netty.NettyChannelBuilder;
import io.vertx.core.Vertx;
import io.vertx.core.impl.VertxInternal;
import io.whence.app.config.CheckedConfig;
import io.whence.app.config.GrpcConfig;
import io.whence.cluster.Cluster;
import io.whence.cluster.Member;
import io.whence.grpc.GrpcPeerChannel;
import io.whence.service.peer.PeerChannel;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;
import java.net.InetSocketAddress;

/**
 * Opens gRPC channels to the other nodes (peers) of a Whence cluster. The channels use this
 * server's event loops and TLS settings. Thread-safe.
 */
@Singleton
class PeerChannels implements PeerChannel.Factory {
  private final GrpcConfig config;

  /**
   * Resolved lazily, so that {@link WhenceServerProvider} is the first to load the certificates and
   * report any error.
   */
  private final Provider<GrpcTls> tls;

  private final VertxInternal vertx;

  PeerChannels(CheckedConfig checkedConfig, Provider<GrpcTls> tls, Vertx vertx) {
    this.config = checkedConfig.values().grpc();
    this.tls = tls;
    this.vertx = (VertxInternal) vertx;
  }

  @Override
  public PeerChannel open(String source, Cluster cluster, Member member) {
    return new GrpcPeerChannel(
        source, cluster, member, this::builder, config.maxConcurrentCallsPerConnection());
  }

  private NettyChannelBuilder builder(String address) {
    HostAndPort target = HostAndPort.fromString(address);
    NettyChannelBuilder builder =
        NettyChannelBuilder.forAddress(target.getHost(), target.getPortOrDefault(config.port()))
            .eventLoopGroup(vertx.getEventLoopGroup())
            .channelFactory(vertx.transport().channelFactory(false), InetSocketAddress.class)
            .flowControlWindow((int) config.flowControlWindow().asLongValue());
    tls.get().peerContext().ifPresentOrElse(builder::sslContext, builder::usePlaintext);
    config.tls().peerName().ifPresent(builder::overrideAuthority);
    return builder;
  }
}
