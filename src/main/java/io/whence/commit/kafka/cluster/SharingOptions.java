package io.whence.commit.kafka.cluster;

import io.whence.cluster.Cluster;
import io.whence.commit.CommitTransport;
import java.time.Duration;
import java.util.concurrent.ThreadFactory;

/**
 * The settings for sharing offset commit results and offset reset plans among Whence nodes. The
 * nodes share them through a Kafka topic, called the state topic.
 *
 * @param transport forwards commits to other nodes
 * @param planTtl how long an offset reset plan stays valid
 * @param threads creates the thread that reads the state topic in the background
 */
public record SharingOptions(
    Cluster cluster, CommitTransport transport, Duration planTtl, ThreadFactory threads) {}
