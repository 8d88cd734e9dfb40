package io.whence.log.follower;

/**
 * The monitors of a {@link FollowedLog}, which are taken in this order.
 *
 * @param rewrite held while segments are copied or truncated, which can take seconds
 * @param indexFiles held while a segment's index files are written, and while a rewrite or a
 *     truncation replaces segments
 * @param contents guards the segments and the state of the log, and is known as the log's lock
 */
record ReplicaLocks(Object rewrite, Object indexFiles, Object contents) {}
