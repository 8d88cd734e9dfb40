package io.whence.kafka.protocol.fetch;

import io.whence.kafka.client.ProtocolVersions;
import org.apache.kafka.clients.FetchSessionHandler.FetchRequestData;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FetchRequest;

/** Makes the questions to brokers. Thread safety: thread-safe. */
final class FetchRequests {

  private static final int NO_REPLICA = -1;
  private static final int MIN_BYTES = 1;

  private FetchRequests() {}

  /**
   * Makes a question for records up to the high watermark, whatever becomes of transactions.
   *
   * @param waitMs how long the broker may wait for new records, in milliseconds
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
