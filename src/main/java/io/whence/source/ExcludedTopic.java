package io.whence.source;

import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.util.Optional;

/**
 * The {@code UNKNOWN_TOPIC} error for a topic that exists in Kafka, but that the source's
 * configuration excludes from being followed (replicated).
 */
public final class ExcludedTopic {
  private static final String EXCLUDED = "excluded";

  private ExcludedTopic() {}

  /** Creates the error; {@code cause} names the setting that excludes the topic. */
  public static WhenceException error(String source, String topic, String cause) {
    return WhenceException.of(
        ErrorReason.UNKNOWN_TOPIC,
        "topic '" + topic + "' is not followed by source '" + source + "': " + cause,
        "source",
        source,
        "topic",
        topic,
        EXCLUDED,
        true);
  }

  /** Returns whether a failure is due to an excluded topic, as opposed to a deleted one. */
  public static boolean isCauseOf(WhenceException failure) {
    return failure.metadata().containsKey(EXCLUDED);
  }

  /** Returns the error if the source excludes the topic. */
  public static Optional<WhenceException> find(LogSource source, String topic) {
    try {
      source.topic(topic);
      return Optional.empty();
    } catch (WhenceException e) {
      return Optional.of(e).filter(ExcludedTopic::isCauseOf);
    }
  }
}
