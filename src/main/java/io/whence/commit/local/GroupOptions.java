package io.whence.commit.local;

import java.time.Duration;
import java.time.InstantSource;

/**
 * Settings for storing group offsets. Immutable.
 *
 * @param retention how long an offset is kept after its last commit, or after the last member
 *     leaves its group
 * @param historyLimit how many recent changes of each committed offset are kept as history; more
 *     may remain until the log is compacted
 * @param requestWindow how long a request ID is retained for deduplication
 * @param maxRequests the maximum number of retained request IDs
 * @param metadataMaxChars the maximum length of commit metadata, in UTF-16 characters
 * @param segmentBytes the maximum segment size of the offsets topic
 */
public record GroupOptions(
    InstantSource clock,
    Duration retention,
    int historyLimit,
    Duration requestWindow,
    int maxRequests,
    int metadataMaxChars,
    int segmentBytes) {}
