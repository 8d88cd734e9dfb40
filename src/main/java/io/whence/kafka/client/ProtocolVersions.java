package io.whence.kafka.client;

import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;

/**
 * The newest version of each request that Whence sends. Kafka's request builders default to the
 * newest version that the client library supports. Without these limits, a library upgrade could
 * change the meaning of a request without causing a compile error. Before raising a version, review
 * the protocol changes in the new version.
 */
public final class ProtocolVersions {
  /** The only Fetch version that both reports log divergence and identifies topics by name. */
  public static final short FETCH_BY_NAME = 12;

  private static final Map<ApiKeys, Integer> NEWEST =
      Map.ofEntries(
          Map.entry(ApiKeys.ADD_OFFSETS_TO_TXN, 4),
          Map.entry(ApiKeys.ADD_PARTITIONS_TO_TXN, 3),
          Map.entry(ApiKeys.END_TXN, 5),
          Map.entry(ApiKeys.FETCH, 18),
          Map.entry(ApiKeys.FIND_COORDINATOR, 6),
          Map.entry(ApiKeys.INIT_PRODUCER_ID, 5),
          Map.entry(ApiKeys.LIST_OFFSETS, 11),
          Map.entry(ApiKeys.METADATA, 13),
          Map.entry(ApiKeys.OFFSET_COMMIT, 9),
          Map.entry(ApiKeys.OFFSET_FETCH, 9),
          Map.entry(ApiKeys.PRODUCE, 13),
          Map.entry(ApiKeys.TXN_OFFSET_COMMIT, 5));

  private ProtocolVersions() {}

  /**
   * Returns the newest version to send. Throws {@link IllegalArgumentException} for an API that is
   * not in the table.
   */
  public static short newest(ApiKeys api) {
    Integer version = NEWEST.get(api);
    if (version == null) {
      throw new IllegalArgumentException("ProtocolVersions has no entry for " + api);
    }
    return version.shortValue();
  }

  static AbstractRequest.Builder<?> withVersionLimit(AbstractRequest.Builder<?> request) {
    short newest = newest(request.apiKey());
    if (request.latestAllowedVersion() <= newest) {
      return request;
    }
    return new AbstractRequest.Builder<AbstractRequest>(
        request.apiKey(), request.oldestAllowedVersion(), newest) {
      @Override
      public AbstractRequest build(short version) {
        return request.build(version);
      }
    };
  }
}
