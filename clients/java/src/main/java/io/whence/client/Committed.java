package io.whence.client;

import java.util.List;
import java.util.Map;

/**
 * The offsets that a commit or reset stored.
 *
 * @param warnings the guarantees that the source cannot provide
 */
public record Committed(Map<PartitionId, Long> offsets, List<String> warnings) {}
