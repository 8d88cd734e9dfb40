package io.whence.service.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.whence.commit.Commits;
import io.whence.grpc.GrpcCalls;
import io.whence.lag.LagMonitors;
import io.whence.log.LogSnapshot;
import io.whence.log.TestLogs;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.OffsetResolution;
import io.whence.model.Position;
import io.whence.model.Resolution;
import io.whence.model.TimeWindow;
import io.whence.model.WindowResolution;
import io.whence.resolve.LogResolver;
import io.whence.resolve.PartitionResolver;
import io.whence.resolve.PositionResult;
import io.whence.resolve.SearchBatch;
import io.whence.service.call.CallLimits;
import io.whence.service.call.CallListener;
import io.whence.service.call.CallScope;
import io.whence.service.call.CallThreads;
import io.whence.service.call.CallWorkers;
import io.whence.service.call.ManualEventLoop;
import io.whence.service.call.OpenSources;
import io.whence.service.call.WorkerPool;
import io.whence.service.encoding.EncodedMessage;
import io.whence.service.group.KnownGroups;
import io.whence.service.group.LagHandler;
import io.whence.service.routing.PeerProtos;
import io.whence.service.routing.SearchHandler;
import io.whence.source.SourceCatalog;
import io.whence.testkit.ProbedSource;
import io.whence.v1.GetGroupLagRequest;
import io.whence.v1.GetHistogramRequest;
import io.whence.v1.GroupQuery;
import io.whence.v1.OffsetQuery;
import io.whence.v1.Outcome;
import io.whence.v1.ResolveOffsetRequest;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolveTimestampResponse;
import io.whence.v1.ResolveWindowRequest;
import io.whence.v1.TimestampQuery;
import io.whence.v1.WindowQuery;
import io.whence.v1.peer.LogSearch;
import io.whence.v1.peer.PartitionSearches;
import io.whence.v1.peer.SearchRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that every kind of lookup shares its slow reads after a confirmation, and that it returns
 * the same response as on one thread.
 */
@Timeout(120)
class ConcurrentLookupsTest {
  private static final long START_MS = 1_700_000_000_000L;
  private static final int PARTITIONS = 16;
  private static final int IN_FLIGHT = 4;

  private final SharedLogs logs = new SharedLogs();
  private final KnownGroups groups = new KnownGroups();
  private final BlockingResolver resolver = new BlockingResolver();
  private final AtomicInteger workers = new AtomicInteger();
  private final List<TestLogs.Loaded> loaded = new ArrayList<>();

  /** A log whose high watermark is inside a segment has no timeline, so it needs its files. */
  @BeforeEach
  void open(@TempDir Path directory) throws IOException {
    try (ProbedSource source = new ProbedSource(directory, START_MS)) {
      source.createTopic("t", 1);
      LongStream.range(0, 40).forEach(i -> source.append("t", 0, START_MS + i));
    }
    for (int partition = 0; partition < PARTITIONS; partition++) {
      loaded.add(TestLogs.load(directory.resolve("t-0"), 4_096, 0, 20 + partition));
      groups.commit("g", "t", partition, Commits.offset(partition));
    }
    logs.put("t", PARTITIONS, partition -> loaded.get(partition).log());
    logs.follow(partitions -> Map.of());
  }

  @AfterEach
  void close() {
    loaded.forEach(TestLogs.Loaded::close);
  }

  static Stream<Position> positions() {
    return Stream.of(
        new Position.AtOrAfter(START_MS + 5),
        new Position.AtOrBefore(START_MS + 5),
        new Position.AllAfter(START_MS + 5),
        new Position.Earliest(),
        new Position.MaxTimestamp());
  }

  @ParameterizedTest
  @MethodSource("positions")
  void anyPosition_readsEachPartitionOnceAndConcurrently(Position position) {
    TimestampQuery.Builder query =
        TimestampQuery.newBuilder().setTopic("t").setPosition(PeerProtos.position(position));
    var request = ResolveTimestampRequest.newBuilder().addQueries(query).build();

    assertReadsOverlap(scope -> resolve(request, scope));
  }

