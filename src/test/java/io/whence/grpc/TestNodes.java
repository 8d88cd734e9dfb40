package io.whence.grpc;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.smallrye.mutiny.Uni;
import io.whence.app.tls.GrpcTlsConfiguration;
import io.whence.auth.Authenticator;
import io.whence.cluster.Cluster;
import io.whence.cluster.Member;
import io.whence.commit.GroupOffsets;
import io.whence.commit.local.EmbeddedGroupOffsets;
import io.whence.commit.local.GroupOptions;
import io.whence.log.LogSnapshot;
import io.whence.log.LogWatch;
import io.whence.log.file.LogEvents;
import io.whence.log.index.LogMemory;
import io.whence.log.leader.AppendBatch;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.record.CompressionCodec;
import io.whence.record.SourceRecord;
import io.whence.remote.Brokers;
import io.whence.remote.FakeBrokers;
import io.whence.reset.PlanLimits;
import io.whence.reset.ResetPlans;
import io.whence.resolve.LogResolver;
import io.whence.service.Operations;
import io.whence.service.access.AccessControl;
import io.whence.service.access.AuditLog;
import io.whence.service.call.CallLimits;
import io.whence.service.call.CallListener;
import io.whence.service.call.CallThreads;
import io.whence.service.call.CallWorkers;
import io.whence.service.call.Dispatcher;
import io.whence.service.call.EventLoop;
import io.whence.service.call.OpenSources;
import io.whence.service.call.WorkerPool;
import io.whence.service.peer.PeerChannel;
import io.whence.service.peer.PeerListener;
import io.whence.service.peer.PeerMethod;
import io.whence.service.peer.Peers;
import io.whence.service.watch.WatchLimits;
import io.whence.service.watch.Watches;
import io.whence.source.BrokerWait;
import io.whence.source.IndexProgress;
import io.whence.source.PartitionLogs;
import io.whence.source.ReplicaProgress;
import io.whence.source.Replication.Demand;
import io.whence.source.SourceCatalog;
import io.whence.source.TopicInfo;
import io.whence.source.embedded.EmbeddedOptions;
import io.whence.source.embedded.EmbeddedSource;
import io.whence.source.kafka.membership.NodeKey;
import io.whence.testkit.ManualClock;
import io.whence.testkit.Policies;
import io.whence.testkit.StubLogSource;
import io.whence.testkit.TextCalls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Three Whence nodes with the real services and peer transport on loopback, plus a standalone node
 * for comparison. An embedded source stands in for Kafka. Node {@code n} hosts partition {@code p}
 * unless {@code p % 3 == n}. Sources {@code a} and {@code b} have the same data, but each forms its
 * own Whence cluster.
 */
final class TestNodes implements AutoCloseable {
  static final long T = 1_700_000_000_000L;
  static final int PARTITIONS = 6;
  private static final Duration DAY = Duration.ofDays(1);

  final List<TestNode> nodes = new CopyOnWriteArrayList<>();
  final TestNode standalone;
  final EmbeddedSource kafka;

  /** Replaces the log of partition 0 if set. */
  volatile LogSnapshot firstLog;

  private final ManualClock clock = new ManualClock(T + 500);
  private final ScheduledExecutorService workers = Executors.newScheduledThreadPool(4);
  private final GroupOffsets groups;
  private final Duration pingTimeout;
  private final String policy;
  private final IntFunction<GrpcTlsConfiguration> tls;

  TestNodes(Path directory, Duration pingTimeout) throws IOException {
    this(directory, pingTimeout, "", node -> null);
  }

