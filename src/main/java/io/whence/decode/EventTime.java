package io.whence.decode;

/**
 * The event time of a record, or the reason why the record has no event time. An event time is a
 * time stored in the record's key, value or a header, as opposed to the Kafka record timestamp.
 * Immutable.
 */
public sealed interface EventTime {
  /** Returns epoch milliseconds, or -1, which is Kafka's value for no timestamp. */
  long timestampMs();

  /** A time between 1970 and 9999, rounded down to a millisecond. */
  record Found(long timestampMs) implements EventTime {}

  /**
   * The reason why a record has no usable event time. The descriptions never contain record data.
   */
  enum Unusable implements EventTime {
    MISSING("the header or field is missing, null or 0"),
    UNDECODABLE("the data is not JSON and cannot be decoded with a registered schema"),
    NEEDS_REGISTRY("the data has a schema ID; configure the Schema Registry"),
    NEEDS_UNIT(
        "the number does not have the 13 digits of epoch milliseconds; add ,unit=s|ms|us|ns"),
    NEEDS_ZONE("the time has no UTC offset; add ,zone=ZONE, such as ,zone=UTC"),
    AMBIGUOUS("a clock change repeats or skips the local time"),
    OUT_OF_RANGE("the time is outside the years 1970 to 9999; check the unit"),
    NOT_A_TIME("the header or field is neither an unambiguous date and time nor a number");

    private final String description;

    Unusable(String description) {
      this.description = description;
    }

    /** Returns the cause and, if there is one, the remedy. */
    public String description() {
      return description;
    }

    @Override
    public long timestampMs() {
      return -1;
    }
  }
}
