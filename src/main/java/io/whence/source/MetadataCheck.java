package io.whence.source;

/**
 * A request's freshness requirement for cached topic metadata (the topic ID and partition count).
 *
 * @param maxAgeMs older metadata is refreshed from Kafka before use; 0 always refreshes it
 * @param required if true, a failed refresh fails the request; if false, the request uses the
 *     cached metadata
 */
public record MetadataCheck(long maxAgeMs, boolean required) {
  /**
   * Always refreshes the metadata. Used by requests that need every partition of a topic, such as
   * offset resets and consumer lag queries.
   */
  public static final MetadataCheck CURRENT = new MetadataCheck(0, true);

  /** Like {@link #CURRENT}, but uses the cached metadata if Kafka is unreachable. */
  public static final MetadataCheck IF_REACHABLE = new MetadataCheck(0, false);

  /**
   * Accepts recent metadata. The metadata of a continuously queried topic is refreshed often enough
   * that requests for that topic never wait for a refresh.
   */
  public static final MetadataCheck RECENT = new MetadataCheck(3_000, false);
}
