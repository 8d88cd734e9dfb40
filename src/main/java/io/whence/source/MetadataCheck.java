package io.whence.source;

/**
 * How recent a request needs the ID and partition count of a Kafka topic to be.
 *
 * @param maxAgeMs older metadata is checked with Kafka first; 0 always checks
 * @param required whether a failed check is an error, instead of falling back to the cache
 */
public record MetadataCheck(long maxAgeMs, boolean required) {
  /** For requests that act on a whole topic, such as reset plans and lag. */
  public static final MetadataCheck CURRENT = new MetadataCheck(0, true);

  /** Like {@link #CURRENT}, for requests that must also work while Kafka is unreachable. */
  public static final MetadataCheck IF_REACHABLE = new MetadataCheck(0, false);

  /** Never waits for a topic that is queried continuously, whose metadata is always this recent. */
  public static final MetadataCheck RECENT = new MetadataCheck(3_000, false);
}
