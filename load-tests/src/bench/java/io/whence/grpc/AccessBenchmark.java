package io.whence.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.EventExecutor;
import io.whence.auth.Authenticator;
import io.whence.auth.Policy;
import io.whence.bench.Sample;
import io.whence.log.file.LogEvents;
import io.whence.log.index.LogMemory;
import io.whence.log.leader.AppendBatch;
import io.whence.model.TopicPartition;
import io.whence.record.CompressionCodec;
import io.whence.record.SourceRecord;
import io.whence.resolve.LogResolver;
import io.whence.service.Operations;
import io.whence.service.access.AccessControl;
import io.whence.service.access.AuditLog;
import io.whence.service.call.CallLimits;
import io.whence.service.call.CallListener;
import io.whence.service.call.CallThreads;
import io.whence.service.call.Dispatcher;
import io.whence.service.call.EventLoop;
import io.whence.service.call.ManualEventLoop;
import io.whence.service.call.OpenSources;
import io.whence.source.SourceCatalog;
import io.whence.source.embedded.EmbeddedOptions;
import io.whence.source.embedded.EmbeddedSource;
import io.whence.testkit.BytesMarshaller;
import io.whence.testkit.OidcIssuer;
import io.whence.testkit.Policies;
import io.whence.testkit.TextCalls;
import io.whence.v1.ResolveTimestampResponse;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Measures the latency that an access policy adds to a 1,000-partition lookup over gRPC. The
 * servers share one JVM, event loop and set of logs, and calls alternate, because the variation
 * between two JVMs exceeds the overhead being measured.
 */
public final class AccessBenchmark {
  private static final int PARTITIONS = 1_000;
  private static final int RECORDS = 100;
  private static final long START_MS = 1_700_000_000_000L;
  private static final double MAX_OVERHEAD_PERCENT = 5;
  private static final Duration DAY = Duration.ofDays(1);
  private static final MethodDescriptor<byte[], byte[]> LOOKUP =
      BytesMarshaller.method("whence.v1.ResolverService", "ResolveTimestamp");

  private final InstantSource clock = InstantSource.system();
  private final NioEventLoopGroup serverLoop = new NioEventLoopGroup(1);
  private final NioEventLoopGroup clientLoop = new NioEventLoopGroup(1);
  private final Map<String, Channel> clients = new LinkedHashMap<>();
  private final EmbeddedSource source;

  private AccessBenchmark() throws Exception {
    ScheduledExecutorService threads = Executors.newScheduledThreadPool(4);
    source =
        EmbeddedSource.open(
            "prod",
            new EmbeddedOptions(
                Files.createTempDirectory("access"),
                clock,
                threads,
                threads,
                threads,
                DAY,
                DAY,
                LogEvents.NOOP,
                LogMemory.defaults()));
    OidcIssuer issuer = new OidcIssuer();
    Authenticator policy = new Authenticator(policy(issuer), clock, Runnable::run);
    AccessControl guarded = new AccessControl(() -> policy, false, AuditLog.NONE, System::nanoTime);
    clients.put("no policy", serve(AccessControl.NONE));
    clients.put("static token", withToken(serve(guarded), "secret-app"));
    clients.put(
        "JWT",
        withToken(serve(guarded), issuer.sign(issuer.claims(clock.millis() + DAY.toMillis()))));
  }

  /** The argument is the number of seconds to measure each request shape. */
  public static void main(String[] args) throws Exception {
    Thread.currentThread()
        .setUncaughtExceptionHandler(
            (thread, failure) -> {
              failure.printStackTrace();
              System.exit(1);
            });
    // Outside Quarkus, its log manager enables every level, including HTTP/2 frame dumps.
    Logger.getLogger("").setLevel(Level.WARNING);
    long nanos = TimeUnit.SECONDS.toNanos(Long.parseLong(args[0]));
    AccessBenchmark benchmark = new AccessBenchmark();
    double worst = Math.max(benchmark.report(1, nanos), benchmark.report(100, nanos));
    System.exit(worst <= MAX_OVERHEAD_PERCENT ? 0 : 1);
  }

  /**
   * Returns a policy with 1,000 grants. Five apply to the caller, and only the last of them matches
   * the topics.
   */
  private static Policy policy(OidcIssuer issuer) {
    StringBuilder yaml = new StringBuilder(TextCalls.tokens("app") + issuer.policy());
    yaml.append(
        "rate-limits: {principals: ['token:*', 'oidc:*'], requests-per-second: 1000000}\ngrants:\n");
    for (int team = 999; team >= 0; team--) {
      yaml.append(
          "- {principals: [%s], permissions: lookup, sources: prod, topics: 'team%s.*'}\n"
              .formatted(team < 5 ? "'token:app', 'role:sre'" : "'role:team" + team + "'", team));
    }
    return Policies.parse(yaml.toString().getBytes(UTF_8));
  }

