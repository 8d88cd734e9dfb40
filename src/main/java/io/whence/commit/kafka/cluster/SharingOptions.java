package io.whence.commit.kafka.cluster;

import io.whence.cluster.Cluster;
import io.whence.commit.CommitTransport;
import java.time.Duration;
import java.util.concurrent.ThreadFactory;

/**
 * The settings for sharing a source's commit results and reset plans among Whence nodes.
 *
 * @param threads creates the thread that reads the state topic in the background
 */
public record SharingOptions(
    Cluster cluster, CommitTransport transport, Duration planTtl, ThreadFactory threads) {}