  TestNodes(
      Path directory, Duration pingTimeout, String policy, IntFunction<GrpcTlsConfiguration> tls)
      throws IOException {
    this.pingTimeout = pingTimeout;
    this.policy = policy;
    this.tls = tls;
    kafka =
        EmbeddedSource.open(
            "kafka",
            new EmbeddedOptions(
                directory.resolve("kafka"),
                clock,
                workers,
                Runnable::run,
                workers,
                DAY,
                DAY,
                LogEvents.NOOP,
                LogMemory.defaults()));
    groups =
        EmbeddedGroupOffsets.open(
            kafka, new GroupOptions(clock, DAY, 10, DAY, 1_000, 4_096, 1 << 20), Runnable::run);
    kafka.createTopic("t", PARTITIONS, Map.of());
    for (int i = 0; i < 3; i++) {
      nodes.add(new TestNode(i));
    }
    standalone = new TestNode(-1);
    AtomicLong seconds = new AtomicLong(); // Watch timers run 50 times faster than in production.
    var unused =
        workers.scheduleWithFixedDelay(
            () ->
                nodes.forEach(
                    node -> node.watches.tick(TimeUnit.SECONDS.toNanos(seconds.incrementAndGet()))),
            0,
            20,
            TimeUnit.MILLISECONDS);
  }

  TestNode node(int number) {
    return nodes.get(number);
  }

  /** Appends records with timestamps relative to {@link #T}. */
  void append(int partition, LongStream times) {
    List<SourceRecord> records =
        times.mapToObj(time -> new SourceRecord(T + time, null, new byte[1], List.of())).toList();
    kafka
        .append(new TopicPartition("t", partition), new AppendBatch(records, CompressionCodec.NONE))
        .toCompletableFuture()
        .join();
  }

  @Override
  public void close() throws IOException, InterruptedException {
    List<TestNode> all = Stream.concat(nodes.stream(), Stream.of(standalone)).toList();
    all.forEach(TestNode::kill);
    for (TestNode node : all) {
      node.server.awaitTermination();
      node.loop.shutdownNow();
    }
    kafka.close();
    workers.shutdownNow();
  }

  final class TestNode implements EventLoop, CallWorkers, PeerListener {
    final Replicas a = new Replicas("a", this);
    final Replicas b = new Replicas("b", this);
    final List<String> audit = new CopyOnWriteArrayList<>();
    final List<String> received = new CopyOnWriteArrayList<>();
    final AtomicInteger hedges = new AtomicInteger();
    final Watches watches =
        new Watches(workers, new LogResolver(), clock, new WatchLimits(100, 1_000, DAY));
    final Peers peers;
    final TextCalls calls;
    final int number;
    volatile IntPredicate hosts;

    /** Runs when a peer request other than a ping arrives. */
    volatile Runnable onPeerRequest = () -> {};

    private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
    private final Thread loopThread =
        CompletableFuture.supplyAsync(Thread::currentThread, loop).join();
    private final List<ManagedChannel> channels = new CopyOnWriteArrayList<>();
    private final GrpcTlsConfiguration certificates;
    private final Server server;
    private final String address;

    private TestNode(int number) throws IOException {
      this.number = number;
      hosts = partition -> partition % 3 != number;
      certificates = tls.apply(number);
      peers =
          number < 0
              ? Peers.NONE
              : new Peers(
                  (source, cluster, member) -> open(source, cluster, member), this, pingTimeout);
      OpenSources open =
          new OpenSources(new SourceCatalog(List.of(a, b)), Map.of("a", groups, "b", groups));
      Authenticator authenticator =
          policy.isEmpty()
              ? null
              : new Authenticator(
                  Policies.parse(policy.getBytes(StandardCharsets.UTF_8)), clock, workers);
      server =
          listen(
              new Dispatcher(
                  new CallThreads(this, () -> this, System::nanoTime),
                  clock,
                  new CallLimits(10_000, 1_000, 100, 100, 4, DAY),
                  () -> open,
                  CallListener.NOOP,
                  new AccessControl(
                      authenticator == null ? null : () -> authenticator,
                      false,
                      new AuditLog(audit::add, Runnable::run, System::nanoTime),
                      System::nanoTime),
                  peers));
      address = "127.0.0.1:" + server.getPort();
      calls = connect("");
    }

