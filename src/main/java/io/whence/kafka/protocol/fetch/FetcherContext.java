package io.whence.kafka.protocol.fetch;

/**
 * What the parts of a lane share. Thread safety: immutable.
 *
 * @param name the name of the lane
 * @param limits its bounds
 * @param events is told what happens
 * @param worker calls the feeds
 * @param inbox takes what the I/O thread has to do
 */
record FetcherContext(
    String name, FetchLimits limits, FetchEvents events, FeedWorker worker, FetcherInbox inbox) {}
