package io.whence.commit.rules;

import io.whence.commit.format.OffsetsTopic;
import io.whence.model.Durations;
import io.whence.model.ErrorReason;
import io.whence.model.Failures;
import io.whence.model.WhenceException;
import java.time.Duration;
import java.util.stream.Stream;

/** The errors returned for failed commits and deletions. */
public final class CommitFailures {
  private CommitFailures() {}

  /**
   * Converts a failure to append to the offsets topic into the error that is returned to the
   * committing client.
   */
  public static RuntimeException toClientError(Throwable failure) {
    Throwable cause = Failures.unwrap(failure);
    if (cause instanceof WhenceException error && error.reason() == ErrorReason.CONFLICT) {
      return WhenceException.of(
          ErrorReason.STORAGE_ERROR,
          "an earlier commit that this one depends on could not be written; retry",
          "path",
          OffsetsTopic.NAME);
    }
    if (cause instanceof WhenceException error && error.reason() == ErrorReason.RECORD_TOO_LARGE) {
      return WhenceException.of(
          ErrorReason.RECORD_TOO_LARGE,
          "entries: the commit exceeds the batch size limit; send fewer entries",
          error.metadata().entrySet().stream()
              .flatMap(pair -> Stream.of(pair.getKey(), pair.getValue()))
              .toArray());
    }
    return cause instanceof RuntimeException error ? error : new IllegalStateException(cause);
  }

  public static WhenceException unknownGroup(String group) {
    return WhenceException.of(
        ErrorReason.UNKNOWN_GROUP,
        "group: '" + group + "' has no committed offsets; list the groups to check the name",
        "group",
        group);
  }

  public static WhenceException requestIdReused(String group, String requestId) {
    return WhenceException.of(
        ErrorReason.REQUEST_ID_REUSED,
        "request_id: '" + requestId + "' was used for another request; use a new ID",
        "group",
        group,
        "request_id",
        requestId);
  }

  public static WhenceException tooManyRequests(int limit) {
    return WhenceException.of(
        ErrorReason.OVERLOADED,
        "request_id: the limit of "
            + limit
            + " stored requests is reached (whence.groups.max-requests); retry later, or commit "
            + "without a request_id");
  }

  public static WhenceException requestMemoryFull(Duration window) {
    return WhenceException.of(
        ErrorReason.OVERLOADED,
        "request_id: the results of the last "
            + Durations.format(window)
            + " fill their share of the heap; retry later, commit less often, or give the server more heap");
  }
}
