package io.whence.multinode;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import io.whence.server.ServerProcess;
import io.whence.testkit.Directories;
import io.whence.testkit.FreePorts;
import io.whence.testkit.TextCalls;
import io.whence.v1.ClusterServiceGrpc;
import io.whence.v1.GroupOffsetsServiceGrpc;
import io.whence.v1.ListNodesRequest;
import io.whence.v1.ListTopicsRequest;
import io.whence.v1.LogServiceGrpc;
import io.whence.v1.NodeDescription;
import io.whence.v1.NodeState;
import io.whence.v1.ResolverServiceGrpc;
import io.whence.v1.SourceInfo;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * A packaged server that keeps its port and data across restarts. One thread controls it; any
 * thread may call it.
 */
public final class Node implements AutoCloseable {
  private static final long DEADLINE_SECONDS = 60;

  private final String id;
  private final Path home = Directories.temporary("whence-node");
  private final int port = FreePorts.next();
  private final List<String> jvmOptions;
  private final List<String> settings = new ArrayList<>();
  private final ManagedChannel channel =
      Grpc.newChannelBuilderForAddress("127.0.0.1", port, InsecureChannelCredentials.create())
          .build();
  private final StringBuilder earlierLogs = new StringBuilder();

  /**
   * Incremented when a fault begins and when it ends. While it is odd, calls to this node are
   * allowed to fail.
   */
  private final AtomicInteger faultEpoch = new AtomicInteger();

  /** The jar of an earlier release to run, or empty to run the current build. */
  private Optional<Path> releaseJar;

  private ServerProcess process;

  /** Starts a server with one writable source, "kafka", and returns before it is ready. */
  public Node(String id, String bootstrap, List<String> jvmOptions, List<String> overrides) {
    this(id, bootstrap, jvmOptions, overrides, Optional.empty());
  }

  Node(
      String id,
      String bootstrap,
      List<String> jvmOptions,
      List<String> overrides,
      Optional<Path> releaseJar) {
    this.releaseJar = releaseJar;
    this.id = id;
    this.jvmOptions = jvmOptions;
    settings.addAll(
        List.of(
            "whence.grpc.port=" + port,
            "whence.embedded.enabled=false",
            "whence.kafka.kafka.bootstrap=" + bootstrap,
            "whence.kafka.kafka.dir=" + replicaDirectory(),
            "whence.kafka.kafka.writable=true",
            "whence.kafka.kafka.request-timeout=20s"));
    settings.addAll(overrides);
    process = launch();
  }

  private ServerProcess launch() {
    Path data = home.resolve("data");
    String[] all = settings.toArray(String[]::new);
    return releaseJar
        .map(jar -> ServerProcess.launchJar(jar, jvmOptions, data, all))
        .orElseGet(() -> ServerProcess.launch(jvmOptions, data, all));
  }

  /** Stops the process cleanly and starts the current build on its data. */
  void upgrade() {
    process.terminate();
    assertThat(process.exitCode()).as(this::output).isZero();
    releaseJar = Optional.empty();
    restart();
  }

  /** Starts a new process after the previous one has exited. */
  void restart() {
    earlierLogs.append(process.log());
    process.close();
    process = launch();
  }

  /** Waits for every source. Each lists its topics on its own, and rejects lookups until then. */
  void awaitSourcesReady() {
    Nodes.await("every source of " + id + " is ready")
        .ignoreExceptions()
        .until(
            () ->
                logs().listTopics(ListTopicsRequest.getDefaultInstance()).getSourcesList().stream()
                    .allMatch(SourceInfo::getReady));
  }

  /** Waits until this node reports exactly {@code count} nodes, all serving. */
  public void awaitServing(int count) {
    Nodes.await(id + " is ready")
        .until(
            () -> {
              assertThat(process.isAlive()).as(process::log).isTrue();
              return process.log().contains(" ready: ");
            });
    channel.resetConnectBackoff();
    Nodes.await(id + " sees all nodes serving")
        .ignoreException(StatusRuntimeException.class)
        .untilAsserted(
            () ->
                assertThat(listNodes())
                    .hasSize(count)
                    .allMatch(node -> node.getState() == NodeState.NODE_STATE_SERVING));
  }

  boolean seesServing(Node other) {
    return listNodes().stream()
        .anyMatch(
            node ->
                node.getNodeId().equals(other.id)
                    && node.getState() == NodeState.NODE_STATE_SERVING);
  }

  private List<NodeDescription> listNodes() {
    return withDeadline(ClusterServiceGrpc.newBlockingStub(channel))
        .listNodes(ListNodesRequest.newBuilder().setSource("kafka").build())
        .getNodesList();
  }

  void beginFault() {
    faultEpoch.incrementAndGet();
  }

  void endFault() {
    faultEpoch.incrementAndGet();
  }

  boolean isHealthy() {
    return faultEpoch.get() % 2 == 0;
  }

  /** Returns a check that is true as long as this node has had no fault since this call. */
  BooleanSupplier staysHealthy() {
    int epoch = faultEpoch.get();
    return () -> epoch % 2 == 0 && faultEpoch.get() == epoch;
  }

  public ServerProcess process() {
    return process;
  }

  /** Returns the output of this node's current and earlier processes. */
  String output() {
    return earlierLogs + process.log();
  }

  public int port() {
    return port;
  }

  public Path replicaDirectory() {
    return home.resolve("replicas");
  }

  public TextCalls calls() {
    return new TextCalls(channel, "");
  }

  public ResolverServiceGrpc.ResolverServiceBlockingStub resolver() {
    return withDeadline(ResolverServiceGrpc.newBlockingStub(channel));
  }

  public LogServiceGrpc.LogServiceBlockingStub logs() {
    return withDeadline(LogServiceGrpc.newBlockingStub(channel));
  }

  GroupOffsetsServiceGrpc.GroupOffsetsServiceBlockingStub groups() {
    return withDeadline(GroupOffsetsServiceGrpc.newBlockingStub(channel));
  }

  private static <S extends AbstractStub<S>> S withDeadline(S stub) {
    return stub.withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public String toString() {
    return id;
  }

  @Override
  public void close() {
    channel.shutdownNow();
    process.close();
    Directories.delete(home);
  }
}
