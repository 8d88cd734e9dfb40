package io.whence.service.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.whence.grpc.FakeCall;
import io.whence.grpc.GrpcCalls;
import io.whence.log.LogSnapshot;
import io.whence.resolve.LogResolver;
import io.whence.service.call.CallLimits;
import io.whence.service.call.CallListener;
import io.whence.service.call.Dispatcher;
import io.whence.service.call.ManualEventLoop;
import io.whence.service.call.OpenSources;
import io.whence.service.encoding.EncodedMessage;
import io.whence.source.SourceCatalog;
import io.whence.testkit.ProbedSource;
import io.whence.v1.Position;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.TimePoint;
import io.whence.v1.TimestampQuery;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimestampLookupAllocationTest {
  private static final int PARTITIONS = 1_000;
  private static final int WARM_UP = 2_000;
  private static final int MEASURED = 100;

  /** The fixed allocation of a call. One object per partition would take 16,000 bytes. */
  private static final long MAX_BYTES_PER_CALL = 6_000;

  private final LogResolver resolver = new LogResolver();
  private final SharedLogs logs = new SharedLogs();
  private final WorkspacePool workspaces = new WorkspacePool();
  private final ManualEventLoop loop = new ManualEventLoop();
  private final Dispatcher runner =
      new Dispatcher(
          loop.threads(),
          () -> Instant.EPOCH,
          new CallLimits(PARTITIONS, 1, 1, 1, 1, Duration.ofMinutes(1)),
          () -> new OpenSources(new SourceCatalog(List.of(logs)), Map.of()),
          new CallListener() {
            @Override
            public void onLookups(String rpc, String path, long count) {
              fromMemory += path.equals("memory") ? count : 0;
            }
          });
  private long fromMemory;
  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void inMemoryLookup_allocatesNothingPerPartition(boolean listPartitions) throws IOException {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    try (ProbedSource real = new ProbedSource(directory, 1_690_000_000_000L)) {
      real.createTopic("real", 1);
      real.createTopic("empty", 1);
      real.append("real", 0, 1_690_000_000_000L);
      // The nonempty log is resolved in a batch, and the empty log by a single-row lookup.
      LogSnapshot[] snapshots = {real.logs("real").snapshot(0), real.logs("empty").snapshot(0)};
      logs.put("orders", PARTITIONS, partition -> snapshots[partition % 2]);
      ResolveTimestampRequest request = request(listPartitions);
      for (int i = 0; i < WARM_UP; i++) {
        lookUp(request);
      }
      long before = threads.getCurrentThreadAllocatedBytes();
      for (int i = 0; i < MEASURED; i++) {
        lookUp(request);
      }
      long bytesPerCall = (threads.getCurrentThreadAllocatedBytes() - before) / MEASURED;
      System.out.println("Bytes allocated per timestamp lookup call: " + bytesPerCall);
      assertThat(bytesPerCall).isLessThan(MAX_BYTES_PER_CALL);
      assertThat(fromMemory).isEqualTo(PARTITIONS * (WARM_UP + MEASURED));
    }
  }

  private void lookUp(ResolveTimestampRequest request) {
    DiscardingCall client = new DiscardingCall();
    GrpcCalls.sliced(
        runner, client, scope -> new TimestampLookup(resolver, request, scope, workspaces));
    loop.runLoop();
    assertThat(client.sentBytes).isGreaterThan(PARTITIONS);
  }

  private static ResolveTimestampRequest request(boolean listPartitions) {
    TimestampQuery.Builder query =
        TimestampQuery.newBuilder()
            .setTopic("orders")
            .setPosition(
                Position.newBuilder()
                    .setAtOrAfter(TimePoint.newBuilder().setEpochMs(1_690_000_000_000L)));
    if (listPartitions) {
      query.addAllPartitions(IntStream.range(0, PARTITIONS).boxed().toList());
    }
    return ResolveTimestampRequest.newBuilder().addQueries(query).build();
  }

  /** Counts the response bytes and discards them. */
  private static final class DiscardingCall extends FakeCall<EncodedMessage> {
    private int sentBytes;

    @Override
    public void onNext(EncodedMessage message) {
      try (InputStream stream = GrpcCalls.bytes(message)) {
        sentBytes += ((io.grpc.Drainable) stream).drainTo(OutputStream.nullOutputStream());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void onError(Throwable failure) {
      throw new IllegalStateException(failure);
    }

    @Override
    public void onCompleted() {}
  }
}
