package io.whence.commit.kafka;

import io.whence.commit.kafka.cluster.ResultStore;
import java.time.InstantSource;
import java.util.Optional;

/**
 * The thread-safe dependencies shared by every {@link GuardedCommit} (compare-and-set offset
 * commit) against one Kafka cluster.
 *
 * @param source the source name, for messages
 * @param clusterResultStore stores the result of each commit in Kafka, so that any node can
 *     recognize a retried request; present only when Whence runs as a cluster
 */
record GuardedCommitContext(
    String source,
    OffsetReads reads,
    GroupProducers producers,
    GroupMembers members,
    GroupFailures failures,
    InstantSource clock,
    Optional<ResultStore> clusterResultStore) {}
