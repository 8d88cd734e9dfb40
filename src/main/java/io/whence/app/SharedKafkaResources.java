package io.whence.app;

import io.whence.lag.LagMonitors;
import io.whence.log.file.LogEvents;
import io.whence.log.index.LogMemory;
import io.whence.ops.KafkaMetrics;
import io.whence.service.peer.Peers;
import java.time.InstantSource;

/**
 * The resources that all Kafka sources (the configured Kafka clusters) share. Immutable.
 *
 * @param peers the other nodes of the Whence cluster
 */
record SharedKafkaResources(
    InstantSource clock,
    LogEvents events,
    LogMemory memory,
    KafkaMetrics metrics,
    Peers peers,
    LagMonitors lag,
    boolean readOnly) {}
