package io.whence.model;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An error that is reported to the client: a reason, a readable message and key-value metadata.
 * Immutable.
 *
 * <p>The exception has a stack trace only if it has a cause. Most instances report an invalid
 * request, and omitting the stack trace ensures that rejecting a request costs no more than serving
 * one.
 */
public final class WhenceException extends RuntimeException {
  /**
   * The metadata key whose value is {@link #UNKNOWN} if the requested change may have been applied
   * despite the error.
   */
  public static final String OUTCOME = "outcome";

  /** The {@link #OUTCOME} of a change that was neither confirmed nor rejected. */
  public static final String UNKNOWN = "unknown";

  private static final String REPLICA = "replica";
  private static final String UNUSABLE = "unusable";

  private static final long serialVersionUID = 1L;

  private final ErrorReason reason;
  private final transient Map<String, String> metadata;

  private WhenceException(
      ErrorReason reason, String message, Map<String, String> metadata, @Nullable Throwable cause) {
    super(message, cause, true, cause != null);
    this.reason = reason;
    this.metadata = metadata;
  }

  /**
   * Creates an error without a stack trace.
   *
   * @param message the cause and the remedy
   * @param keysAndValues alternating metadata keys and values
   */
  public static WhenceException of(ErrorReason reason, String message, Object... keysAndValues) {
    return new WhenceException(reason, message, toMetadata(keysAndValues), null);
  }

  /** Recreates a failure that another node reported. */
  public static WhenceException withMetadata(
      ErrorReason reason, String message, Map<String, String> metadata) {
    return new WhenceException(reason, message, Map.copyOf(metadata), null);
  }

  /** Creates an error with a cause and a stack trace for the server log. */
  public static WhenceException causedBy(
      Throwable cause, ErrorReason reason, String message, Object... keysAndValues) {
    return new WhenceException(reason, message, toMetadata(keysAndValues), cause);
  }

  private static Map<String, String> toMetadata(Object[] keysAndValues) {
    if (keysAndValues.length % 2 != 0) {
      throw new IllegalArgumentException(
          keysAndValues.length + " metadata arguments: keys and values must come in pairs");
    }
    Map<String, String> byName = new LinkedHashMap<>();
    for (int i = 0; i < keysAndValues.length; i += 2) {
      byName.put(String.valueOf(keysAndValues[i]), String.valueOf(keysAndValues[i + 1]));
    }
    return Map.copyOf(byName);
  }

  /** Returns this error with another message and metadata. */
  public WhenceException reworded(String message, Map<String, String> newMetadata) {
    return new WhenceException(reason, message, Map.copyOf(newMetadata), getCause());
  }

  public ErrorReason reason() {
    return reason;
  }

  public Map<String, String> metadata() {
    return metadata;
  }

  /** Returns whether the change may have been applied despite this error. */
  public boolean isOutcomeUnknown() {
    return UNKNOWN.equals(metadata.get(OUTCOME));
  }

  /**
   * Marks this error as concerning only the local replica, so that the brokers can be used instead.
   */
  public WhenceException asReplicaFailure() {
    Map<String, String> marked = new LinkedHashMap<>(metadata);
    marked.put(REPLICA, UNUSABLE);
    return reworded(getMessage(), marked);
  }

  public boolean isReplicaFailure() {
    return UNUSABLE.equals(metadata.get(REPLICA));
  }

  /** Returns the message; never null. */
  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
