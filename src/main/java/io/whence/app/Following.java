package io.whence.app;

import io.whence.log.file.LogEvents;
import io.whence.log.index.LogMemory;
import io.whence.ops.KafkaMetrics;
import io.whence.service.peer.Peers;
import java.time.InstantSource;

/**
 * What all sources that follow clusters share. Thread safety: immutable.
 *
 * @param clock the time
 * @param events is told what happens to logs
 * @param memory what all logs share
 * @param metrics shows how they are
 * @param peers the other nodes of the cluster
 */
record Following(
    InstantSource clock,
    LogEvents events,
    LogMemory memory,
    KafkaMetrics metrics,
    Peers peers,
    boolean readOnly) {}
