package io.whence.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.whence.auth.Authenticator;
import io.whence.commit.GroupOffsets;
import io.whence.commit.local.EmbeddedGroupOffsets;
import io.whence.commit.local.GroupOptions;
import io.whence.log.file.LogEvents;
import io.whence.log.index.LogMemory;
import io.whence.log.leader.AppendBatch;
import io.whence.model.TopicPartition;
import io.whence.record.CompressionCodec;
import io.whence.record.SourceRecord;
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
import io.whence.service.watch.WatchLimits;
import io.whence.service.watch.Watches;
import io.whence.source.SourceCatalog;
import io.whence.source.embedded.EmbeddedOptions;
import io.whence.source.embedded.EmbeddedSource;
import io.whence.testkit.ManualClock;
import io.whence.testkit.Policies;
import io.whence.testkit.TextCalls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The real gRPC services on loopback, with a replaceable policy. Sources {@code a} and {@code b}
 * have the topics {@code orders} and {@code payroll}, with three records each.
 */
final class PolicyServer implements EventLoop, CallWorkers, CallListener, AutoCloseable {
  private static final Duration DAY = Duration.ofDays(1);

  final ManualClock clock = new ManualClock(1_700_000_000_000L);
  final List<String> audit = new CopyOnWriteArrayList<>();
  final AtomicInteger timersFired = new AtomicInteger();
  final AtomicInteger internalErrors = new AtomicInteger();
  final Watches watches;
  final TimestampStreams streams;
  final TextCalls root;
  final TextCalls user;

  private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
  private final Thread loopThread =
      CompletableFuture.supplyAsync(Thread::currentThread, loop).join();
  private final ScheduledExecutorService workers = Executors.newScheduledThreadPool(3);
  private final List<EmbeddedSource> sources = new ArrayList<>();
  private final Map<String, GroupOffsets> groups = new HashMap<>();
  private final Server server;
  private final ManagedChannel channel;
  private volatile Authenticator policy =
      new Authenticator(Policies.parse("grants: []".getBytes(UTF_8)), clock, workers);

  PolicyServer(Path directory, boolean hasPolicy, boolean readOnly) throws IOException {
    addSource(directory, "a");
    addSource(directory, "b");
    policy("");
    OpenSources open = new OpenSources(new SourceCatalog(List.copyOf(sources)), groups);
    LongSupplier nanos = () -> clock.millis() * 1_000_000;
    Dispatcher dispatcher =
        new Dispatcher(
            new CallThreads(this, () -> this, nanos),
            clock,
            new CallLimits(100, 100, 100, 100, 100, DAY),
            () -> open,
            this,
            new AccessControl(
                hasPolicy ? () -> policy : null,
                readOnly,
                new AuditLog(audit::add, Runnable::run, nanos),
                nanos));
    watches = new Watches(workers, new LogResolver(), clock, new WatchLimits(100, 100, DAY));
    Operations operations =
        new Operations(
            new LogResolver(),
            watches,
            new ResetPlans(new PlanLimits(DAY, 10, 100), clock, new Random(1)),
            clock);
    streams = new TimestampStreams(dispatcher, operations.streamResolveTimestamp, DAY);
    server = listen(dispatcher, operations);
    channel =
        NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
            .usePlaintext()
            .directExecutor()
            .build();
    root = withToken("secret-root");
    user = withToken("secret-user");
  }

  private Server listen(Dispatcher dispatcher, Operations operations) throws IOException {
    return NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
        .executor(loop)
        .intercept(GrpcContexts::recordCaller)
        .addService(
            SafeParsing.of(new ResolverGrpcService(dispatcher, operations, streams).bindService()))
        .addService(SafeParsing.of(new ClusterGrpcService(dispatcher, operations).bindService()))
        .addService(SafeParsing.of(new HistogramGrpcService(dispatcher, operations).bindService()))
        .addService(SafeParsing.of(new ExportGrpcService(dispatcher, operations).bindService()))
        .addService(SafeParsing.of(new LogGrpcService(dispatcher, operations).bindService()))
        .addService(
            SafeParsing.of(new GroupOffsetsGrpcService(dispatcher, operations).bindService()))
        .build()
        .start();
  }

  private void addSource(Path directory, String name) throws IOException {
    EmbeddedSource source =
        EmbeddedSource.open(
            name,
            new EmbeddedOptions(
                directory.resolve(name),
                clock,
                workers,
                Runnable::run,
                workers,
                DAY,
                DAY,
                LogEvents.NOOP,
                LogMemory.defaults()));
    sources.add(source);
    groups.put(
        name,
        EmbeddedGroupOffsets.open(
            source, new GroupOptions(clock, DAY, 10, DAY, 1_000, 4_096, 1 << 20), Runnable::run));
    SourceRecord record =
        new SourceRecord(clock.millis(), null, "private-value".getBytes(UTF_8), List.of());
    for (String topic : List.of("orders", "payroll")) {
      source.createTopic(topic, 1, Map.of());
      source
          .append(
              new TopicPartition(topic, 0),
              new AppendBatch(List.of(record, record, record), CompressionCodec.NONE))
          .toCompletableFuture()
          .join();
    }
  }

  TextCalls withToken(String token) {
    return new TextCalls(channel, token);
  }

  /**
   * Replaces the grants of {@link #user}. Each argument is a YAML flow mapping without its braces.
   */
  void grant(String... grants) {
    policy(
        Stream.of(grants)
            .map(grant -> "- {principals: 'token:user', " + grant + "}\n")
            .collect(Collectors.joining()));
  }

  /**
   * Replaces the policy with the fixed grant for {@link #root}, followed by the YAML in {@code
   * rest}.
   */
  void policy(String rest) {
    String yaml =
        TextCalls.tokens("root", "user")
            + """
        grants:
        - {principals: 'token:root', permissions: [read-records, reset, write, admin],
           sources: '*', topics: '*', groups: '*'}
        """
            + rest;
    policy = policy.withPolicy(Policies.parse(yaml.getBytes(UTF_8)));
  }

  /** Commits offset 2 for each topic. */
  void commit(String source, String group, String... topics) {
    for (String topic : topics) {
      root.ok(
          "CommitOffset",
          "source: '%s' group: '%s' entries {topic: '%s' next_offset: 2 allow_rewind: true}"
              .formatted(source, group, topic));
    }
  }

  @Override
  public void onInternalError(String rpc) {
    internalErrors.incrementAndGet();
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

  /** Schedules a timer that fires 50 times sooner than in production. */
  @Override
  public Runnable schedule(Runnable task, Duration delay) {
    Future<?> timer =
        loop.schedule(
            () -> {
              task.run();
              timersFired.incrementAndGet();
            },
            delay.toNanos() / 50,
            TimeUnit.NANOSECONDS);
    return () -> timer.cancel(false);
  }

  @Override
  public long expectedWaitNanos(WorkerPool pool, Object owner) {
    return 0;
  }

  @Override
  public void close() throws IOException, InterruptedException {
    channel.shutdownNow();
    server.shutdownNow().awaitTermination();
    for (EmbeddedSource source : sources) {
      source.close();
    }
    workers.shutdownNow();
    loop.shutdownNow();
  }
}