    private Server listen(Dispatcher dispatcher) throws IOException {
      Operations operations =
          new Operations(
              new LogResolver(),
              watches,
              new ResetPlans(new PlanLimits(DAY, 10, 100), clock, new Random(1)),
              clock);
      TimestampStreams streams =
          new TimestampStreams(dispatcher, operations.streamResolveTimestamp, DAY);
      return NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
          .sslContext(certificates == null ? null : certificates.context())
          .executor(loop)
          .maxConcurrentCallsPerConnection(10)
          .intercept(GrpcContexts::recordCaller)
          .intercept(this::observe)
          .addService(new ResolverGrpcService(dispatcher, operations, streams))
          .addService(new HistogramGrpcService(dispatcher, operations))
          .addService(new ClusterGrpcService(dispatcher, operations))
          .addService(new LogGrpcService(dispatcher, operations))
          .addService(new GroupOffsetsGrpcService(dispatcher, operations))
          .addService(PeerGrpcService.bind(dispatcher, operations.peerRoutes()))
          .build()
          .start();
    }

    private <Q, R> ServerCall.Listener<Q> observe(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      String method = call.getMethodDescriptor().getBareMethodName();
      if (method.startsWith("Peer") && !method.equals(PeerMethod.PING.name())) {
        received.add(method);
        onPeerRequest.run();
      }
      return next.startCall(call, headers);
    }

    PeerChannel open(String source, Cluster cluster, Member member) {
      return new GrpcPeerChannel(source, cluster, member, this::builder, 10);
    }

    private NettyChannelBuilder builder(String target) {
      NettyChannelBuilder builder = NettyChannelBuilder.forTarget(target);
      return certificates == null
          ? builder.usePlaintext()
          : builder.sslContext(certificates.peerContext());
    }

    TextCalls connect(String token) {
      ManagedChannel channel = builder(address).build();
      channels.add(channel);
      return new TextCalls(channel, token);
    }

    /** Stops responding, with the connections left open. Returns the action that resumes. */
    Runnable pause() {
      CountDownLatch resumed = new CountDownLatch(1);
      var unused = loop.submit(() -> resumed.await(1, TimeUnit.DAYS));
      return resumed::countDown;
    }

    void kill() {
      channels.forEach(ManagedChannel::shutdownNow);
      peers.close();
      server.shutdownNow();
    }

    @Override
    public void onHedge(String source) {
      hedges.incrementAndGet();
    }

    @Override
    public boolean isCurrent() {
      return Thread.currentThread() == loopThread;
    }

    @Override
    public void execute(Runnable task) {
      loop.execute(task);
    }

    @Override
    public void execute(WorkerPool pool, Object owner, Runnable task) {
      workers.execute(task);
    }

    @Override
    public Runnable schedule(Runnable task, Duration delay) {
      Future<?> timer = loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
      return () -> timer.cancel(false);
    }

    @Override
    public long expectedWaitNanos(WorkerPool pool, Object owner) {
      return 0;
    }
  }

  /**
   * The replicas that one node has of a source, and that node's view of the source's Whence
   * cluster.
   */
  final class Replicas extends StubLogSource implements Cluster {
    final Map<String, Long> requestedIndexes = new ConcurrentHashMap<>();

    /** The outdated snapshots of lagging replicas, by partition. {@link #catchUp} removes them. */
    final Map<Integer, LogSnapshot> lagging = new ConcurrentHashMap<>();

    /** For each call to {@link #recordDemand}, whether the query fails if it is stale. */
    final List<Boolean> demand = new CopyOnWriteArrayList<>();

    volatile boolean failing;
    volatile ErrorReason failure = ErrorReason.STORAGE_FULL;
    volatile boolean indexed = true;
    volatile TopicId otherTopicId;
    private final NodeKey key = new NodeKey();
    private final TestNode node;

    /**
     * On these brokers, every partition has 100 records, and each record's timestamp is {@link #T}
     * plus its offset.
     */
    private final FakeBrokers brokers = FakeBrokers.ordered(T, 10);

    private Replicas(String name, TestNode node) {
      super(name);
      this.node = node;
    }

    private boolean has(int partition) {
      return indexed && node.hosts.test(partition);
    }

    private void require(int partition) {
      if (partition < PARTITIONS && !has(partition)) {
        throw notHosted();
      }
    }

    private static WhenceException notHosted() {
      return WhenceException.of(ErrorReason.NOT_FOLLOWED, "not hosted");
    }

