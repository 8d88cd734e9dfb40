package io.whence.service.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.grpc.GrpcCalls;
import io.whence.grpc.RecordingCall;
import io.whence.resolve.LogResolver;
import io.whence.service.call.ManualWorkers;
import io.whence.service.call.WorkerPool;
import io.whence.testkit.Directories;
import io.whence.testkit.ProbedSource;
import io.whence.v1.TimePoint;
import io.whence.v1.WatchQuery;
import io.whence.v1.WatchTimestampRequest;
import io.whence.v1.WatchTimestampResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Runs watches on a real source, with manually driven workers. Topic "t" has three partitions.
 * Thread safety: single-writer.
 */
public final class WatchHarness implements AutoCloseable {
  public static final long NOW = 1_717_200_000_000L;

  final ManualWorkers workers = new ManualWorkers();
  final RecordingCall<WatchTimestampResponse> call = new RecordingCall<>();
  final ProbedSource source;
  final Watches watches;
  private final Path directory = Directories.temporary("whence-watches");

  /**
   * Creates a harness that allows 8 watches and 40,000 partitions in total, 2 watches and 10,000
   * partitions per connection, and 30 s for a client to read an event.
   */
  WatchHarness() throws IOException {
    source = new ProbedSource(directory, NOW);
    source.createTopic("t", 3);
    watches =
        new Watches(
            task -> workers.execute(WorkerPool.LOOKUPS, this, task),
            new LogResolver(),
            () -> Instant.ofEpochMilli(NOW),
            new WatchLimits(8, 40_000, Duration.ofSeconds(30)));
  }

  /** Starts a watch whose events go to {@link #call}. */
  void begin(WatchQuery... queries) {
    begin(request(queries), call);
  }

  void begin(WatchTimestampRequest request, RecordingCall<WatchTimestampResponse> other) {
    GrpcCalls.watch(watches, source, request, other);
    workers.work();
  }

  /** Appends to topic "t". */
  void append(int partition, long... timestampsMs) {
    source.append("t", partition, timestampsMs);
    workers.work();
  }

  void assertNoResourcesLeaked() {
    assertThat(watches.watchCount()).isZero();
    assertThat(watches.partitionCount()).isZero();
    assertThat(source.watchCount()).isZero();
  }

  static WatchTimestampRequest request(WatchQuery... queries) {
    return WatchTimestampRequest.newBuilder().addAllQueries(List.of(queries)).build();
  }

  /** Returns a query for topic "t". */
  static WatchQuery query(long timeMs, Integer... partitions) {
    return queryOf("t", timeMs).toBuilder().addAllPartitions(List.of(partitions)).build();
  }

  static WatchQuery queryOf(String topic, long timeMs) {
    return WatchQuery.newBuilder()
        .setTopic(topic)
        .setTime(TimePoint.newBuilder().setEpochMs(timeMs))
        .build();
  }

  @Override
  public void close() throws IOException {
    source.close();
    Directories.delete(directory);
  }
}
