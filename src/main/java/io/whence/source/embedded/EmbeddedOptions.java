package io.whence.source.embedded;

import io.whence.log.file.LogEvents;
import io.whence.log.index.LogMemory;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/**
 * The settings and dependencies of an embedded source, which holds the topics that this server
 * stores itself. Immutable.
 *
 * @param data the data directory
 * @param flusher a small pool that runs fsyncs
 * @param logLifecycleExecutor a small pool, separate from {@code flusher}, that opens, creates and
 *     closes logs
 * @param scheduler runs retention, checkpoints and file deletion
 * @param deleteDelay how long a removed segment's files stay on disk, so that reads from older log
 *     snapshots can finish
 * @param events the listener for log events
 * @param memory the caches and memory limits shared by all logs of the process
 */
public record EmbeddedOptions(
    Path data,
    InstantSource clock,
    Executor flusher,
    Executor logLifecycleExecutor,
    ScheduledExecutorService scheduler,
    Duration retentionInterval,
    Duration deleteDelay,
    LogEvents events,
    LogMemory memory) {}
