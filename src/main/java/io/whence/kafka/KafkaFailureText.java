package io.whence.kafka;

import io.whence.model.FailureText;
import io.whence.model.Failures;
import java.util.regex.Pattern;

/**
 * Formats Kafka client failures as text that is identical for every occurrence, so that repeated
 * failures can be recognized and logged once.
 */
public final class KafkaFailureText {
  /** The admin client's message for a call that timed out, as of Kafka 4.4.0. */
  private static final Pattern TIMED_OUT =
      Pattern.compile(
          "Call\\(callName=(.*?), deadlineMs=\\d+, tries=\\d+, nextAllowedTryMs=-?\\d+\\)"
              + " timed out at \\d+ after \\d+ attempt\\(s\\)");

  /** The admin client's message for a call that timed out before it was sent. */
  private static final Pattern NOT_SENT =
      Pattern.compile("Timed out waiting (?:for a node assignment|to send the call)\\. Call: (.*)");

  private KafkaFailureText() {}

  /** Returns a failure's message without the admin client's timestamps and attempt counts. */
  public static String of(Throwable failure) {
    Throwable cause = Failures.unwrap(failure);
    String message = cause.getMessage();
    if (message == null || message.isBlank()) {
      return FailureText.of(cause);
    }
    String simplified = TIMED_OUT.matcher(message).replaceAll("$1 timed out");
    return NOT_SENT.matcher(simplified).replaceAll("$1 timed out");
  }
}
