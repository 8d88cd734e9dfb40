package io.whence.cli.export;

import com.google.common.collect.Maps;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.RateLimiter;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import com.google.common.util.concurrent.Uninterruptibles;
import io.whence.cli.output.CallFailedException;
import io.whence.v1.ExportRange;
import io.whence.v1.RecordData;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Batches copies and appends them while the next batch is read. One request is in flight, with one
 * entry per partition, and none follows a failed one. That keeps each partition in order and free
 * of gaps. The state advances only after an acknowledgement. Thread safety: single-writer.
 */
final class ReplayWriter implements ReplayInput.Sink, AutoCloseable {
  /** Half of the server's default request limit. */
  private static final int MAX_REQUEST_BYTES = 2 << 20;

  private static final int MAX_REQUEST_RECORDS = 10_000;

  private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Destination destination;
  private final ReplayState state;
  private final @Nullable RateLimiter rate;
  private final ExecutorService sender =
      Executors.newSingleThreadExecutor(
          new ThreadFactoryBuilder().setDaemon(true).setNameFormat("whence-replay").build());
  private Future<?> inFlight = Futures.immediateVoidFuture();
  private Request filling = new Request();

  /** Wraps a failed append, so that the reader cannot mistake it for a failure of its own call. */
  static final class AppendFailedException extends IOException {
    private static final long serialVersionUID = 1L;

    AppendFailedException(CallFailedException cause) {
      super(cause);
    }
  }

  private static final class Batch {
    final List<RecordData> records = new ArrayList<>();
    int bytes;
  }

  private static final class Request {
    /** By destination partition. */
    final Map<Integer, Batch> batches = new HashMap<>();

    /** The offsets at which to resume after this request. */
    final Map<ExportRange, Long> positions = new HashMap<>();

    final long startNanos = System.nanoTime();
    int records;
    long bytes;
  }

  ReplayWriter(Destination destination, ReplayState state, @Nullable Double recordsPerSecond) {
    this.destination = destination;
    this.state = state;
    this.rate = recordsPerSecond == null ? null : RateLimiter.create(recordsPerSecond);
  }

  @Override
  public void add(Copy copy, ExportRange range, long offset) throws IOException {
    int partition = destination.partition(copy);
    RecordData record = destination.prepare(copy);
    int size = Destination.maxBytes(record);
    Batch batch = filling.batches.get(partition);
    if (filling.records == MAX_REQUEST_RECORDS
        || filling.bytes + size > MAX_REQUEST_BYTES
        || (batch != null && batch.bytes + size > destination.maxBatchBytes())) {
      send();
      batch = null;
    }
    if (batch == null) {
      batch = new Batch();
      filling.batches.put(partition, batch);
    }
    if (rate != null) {
      rate.acquire();
    }
    batch.records.add(record);
    batch.bytes += size;
    filling.records++;
    filling.bytes += size;
    advance(range, offset + 1);
    if (rate != null) {
      flush();
    }
  }

  @Override
  public void advance(ExportRange range, long nextOffset) {
    filling.positions.put(range, nextOffset);
  }

  /** Sends the pending copies if they have waited long enough for more. */
  @Override
  public void flush() throws IOException {
    if (System.nanoTime() - filling.startNanos >= LINGER_NANOS) {
      send();
    }
  }

  /** Returns when every copy is acknowledged. */
  void finish() throws IOException {
    send();
    awaitInFlight();
  }

  private void send() throws IOException {
    awaitInFlight();
    Request request = filling;
    filling = new Request();
    inFlight =
        sender.submit(
            () -> {
              if (request.records > 0) {
                destination.append(Maps.transformValues(request.batches, batch -> batch.records));
              }
              state.acknowledge(request.positions, request.records);
              return null;
            });
  }

  private void awaitInFlight() throws IOException {
    try {
      Uninterruptibles.getUninterruptibly(inFlight); // The append has a deadline.
    } catch (ExecutionException e) {
      if (e.getCause() instanceof CallFailedException failed) {
        throw new AppendFailedException(failed);
      } else if (e.getCause() instanceof IOException failed) {
        throw failed;
      }
      throw new IllegalStateException(e);
    }
  }

  /** Waits for the request in flight, so that the state is final. */
  @Override
  public void close() {
    sender.shutdown();
    Uninterruptibles.awaitTerminationUninterruptibly(sender);
  }
}
