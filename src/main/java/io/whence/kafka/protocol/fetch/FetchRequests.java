package io.whence.kafka.protocol.fetch;

import io.whence.kafka.client.ProtocolVersions;
import org.apache.kafka.clients.FetchSessionHandler.FetchRequestData;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FetchRequest;

/** Builds the Fetch requests of a session. */
final class FetchRequests {

  private static final int NO_REPLICA = -1;
  private static final int MIN_BYTES = 1;

  private FetchRequests() {}

  /**
   * Builds a READ_UNCOMMITTED request. The broker may wait up to {@code waitMs} for new records.
   */
  static FetchRequest.Builder of(FetchRequestData data, int maxBytes, int waitMs) {
    boolean byName = !data.canUseTopicIds();
    return new FetchRequest.Builder(
            ProtocolVersions.FETCH_BY_NAME,
            byName ? ProtocolVersions.FETCH_BY_NAME : ProtocolVersions.newest(ApiKeys.FETCH),
            NO_REPLICA,
            NO_REPLICA,
            waitMs,
            MIN_BYTES,
            data.toSend())
        .isolationLevel(IsolationLevel.READ_UNCOMMITTED)
        .setMaxBytes(maxBytes)
        .metadata(data.metadata())
        .removed(data.toForget())
        .replaced(data.toReplace());
  }
}
