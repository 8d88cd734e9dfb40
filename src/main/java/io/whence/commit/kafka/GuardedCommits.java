package io.whence.commit.kafka;

import io.whence.commit.kafka.cluster.ResultStore;
import java.time.InstantSource;
import java.util.Optional;

/**
 * The thread-safe collaborators that all guarded commits of a source share.
 *
 * @param source the source name, for messages
 * @param results present in cluster mode
 */
record GuardedCommits(
    String source,
    OffsetReads reads,
    GroupProducers producers,
    GroupMembers members,
    GroupFailures failures,
    InstantSource clock,
    Optional<ResultStore> results) {}
