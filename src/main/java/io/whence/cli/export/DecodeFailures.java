package io.whence.cli.export;

import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.Plurals;
import io.whence.v1.ReadRecord;

/** Counts printed records that could not be decoded. Not thread-safe. */
final class DecodeFailures {
  private long count;
  private String firstFailure = "";

  /**
   * Returns the error from decoding the record's value or key, or an empty string if neither
   * failed. If both failed, returns the value's error.
   */
  static String errorMessage(ReadRecord record) {
    String value = record.getDecodedValue().getError();
    String key = record.getDecodedKey().getError();
    if (!value.isEmpty()) {
      return "value: " + value;
    }
    return key.isEmpty() ? "" : "key: " + key;
  }

  void add(String topic, int partition, ReadRecord record) {
    String error = errorMessage(record);
    if (!error.isEmpty() && count++ == 0) {
      firstFailure =
          "%s partition %s offset %s, %s%s"
              .formatted(
                  topic,
                  partition,
                  record.getInfo().getOffset(),
                  error,
                  error.startsWith("key") ? "; for plain binary keys, set --key-format" : "");
    }
  }

  void report(OutputOptions output) {
    if (count > 0) {
      output.warn(
          "could not decode "
              + Plurals.count(count, "record")
              + " and printed the bytes instead; the first is "
              + firstFailure);
    }
  }
}
