package io.whence.source.embedded;

import io.whence.log.file.LogEvents;
import io.whence.log.index.LogMemory;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/**
 * The dependencies of an embedded source. Immutable.
 *
 * @param data the data directory
 * @param flusher a small pool that runs fsyncs
 * @param opener a small pool, separate from {@code flusher}, that opens, creates and closes logs
 * @param scheduler runs retention, checkpoints and file deletion
 * @param deleteDelay how long removed segment files remain for readers of older snapshots
 * @param events the listener for log events
 * @param memory the caches and budgets shared by all logs of the process
 */
public record EmbeddedOptions(
    Path data,
    InstantSource clock,
    Executor flusher,
    Executor opener,
    ScheduledExecutorService scheduler,
    Duration retentionInterval,
    Duration deleteDelay,
    LogEvents events,
    LogMemory memory) {}
