package io.whence.source;

/**
 * How recent a request needs the ID and partition count of a Kafka topic to be.
 *
 * @param maxAgeMs metadata older than this is first checked with Kafka; with 0, it is always
 *     checked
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