  @Test
  void queriesForOnePartitionEach_areReadConcurrently() {
    var request = ResolveTimestampRequest.newBuilder();
    for (int partition = 0; partition < PARTITIONS; partition++) {
      request
          .addQueriesBuilder()
          .setTopic("t")
          .addPartitions(partition)
          .setPosition(PeerProtos.position(new Position.AtOrBefore(START_MS + partition)));
    }

    assertReadsOverlap(scope -> resolve(request.build(), scope));
  }

  @Test
  void moreRowsThanAreReadTogether_haveTheirOwnResults() throws IOException {
    logs.put("wide", 2_500, partition -> loaded.get(partition % PARTITIONS).log());
    TimestampQuery.Builder query =
        TimestampQuery.newBuilder()
            .setTopic("wide")
            .setPosition(PeerProtos.position(new Position.MaxTimestamp()));
    var request = ResolveTimestampRequest.newBuilder().addQueries(query).build();

    var response = ResolveTimestampResponse.parseFrom(resolve(request, scope(slowClock())));

    assertThat(response.getResults(0).getAnswersList())
        .hasSize(2_500)
        .allMatch(row -> row.getOutcome() == Outcome.OUTCOME_FOUND)
        .allMatch(row -> row.getOffset() == 19 + row.getPartition() % PARTITIONS);
  }

  @ParameterizedTest
  @EnumSource(names = {"ISOLATION_LEVEL_READ_UNCOMMITTED", "ISOLATION_LEVEL_READ_COMMITTED"})
  void window_readsEachPartitionOnceAndConcurrently(io.whence.v1.IsolationLevel isolation) {
    WindowQuery.Builder query =
        WindowQuery.newBuilder()
            .setTopic("t")
            .setFrom(PeerProtos.time(START_MS + 5))
            .setTo(PeerProtos.time(START_MS + 30));
    var request =
        ResolveWindowRequest.newBuilder().setIsolationLevel(isolation).addQueries(query).build();

    assertReadsOverlap(
        scope -> bytes(new WindowHandler(resolver).handle(request, scope).await().indefinitely()));
  }

  @Test
  void offsets_areReadOnceAndConcurrently() {
    var request = ResolveOffsetRequest.newBuilder();
    for (int partition = 0; partition < PARTITIONS; partition++) {
      request.addQueries(
          OffsetQuery.newBuilder().setTopic("t").setPartition(partition).addOffsets(25));
    }

    assertReadsOverlap(
        scope -> new OffsetHandler(resolver).handle(request.build(), scope).await().indefinitely());
  }

  @ParameterizedTest
  @EnumSource(names = {"KIND_WINDOW", "KIND_OFFSET"})
  void searchesOfAPeer_areReadOnceAndConcurrently(LogSearch.Kind kind) {
    long from = kind == LogSearch.Kind.KIND_WINDOW ? START_MS : 25;
    var request = SearchRequest.newBuilder().addTopics(PeerProtos.topic(logs.topic("t")));
    for (int partition = 0; partition < PARTITIONS; partition++) {
      request.addPartitions(
          PartitionSearches.newBuilder()
              .setPartition(partition)
              .addSearches(LogSearch.newBuilder().setKind(kind).setFrom(from).setTo(from + 30)));
    }

    assertReadsOverlap(
        scope -> new SearchHandler(resolver).handle(request.build(), scope).await().indefinitely());
  }

  @Test
  void histogram_sharesItsReads() {
    var request =
        GetHistogramRequest.newBuilder()
            .setTopic("t")
            .setFrom(PeerProtos.time(START_MS))
            .setTo(PeerProtos.time(START_MS + 1_000))
            .build();

    assertReadsAreShared(scope -> HistogramHandler.handle(request, scope).await().indefinitely());
  }

  @Test
  void lag_sharesItsReads() {
    var request =
        GetGroupLagRequest.newBuilder().addQueries(GroupQuery.newBuilder().setGroup("g")).build();

    assertReadsAreShared(
        scope ->
            new LagHandler(new LagMonitors(() -> Instant.ofEpochMilli(START_MS)))
                .handle(request, scope)
                .await()
                .indefinitely());
  }

