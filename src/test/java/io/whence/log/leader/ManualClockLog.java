package io.whence.log.leader;

import io.whence.log.SegmentInfo;
import io.whence.log.file.LogEvents;
import io.whence.log.segment.LogConfig;
import io.whence.log.segment.LogEnvironment;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.OffsetRange;
import io.whence.model.Position;
import io.whence.model.Resolution;
import io.whence.model.TopicPartition;
import io.whence.record.CompressionCodec;
import io.whence.record.SourceRecord;
import io.whence.resolve.LogResolver;
import io.whence.testkit.LogEnvironments;
import io.whence.testkit.ManualClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** A leader log with a manual clock and pausable flushes. Not thread-safe. */
public final class ManualClockLog implements LogEvents, AutoCloseable {
  public static final TopicPartition PARTITION = new TopicPartition("t", 0);

  /**
   * The number of value bytes per batch. Two batches exceed the minimum segment size of 1,024
   * bytes.
   */
  private static final int VALUE_BYTES = 600;

  private static final int CHECKPOINT_BYTES = 4096;

  private final ManualClock clock;
  private final PartitionLog log;
  private final List<String> events = new ArrayList<>();
  private final Deque<Runnable> flushes = new ArrayDeque<>();
  private boolean diskPaused;

  /** Opens a log. {@code settings} alternates between setting names and values. */
  public ManualClockLog(Path directory, ManualClock clock, Object... settings) {
    this.clock = clock;
    Map<String, String> config = new HashMap<>();
    for (int i = 0; i < settings.length; i += 2) {
      config.put(settings[i].toString(), settings[i + 1].toString());
    }
    LogEnvironment environment =
        LogEnvironments.of(clock, this::runOnDisk, removed -> {}, CHECKPOINT_BYTES, this);
    try {
      log = PartitionLogLoader.open(directory, PARTITION, LogConfig.of(config), environment, 0, 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Opens a log in which each append rolls a new segment, unless the settings override that. */
  static ManualClockLog withSmallSegments(Path directory, ManualClock clock, Object... settings) {
    return new ManualClockLog(
        directory,
        clock,
        Stream.concat(Stream.of("segment.bytes", 1024), Stream.of(settings)).toArray());
  }

  Resolution resolve(Position position) {
    return new LogResolver()
        .resolve(log.snapshot(), position, IsolationLevel.READ_UNCOMMITTED, Cancellation.NONE);
  }

  public PartitionLog log() {
    return log;
  }

  /** Appends one batch and flushes it, unless the disk is paused. */
  public CompletableFuture<OffsetRange> append(long... timestampsMs) {
    List<SourceRecord> records =
        Arrays.stream(timestampsMs)
            .mapToObj(
                timestampMs ->
                    new SourceRecord(
                        timestampMs, null, new byte[VALUE_BYTES / timestampsMs.length], List.of()))
            .toList();
    return log.append(new AppendBatch(records, CompressionCodec.NONE)).toCompletableFuture();
  }

  /** Advances the clock and applies retention. */
  public void retainAfter(long ms) {
    clock.advance(ms);
    try {
      log.applyRetention((partition, logStartOffset) -> {});
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Queues flushes instead of running them. */
  public void pauseDisk() {
    diskPaused = true;
  }

  /** Runs the queued flushes and stops queueing. */
  public void resumeDisk() {
    diskPaused = false;
    while (!flushes.isEmpty()) {
      flushes.remove().run();
    }
  }

  /** Returns the log events so far, in order, each with its arguments. */
  public List<String> events() {
    return List.copyOf(events);
  }

  public List<Long> baseOffsets() {
    return log.snapshot().segments().stream().map(SegmentInfo::baseOffset).toList();
  }

  @Override
  public void retentionBlocked(TopicPartition partition, long baseOffset, long timestampMs) {
    events.add("retentionBlocked " + baseOffset + " " + timestampMs);
  }

  @Override
  public void trimmed(TopicPartition partition, long logStartOffset, String reason) {
    events.add("trimmed " + logStartOffset + " " + reason);
  }

  @Override
  public void warned(TopicPartition partition, String warning) {
    events.add("warned " + warning);
  }

  @Override
  public void close() {
    resumeDisk();
    try {
      log.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void runOnDisk(Runnable flush) {
    if (diskPaused) {
      flushes.add(flush);
    } else {
      flush.run();
    }
  }
}
