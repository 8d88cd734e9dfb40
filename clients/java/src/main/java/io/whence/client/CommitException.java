package io.whence.client;

import io.whence.v1.PartitionError;
import java.util.Collections;
import java.util.Map;

/** A commit failed. */
public final class CommitException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient Map<PartitionId, PartitionError> errors;

  CommitException(Map<PartitionId, PartitionError> errors) {
    super(message(errors));
    this.errors = Collections.unmodifiableMap(errors);
  }

  private static String message(Map<PartitionId, PartitionError> errors) {
    var first = errors.entrySet().iterator().next();
    String others = errors.size() > 1 ? " (and " + (errors.size() - 1) + " more)" : "";
    return first.getKey() + ": " + first.getValue().getMessage() + others;
  }

  /** Returns the reason of the first failed partition, such as REGRESSION. */
  public String reason() {
    return Fields.reason(errors.values().iterator().next());
  }

  public Map<PartitionId, PartitionError> errors() {
    return errors;
  }
}
