package io.whence.commit.kafka.cluster;

import io.whence.cluster.Cluster;
import io.whence.commit.CommitTransport;
import java.time.Duration;
import java.util.concurrent.ThreadFactory;

/**
 * Makes a source's commits and reset plans cluster-wide.
 *
 * @param threads creates the thread that follows the state topic
 */
public record SharingOptions(
    Cluster cluster, CommitTransport transport, Duration planTtl, ThreadFactory threads) {}
