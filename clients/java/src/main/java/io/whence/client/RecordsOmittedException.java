package io.whence.client;

/**
 * Thrown after the last match if the filter could not be applied to some records, which may have
 * matched.
 */
public final class RecordsOmittedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  RecordsOmittedException(Records.Counts counts) {
    super(
        "records were omitted: %s are not JSON (Avro and Protobuf need decode()), %s could not be decoded, and %s have no event time"
            .formatted(counts.notJson(), counts.undecodable(), counts.withoutEventTime()));
  }
}
