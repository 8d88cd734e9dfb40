package io.whence.text;

import java.math.BigInteger;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * The headers in which Spring Kafka and Spring Cloud Stream store big-endian integers, for dead
 * letters, retries and replies. The console has the same rules in record-text.js.
 */
public final class NumericHeaders {
  private static final Pattern NAMES =
      Pattern.compile(
          "(kafka_dlt-|kafka_|x-)original-(partition|offset|timestamp)"
              + "|kafka_(deliveryAttempt|replyPartition)"
              + "|retry_topic-(attempts|backoff-timestamp|original-timestamp)");

  private NumericHeaders() {}

  public static boolean isNumeric(String name) {
    return NAMES.matcher(name).matches();
  }

  /** Returns the header's number, unless it has another name or its producer wrote text. */
  public static OptionalLong read(String name, byte[] value) {
    // Retry topics use as few bytes as possible, so the length varies.
    boolean binary =
        value.length > 0 && value.length <= Long.BYTES && value[0] >= -1 && value[0] < ' ';
    return binary && isNumeric(name)
        ? OptionalLong.of(new BigInteger(value).longValue())
        : OptionalLong.empty();
  }
}
