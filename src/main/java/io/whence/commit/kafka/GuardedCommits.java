package io.whence.commit.kafka;

import io.whence.commit.kafka.cluster.ResultStore;
import java.time.InstantSource;
import java.util.Optional;

/**
 * What guarded commits are made with. Thread safety: immutable; so is none of what it holds, but
 * all of it is thread-safe.
 *
 * @param source the name of the source, for messages
 * @param reads reads what is committed
 * @param producers commit in transactions
 * @param members names who keeps a group from being changed
 * @param failures says what a client is told
 * @param clock the time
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
