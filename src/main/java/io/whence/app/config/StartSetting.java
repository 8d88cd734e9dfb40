package io.whence.app.config;

import io.quarkus.runtime.configuration.DurationConverter;
import io.whence.source.kafka.replica.StartPoint;
import java.time.Duration;

/**
 * Parses {@code whence.kafka.NAME.start}, which sets where the indexing of each partition starts.
 */
public final class StartSetting {
  /** Index each partition from its log start offset. */
  static final String EARLIEST = "earliest";

  private static final String LATEST = "latest";

  static final Duration MAX_AGE = Duration.ofDays(36_500);

  private StartSetting() {}

  /**
   * Parses the setting, or throws an {@link IllegalArgumentException} that lists the valid values.
   */
  public static StartPoint parse(String text) {
    return switch (text) {
      case EARLIEST -> new StartPoint.Earliest();
      case LATEST -> new StartPoint.Latest();
      case "on-demand" -> new StartPoint.OnDemand();
      case "never" -> new StartPoint.Never();
      default -> new StartPoint.Ago(parseAge(text));
    };
  }

  private static Duration parseAge(String text) {
    try {
      Duration age = DurationConverter.parseDuration(text);
      if (age != null && !age.isNegative() && !age.isZero() && age.compareTo(MAX_AGE) <= 0) {
        return age;
      }
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(invalidValueMessage(text), e);
    }
    throw new IllegalArgumentException(invalidValueMessage(text));
  }

  private static String invalidValueMessage(String text) {
    return "'"
        + text
        + "' must be earliest, latest, on-demand, never, or a positive duration up to 36500d,"
        + " such as 7d or 12h";
  }
}
