package io.whence.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.whence.resolve.LogResolver;
import io.whence.service.lookup.TimestampLookupFixture;
import io.whence.v1.ResolverServiceGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.junit.jupiter.api.Test;

class WarmUpServerTest extends TimestampLookupFixture {
  private SocketAddress address;

  @Test
  void clientWithoutWarmUpSecret_isRejectedAsUnauthenticated() throws IOException {
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    try (WarmUpServer server =
        new WarmUpServer(many, GrpcCalls.operations(new LogResolver()), builder, this::client)) {
      try (WarmUpServer.Client client = server.newClient()) {
        client.call(ResolverServiceGrpc.getResolveTimestampMethod(), request(query("memory", 0)));
      }
      ManagedChannel other = client(address).build();
      try {
        assertThatThrownBy(
                () ->
                    ResolverServiceGrpc.newBlockingStub(other)
                        .resolveTimestamp(request(query("memory", 0))))
            .satisfies(
                e ->
                    assertThat(Status.fromThrowable(e).getCode())
                        .isEqualTo(Status.Code.UNAUTHENTICATED));
      } finally {
        other.shutdownNow();
      }
    }
  }

  private ManagedChannelBuilder<?> client(SocketAddress server) {
    address = server;
    return NettyChannelBuilder.forAddress(server).usePlaintext();
  }
}
