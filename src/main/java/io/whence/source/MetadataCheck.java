package io.whence.source;

/**
 * A request's freshness requirement for cached topic metadata (the topic ID and partition count).
 *
 * @param maxAgeMs older metadata is refreshed from Kafka before use; 0 always refreshes it
 * @param required whether a failed check is an error, instead of falling back to the cache
 */
public record MetadataCheck(long maxAgeMs, boolean required) {
  /** For requests that act on a whole topic, such as reset plans and lag. */
  public static final MetadataCheck CURRENT = new MetadataCheck(0, true);

  /** Like {@link #CURRENT}, for requests that must also work while Kafka is unreachable. */
  public static final MetadataCheck IF_REACHABLE = new MetadataCheck(0, false);

  /**
   * Accepts recent metadata. A continuously queried topic is refreshed often enough that this check
   * never waits.
   */
  public static final MetadataCheck RECENT = new MetadataCheck(3_000, false);
}