  /** For calls that use no {@link PartitionResolver}, whose reads a test could block. */
  private void assertReadsAreShared(Function<CallScope, Object> call) {
    Object expected = call.apply(scope(() -> 0));
    assertThat(workers).hasValue(0);

    assertThat(call.apply(scope(slowClock()))).isEqualTo(expected);
    assertThat(workers).hasValueGreaterThanOrEqualTo(IN_FLIGHT - 1);
  }

  private void assertReadsOverlap(Function<CallScope, Object> call) {
    Object expected = call.apply(scope(() -> 0));
    assertThat(workers).hasValue(0);
    resolver.reads.set(0);
    resolver.inFlight = new CountDownLatch(IN_FLIGHT);

    assertThat(call.apply(scope(slowClock()))).isEqualTo(expected);
    assertThat(resolver.reads).hasValue(PARTITIONS);
    assertThat(resolver.inFlight.getCount()).isZero();
  }

  private ByteString resolve(ResolveTimestampRequest request, CallScope scope) {
    TimestampLookup lookup = new TimestampLookup(resolver, request, scope, new WorkspacePool());
    lookup.finish().await().indefinitely();
    return bytes(lookup.result());
  }

  private static ByteString bytes(EncodedMessage message) {
    try (message) {
      return ByteString.copyFrom(message.buffer());
    }
  }

  /** Every read seems to take a millisecond. */
  private static LongSupplier slowClock() {
    AtomicLong nanos = new AtomicLong();
    return () -> nanos.addAndGet(1_000_000);
  }

  private CallScope scope(LongSupplier nanoClock) {
    CallScope scope =
        GrpcCalls.scope(
            "Test",
            START_MS + 100,
            new OpenSources(new SourceCatalog(List.of(logs)), Map.of(logs.name(), groups)),
            new CallLimits(10_000, 100, 1, 1, 1, Duration.ofHours(1)),
            CallListener.NOOP);
    return new CallScope(
        scope.rpc(),
        scope.serverTimeMs(),
        scope.context(),
        scope.sources(),
        scope.brokerWait(),
        scope.limits(),
        scope.listener(),
        scope.access(),
        scope.peers(),
        new CallThreads(new IdleWorkers(), ManualEventLoop::new, nanoClock));
  }

  private final class IdleWorkers implements CallWorkers {
    @Override
    public void execute(WorkerPool pool, Object owner, Runnable task) {
      throw new RejectedExecutionException();
    }

    @Override
    public long expectedWaitNanos(WorkerPool pool, Object owner) {
      return 0;
    }

    @Override
    public void executeIfIdle(WorkerPool pool, Runnable task) {
      workers.incrementAndGet();
      new Thread(task).start();
    }
  }

  /** Blocks every read but the first until enough of them are in flight. */
  private static final class BlockingResolver implements PartitionResolver {
    private final LogResolver resolver = new LogResolver();
    private final AtomicInteger reads = new AtomicInteger();
    private volatile CountDownLatch inFlight = new CountDownLatch(0);

    private void onRead() {
      if (reads.incrementAndGet() > 1) {
        inFlight.countDown();
        assertThat(Uninterruptibles.awaitUninterruptibly(inFlight, Duration.ofMinutes(1)))
            .as("several reads are in flight")
            .isTrue();
      }
    }

    @Override
    public boolean resolveFromMemory(
        LogSnapshot log, Position position, IsolationLevel isolation, PositionResult result) {
      return false;
    }

    @Override
    public long resolveBatch(
        SearchBatch batch, int count, Position position, IsolationLevel isolation) {
      return 0;
    }

    @Override
    public Resolution resolveFromLog(
        LogSnapshot log, Position position, IsolationLevel isolation, Cancellation cancellation) {
      onRead();
      return resolver.resolveFromLog(log, position, isolation, cancellation);
    }

    @Override
    public WindowResolution resolveWindow(
        LogSnapshot log, TimeWindow window, IsolationLevel isolation, Cancellation cancellation) {
      onRead();
      return resolver.resolveWindow(log, window, isolation, cancellation);
    }

    @Override
    public OffsetResolution resolveOffset(
        LogSnapshot log, long offset, IsolationLevel isolation, Cancellation cancellation) {
      onRead();
      return resolver.resolveOffset(log, offset, isolation, cancellation);
    }
  }
}