  private Channel serve(AccessControl access) throws IOException {
    OpenSources sources = new OpenSources(new SourceCatalog(List.of(source)), Map.of());
    ManualEventLoop workers = new ManualEventLoop();
    workers.workersAreFull = true; // A lookup that misses memory fails the run.
    EventLoop loop = new NettyLoop(serverLoop.next());
    Dispatcher dispatcher =
        new Dispatcher(
            new CallThreads(workers, () -> loop, System::nanoTime),
            clock,
            new CallLimits(PARTITIONS, 1, 1, 100, 100, DAY),
            () -> sources,
            CallListener.NOOP,
            access);
    Operations operations = GrpcCalls.operations(new LogResolver());
    TimestampStreams streams =
        new TimestampStreams(dispatcher, operations.streamResolveTimestamp, DAY);
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .channelType(NioServerSocketChannel.class)
            .bossEventLoopGroup(serverLoop)
            .workerEventLoopGroup(serverLoop)
            .directExecutor()
            .intercept(GrpcContexts::recordCaller)
            .addService(new ResolverGrpcService(dispatcher, operations, streams))
            .build()
            .start();
    return NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
        .channelType(NioSocketChannel.class)
        .eventLoopGroup(clientLoop)
        .usePlaintext()
        .build();
  }

  private record NettyLoop(EventExecutor executor) implements EventLoop {
    @Override
    public boolean isCurrent() {
      return executor.inEventLoop();
    }

    @Override
    public void execute(Runnable task) {
      executor.execute(task);
    }

    @Override
    public Runnable schedule(Runnable task, Duration delay) {
      Future<?> timer = executor.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
      return () -> timer.cancel(false);
    }
  }

  private static Channel withToken(Channel channel, String token) {
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /** Creates the topics and returns a request for the middle record of each partition. */
  private byte[] prepare(int topics) {
    List<SourceRecord> records =
        LongStream.range(0, RECORDS)
            .mapToObj(i -> new SourceRecord(START_MS + i, null, null, List.of()))
            .toList();
    StringBuilder request = new StringBuilder();
    for (int i = 0; i < topics; i++) {
      String topic = "team0." + topics + "-" + i;
      source.createTopic(topic, PARTITIONS / topics, Map.of());
      IntStream.range(0, PARTITIONS / topics)
          .mapToObj(
              partition ->
                  source.append(
                      new TopicPartition(topic, partition),
                      new AppendBatch(records, CompressionCodec.NONE)))
          .toList()
          .forEach(append -> append.toCompletableFuture().join());
      request.append(
          "queries {topic: '%s' position {at_or_after {epoch_ms: %s}}}"
              .formatted(topic, START_MS + RECORDS / 2));
    }
    return TextCalls.encode("ResolveTimestamp", request.toString());
  }

  /** Prints the median latencies and returns the largest overhead in percent. */
  private double report(int topics, long nanos) throws IOException {
    byte[] request = prepare(topics);
    for (Channel client : clients.values()) {
      assertThat(
              ResolveTimestampResponse.parseFrom(call(client, request)).getResultsList().stream()
                  .flatMap(result -> result.getAnswersList().stream()))
          .hasSize(PARTITIONS)
          .allMatch(partitionResult -> partitionResult.getOffset() == RECORDS / 2);
    }
    medians(request, nanos);
    Map<String, Double> medians = medians(request, nanos);
    double base = medians.get("no policy");
    medians.forEach(
        (name, ms) ->
            System.out.printf(
                Locale.ROOT,
                "%3d topics x %4d partitions  %-12s %.4f ms  %+.1f%%%n",
                topics,
                PARTITIONS / topics,
                name,
                ms,
                100 * (ms / base - 1)));
    return 100 * (Collections.max(medians.values()) / base - 1);
  }

  private Map<String, Double> medians(byte[] request, long nanos) {
    Map<String, LongStream.Builder> latencies = new LinkedHashMap<>();
    clients.keySet().forEach(name -> latencies.put(name, LongStream.builder()));
    List<String> order = new ArrayList<>(clients.keySet());
    for (long end = System.nanoTime() + nanos; System.nanoTime() < end; ) {
      Collections.shuffle(order);
      for (String name : order) {
        long start = System.nanoTime();
        call(clients.get(name), request);
        latencies.get(name).add(System.nanoTime() - start);
      }
    }
    Map<String, Double> medians = new LinkedHashMap<>();
    latencies.forEach(
        (name, all) -> medians.put(name, Sample.of(all.build().toArray(), nanos).p50Ms()));
    return medians;
  }

  private byte[] call(Channel client, byte[] request) {

    return ClientCalls.blockingUnaryCall(
        client, LOOKUP, CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES), request);
  }
}
