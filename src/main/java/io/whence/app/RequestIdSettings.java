package io.whence.app;

import io.whence.app.config.GroupsConfig;
import io.whence.commit.kafka.KafkaGroupOptions;
import io.whence.model.HeapShare;
import java.time.Duration;

/** Derives the limits on stored request IDs from {@code whence.groups.*} and the heap. */
final class RequestIdSettings {
  private static final Duration DEFAULT_WINDOW = Duration.ofMinutes(15);

  /** Twice the time for which the client libraries retry a call by default. */
  private static final Duration MIN_WINDOW = Duration.ofMinutes(1);

  private static final int DEFAULT_MAX_REQUESTS = 1_000_000;

  /** The heap of an ID whose result is in the embedded offsets log or in the state topic. */
  private static final int STORED_ID_BYTES = 200;

  private RequestIdSettings() {}

  static Duration window(GroupsConfig config) {
    return config.requestWindow().orElse(DEFAULT_WINDOW);
  }

  static int maxRequests(GroupsConfig config) {
    return config
        .maxRequests()
        .orElse(HeapShare.RETAINED_REQUEST_IDS.capacity(STORED_ID_BYTES, DEFAULT_MAX_REQUESTS));
  }

  /** An explicit window is never shortened, and an explicit count replaces the limit in bytes. */
  static KafkaGroupOptions.RequestCacheLimits ofKafkaSource(GroupsConfig config) {
    HeapShare share =
        config.requestWindow().isPresent() ? HeapShare.RETAINED_REQUEST_IDS : HeapShare.REQUEST_IDS;
    return new KafkaGroupOptions.RequestCacheLimits(
        window(config),
        maxRequests(config),
        config.requestWindow().orElse(MIN_WINDOW),
        config.maxRequests().isPresent() ? Long.MAX_VALUE : share.bytes());
  }
}