    @Override
    public PartitionLogs logs(String topic) {
      PartitionLogs all = kafka.logs(topic);
      return new PartitionLogs() {
        @Override
        public int count() {
          return all.count();
        }

        @Override
        public boolean isFailing(int partition) {
          return failing;
        }

        @Override
        public boolean isLocal(int partition) {
          return has(partition);
        }

        @Override
        public LogSnapshot snapshot(int partition) {
          require(partition);
          if (failing) {
            throw WhenceException.of(failure, "the replica is failing");
          }
          return partition == 0 && firstLog != null
              ? firstLog
              : lagging.getOrDefault(partition, all.snapshot(partition));
        }

        @Override
        public long stalenessMs(int partition, long ofSource) {
          return lagging.containsKey(partition) ? 5_000 : 0;
        }
      };
    }

    @Override
    public TopicInfo topic(String topic) {
      return otherTopicId == null
          ? kafka.topic(topic)
          : new TopicInfo(topic, otherTopicId, PARTITIONS, Map.of());
    }

    @Override
    public Uni<Map<TopicPartition, WhenceException>> catchUp(
        Collection<TopicPartition> partitions, BrokerWait wait) {
      if (failing) {
        return Uni.createFrom()
            .item(
                partitions.stream()
                    .collect(
                        Collectors.toMap(
                            each -> each,
                            each ->
                                has(each.partition())
                                    ? WhenceException.of(failure, "the replica is failing")
                                    : notHosted())));
      }
      partitions.forEach(partition -> lagging.remove(partition.partition()));
      return Uni.createFrom()
          .item(
              partitions.stream()
                  .filter(
                      each ->
                          each.topic().equals("t")
                              && each.partition() < PARTITIONS
                              && !has(each.partition()))
                  .collect(Collectors.toMap(each -> each, each -> notHosted())));
    }

    @Override
    public void recordDemand(String topic, Demand kind) {
      demand.add(kind == Demand.FAILS_IF_STALE);
    }

    @Override
    public LogWatch watch(TopicPartition partition, long targetMs, Runnable onRecords) {
      require(partition.partition());
      return kafka.watch(
          partition,
          targetMs,
          () -> {
            if (has(partition.partition())) {
              onRecords.run();
            }
          });
    }

    @Override
    public Optional<IndexProgress> indexProgress(TopicPartition partition) {
      return Optional.of(
          IndexProgress.of(
              has(partition.partition())
                  ? IndexProgress.State.FOLLOWING
                  : IndexProgress.State.NOT_INDEXED));
    }

    @Override
    public boolean isFollower() {
      return true;
    }

    @Override
    public Optional<Brokers> brokers() {
      return Optional.of(brokers);
    }

    @Override
    public void requestIndex(String topic, long fromMs) {
      requestedIndexes.merge(topic, fromMs, Math::min);
    }

    @Override
    public Optional<Cluster> cluster() {
      return node.number < 0 ? Optional.empty() : Optional.of(this);
    }

    @Override
    public Member self() {
      return new Member("n" + node.number, node.address, "", key.fingerprint());
    }

    private Member member(TestNode other) {
      return (name().equals("a") ? other.a : other.b).self();
    }

    @Override
    public List<Member> members() {
      return nodes.stream().map(this::member).toList();
    }

    @Override
    public List<Member> replicas(TopicId topic, int partition) {
      return nodes.stream().filter(other -> other.hosts.test(partition)).map(this::member).toList();
    }

    /** Each replica reports its node's number as its lag. */
    @Override
    public List<ReplicaProgress> replicas(Predicate<String> selected) {
      return IntStream.range(0, PARTITIONS)
          .filter(this::has)
          .mapToObj(
              number ->
                  new ReplicaProgress(
                      new TopicPartition("t", number),
                      IndexProgress.of(IndexProgress.State.FOLLOWING),
                      OptionalLong.of(node.number),
                      OptionalLong.of(0)))
          .toList();
    }

    @Override
    public List<Member> owners(String group) {
      return List.of(self());
    }

    @Override
    public String token(Member recipient) {
      return key.token(recipient);
    }

    @Override
    public Optional<Member> authenticate(String token) {
      return key.authenticate(token, members());
    }
  }
}
