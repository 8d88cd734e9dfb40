package io.whence.grpc;

import static io.whence.grpc.TestNodes.T;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Empty;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.ServerCalls;
import io.whence.app.tls.GrpcTlsConfiguration;
import io.whence.app.tls.TlsFileException;
import io.whence.app.tls.TlsFiles;
import io.whence.cluster.Member;
import io.whence.grpc.TestNodes.TestNode;
import io.whence.service.peer.Peer;
import io.whence.service.peer.PeerMethod;
import io.whence.source.kafka.membership.NodeKey;
import io.whence.testkit.CertificateAuthority;
import io.whence.testkit.TextCalls;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.peer.ForwardedTimestamps;
import io.whence.v1.peer.IndexRequest;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that only members of the Whence cluster can call the peer service, and that the public
 * services reject peer tokens.
 */
class PeerAuthenticationTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final String LATEST = "source: 'a' queries {topic: 't' position {latest {}}}";
  private static final String POLICY =
      TextCalls.tokens("root", "other")
          + """
      grants:
      - {principals: 'token:root', permissions: [admin, reset], sources: '*', topics: '*', groups: '*'}
      - {principals: 'token:other', permissions: [lookup], sources: '*', topics: other}
      """;

  @TempDir private Path directory;

  private static void index(TestNode target, String source, String token) {
    Metadata headers = new Metadata();
    headers.put(PeerGrpcService.SOURCE, source);
    headers.put(PeerGrpcService.TOKEN, token);
    headers.put(
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer secret-root");
    ClientCalls.blockingUnaryCall(
        ClientInterceptors.intercept(
            target.calls.channel(), MetadataUtils.newAttachHeadersInterceptor(headers)),
        PeerGrpcService.descriptor(PeerMethod.INDEX, MethodDescriptor.MethodType.UNARY),
        CallOptions.DEFAULT,
        IndexRequest.newBuilder().setTopic("t").build());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void peerService_acceptsOnlyClusterMemberTokensIssuedForThisNodeAndSource(boolean hasPolicy)
      throws Exception {
    try (TestNodes cluster =
        new TestNodes(directory, TIMEOUT, hasPolicy ? POLICY : "", node -> null)) {
      TestNode caller = cluster.node(0);
      TestNode target = cluster.node(1);
      String valid = caller.a.token(target.a.self());
      String forAnotherNode = caller.a.token(cluster.node(2).a.self());
      String unsigned = valid.substring(0, valid.lastIndexOf('.'));
      List<String> invalid =
          List.of(
              "",
              "secret-root",
              "e30.e30.",
              caller.a.self().keyFingerprint(),
              forAnotherNode,
              unsigned + ".",
              unsigned + forAnotherNode.substring(forAnotherNode.lastIndexOf('.')),
              caller.b.token(target.a.self()),
              new NodeKey().token(target.a.self()));

      invalid.forEach(
          token ->
              assertThatThrownBy(() -> index(target, "a", token))
                  .hasMessageStartingWith("UNAUTHENTICATED"));
      Stream.of("b", "", "missing")
          .forEach(
              source ->
                  assertThatThrownBy(() -> index(target, source, valid))
                      .hasMessageStartingWith("UNAUTHENTICATED"));
      assertThat(target.a.requestedIndexes).isEmpty();
      assertThat(target.audit)
          .hasSize(invalid.size() + 3)
          .allMatch(line -> line.contains("denial") && !line.contains(unsigned));

      index(target, "a", valid);
      assertThat(target.a.requestedIndexes).containsKey("t");
    }
  }

  @Test
  void unauthorizedRequest_isDeniedBeforeItIsForwardedToPeer() throws Exception {
    try (TestNodes cluster = new TestNodes(directory, TIMEOUT, POLICY, node -> null)) {
      TestNode entry = cluster.node(0);
      String peerToken = cluster.node(1).a.token(entry.a.self());
      assertThat(entry.connect(peerToken).call("ResolveTimestamp", LATEST))
          .startsWith("UNAUTHENTICATED");
      TextCalls other = entry.connect("secret-other");
      Map.of(
              "ResolveTimestamp",
              "partitions: 0 position {latest {}}",
              "ResolveOffset",
              "offsets: 0",
              "WatchTimestamp",
              "partitions: 0 time {epoch_ms: " + T + "}")
          .forEach(
              (rpc, query) ->
                  assertThat(other.call(rpc, "source: 'a' queries {topic: 't' " + query + "}"))
                      .contains("ACCESS_DENIED"));
      assertThat(cluster.nodes).allMatch(node -> node.received.isEmpty());

      assertThat(entry.connect("secret-root").ok("ResolveTimestamp", LATEST))
          .contains("ORIGIN_PEER");
    }
  }

  @Test
  void peerCallForSourceNotCoveredByToken_failsWithUnknownSource() throws Exception {
    try (TestNodes cluster = new TestNodes(directory, TIMEOUT)) {
      TestNode caller = cluster.node(0);
      var request =
          ForwardedTimestamps.newBuilder()
              .setRequest(
                  ResolveTimestampRequest.parseFrom(
                      TextCalls.encode("ResolveTimestamp", LATEST.replace("'a'", "'b'"))))
              .build();
      Peer peer = caller.peers.peer(caller.a, cluster.node(1).a.self());

      assertThatThrownBy(() -> peer.call(PeerMethod.TIMESTAMPS, request, TIMEOUT).join())
          .hasMessageContaining("unknown source 'b'")
          .matches(failure -> !Peer.isUnreachable(failure));
    }
  }

  @Test
  void peerResponseWithoutMemberToken_isRejected() throws Exception {
    Server nonMemberServer =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(
                ServerServiceDefinition.builder("whence.peer.v1.PeerService")
                    .addMethod(
                        PeerGrpcService.descriptor(
                            PeerMethod.PING, MethodDescriptor.MethodType.UNARY),
                        ServerCalls.asyncUnaryCall(
                            (request, observer) -> {
                              observer.onNext(request);
                              observer.onCompleted();
                            }))
                    .build())
            .build()
            .start();
    try (TestNodes cluster = new TestNodes(directory, TIMEOUT)) {
      Member moved =
          new Member(
              "n1",
              "127.0.0.1:" + nonMemberServer.getPort(),
              "",
              cluster.node(1).a.self().keyFingerprint());

      assertThatThrownBy(() -> ping(cluster.node(0), moved))
          .hasMessageContaining(
              "cannot reach node 'n1' at " + moved.address() + ": another process responded");
    } finally {
      nonMemberServer.shutdownNow();
    }
  }

  private static void ping(TestNode caller, Member member) {
    caller
        .peers
        .peer(caller.a, member)
        .call(PeerMethod.PING, Empty.getDefaultInstance(), TIMEOUT)
        .join();
  }

  @Test
  void mutualTls_connectsOnlyNodesThatTrustEachOther() throws Exception {
    GrpcTlsConfiguration clusterTls = certificates("ours");
    GrpcTlsConfiguration untrustedTls = certificates("foreign");
    try (TestNodes cluster =
        new TestNodes(directory, TIMEOUT, "", node -> node == 1 ? untrustedTls : clusterTls)) {
      assertThat(cluster.node(0).calls.ok("ResolveTimestamp", LATEST)).contains("ORIGIN_PEER");
      assertThatThrownBy(() -> ping(cluster.node(0), cluster.node(1).a.self()))
          .matches(Peer::isUnreachable);
      assertThat(cluster.node(1).received).isEmpty();
    }
  }

  private GrpcTlsConfiguration certificates(String name) throws TlsFileException {
    CertificateAuthority authority = CertificateAuthority.create(directory, name);
    CertificateAuthority.Issued node = authority.issue("node");
    return GrpcTlsConfiguration.open(
        new TlsFiles(node.certificate(), node.key(), authority.file()),
        InstantSource.system(),
        () -> {});
  }
}
