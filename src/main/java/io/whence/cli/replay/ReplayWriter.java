package io.whence.cli.replay;

import com.google.common.util.concurrent.RateLimiter;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import com.google.common.util.concurrent.Uninterruptibles;
import io.whence.cli.output.CallFailedException;
import io.whence.cli.output.Plurals;
import io.whence.cli.replay.AppendQueue.Batch;
import io.whence.cli.replay.AppendQueue.BatchGroup;
import io.whence.v1.AppendResult;
import io.whence.v1.ExportRange;
import io.whence.v1.RecordData;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Collects replayed records into batches, which sender threads append to the destination while the
 * caller reads further records. Batches are queued in groups, each with at most one batch per
 * destination partition. Not thread-safe.
 */
final class ReplayWriter implements ReplayInput.Sink, AutoCloseable {
  /** With several senders, some can encode their requests while others wait for the broker. */
  private static final int SENDERS = 4;

  private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Destination destination;
  private final AppendQueue queue;
  private final @Nullable RateLimiter rateLimiter;
  private final ExecutorService senders =
      Executors.newFixedThreadPool(
          SENDERS,
          new ThreadFactoryBuilder().setDaemon(true).setNameFormat("whence-replay").build());
  private BatchGroup currentGroup = new BatchGroup();

  /**
   * Wraps the exception of a failed Append call. Without the wrapper, {@link ExportReader} would
   * mistake the exception for a failure of its own ExportRecords call and retry that call.
   */
  static final class AppendFailedException extends IOException {
    private static final long serialVersionUID = 1L;

    AppendFailedException(CallFailedException cause) {
      super(cause);
    }
  }

  private ReplayWriter(
      Destination destination, ReplayState state, @Nullable Double recordsPerSecond) {
    this.destination = destination;
    this.queue = new AppendQueue(state, destination.sizes.requestLimit);
    this.rateLimiter = recordsPerSecond == null ? null : RateLimiter.create(recordsPerSecond);
  }

  static ReplayWriter start(
      Destination destination, ReplayState state, @Nullable Double recordsPerSecond) {
    ReplayWriter writer = new ReplayWriter(destination, state, recordsPerSecond);
    for (int i = 0; i < SENDERS; i++) {
      writer.senders.execute(writer::send);
    }
    return writer;
  }

  @Override
  public void add(ReplayRecord copy, ExportRange range, long offset) throws IOException {
    int partition = destination.partition(copy);
    RecordData record = destination.prepare(copy);
    int size = RecordSizes.maxRecordBytes(record);
    Batch batch = currentGroup.batches.get(partition);
    if (!destination.sizes.requestLimit.allows(currentGroup.records + 1, currentGroup.bytes + size)
        || (batch != null && batch.bytes + size > destination.sizes.maxBatchBytes())) {
      enqueue();
      batch = null;
    }
    if (batch == null) {
      batch = new Batch(partition);
      currentGroup.batches.put(partition, batch);
    }
    if (rateLimiter != null) {
      rateLimiter.acquire();
    }
    batch.records.add(record);
    batch.bytes += size;
    currentGroup.records++;
    currentGroup.bytes += size;
    advance(range, offset + 1);
    if (rateLimiter != null) {
      flush();
    }
  }

  @Override
  public void advance(ExportRange range, long nextOffset) {
    currentGroup.nextOffsets.put(range, nextOffset);
  }

  /** Queues the current group of batches for sending if the group is older than the linger time. */
  @Override
  public void flush() throws IOException {
    if (System.nanoTime() - currentGroup.startNanos >= LINGER_NANOS) {
      enqueue();
    }
  }

  /** Sends the remaining records, and waits until all records are acknowledged. */
  void finish() throws IOException {
    enqueue();
    stop();
  }

  private void enqueue() throws IOException {
    BatchGroup group = currentGroup;
    currentGroup = new BatchGroup();
    try {
      if (!queue.add(group)) {
        stop();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }

  private void send() {
    try {
      for (List<Batch> request = queue.take(); !request.isEmpty(); request = queue.take()) {
        List<AppendResult> results = destination.append(request);
        List<Batch> written = new ArrayList<>();
        for (int i = 0; i < request.size(); i++) {
          if (results.get(i).hasRange()) {
            written.add(request.get(i));
          } else {
            queue.fail(new IOException(results.get(i).getError().getMessage()));
          }
        }
        queue.acknowledge(written);
      }
    } catch (InterruptedException | RuntimeException | Error e) {
      // The thread that adds the records rethrows this failure when it stops the senders.
      queue.fail(e);
    }
  }

  /** Waits for the sender threads to finish, and throws the first failure, if any. */
  private void stop() throws IOException {
    close();
    Throwable failure = queue.failure();
    if (failure instanceof CallFailedException failed) {
      throw new AppendFailedException(failed);
    } else if (failure instanceof IOException failed) {
      long recordsSinceCheckpoint = queue.recordsSinceCheckpoint();
      throw recordsSinceCheckpoint == 0
          ? failed
          : new IOException(
              "%s; the replay also wrote %s that the next run will write again"
                  .formatted(failed.getMessage(), Plurals.count(recordsSinceCheckpoint, "record")),
              failed);
    } else if (failure != null) {
      throw new IllegalStateException(failure);
    }
  }

  /** Waits for the senders to finish, after which the {@link ReplayState} no longer changes. */
  @Override
  public void close() {
    queue.close();
    senders.shutdown();
    Uninterruptibles.awaitTerminationUninterruptibly(senders);
  }
}
