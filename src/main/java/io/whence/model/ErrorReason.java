package io.whence.model;

/** The reason for an error. The names match the protobuf enum, without its prefix. */
public enum ErrorReason {
  INVALID_ARGUMENT(false),
  INVALID_TIME(false),
  UNKNOWN_SOURCE(false),
  UNKNOWN_TOPIC(false),
  UNKNOWN_PARTITION(false),
  PARTITION_COUNT_CHANGED(false),
  TOPIC_EXISTS(false),
  /** The topic was deleted and possibly recreated. */
  STALE_TOPIC(false),
  READ_ONLY_SOURCE(false),
  OFFSET_OUT_OF_RANGE(false),
  INVALID_TIMESTAMP(false),
  RECORD_TOO_LARGE(false),
  /** The result could be in a corrupt part of the log. */
  DAMAGED_LOG(false),
  UNSUPPORTED_FORMAT(false),
  STORAGE_ERROR(true),
  STORAGE_FULL(true),
  NOT_READY(true),
  OVERLOADED(true),
  DEADLINE_EXCEEDED(true),
  LIMIT_EXCEEDED(false),
  /** The server is shutting down. */
  DRAINING(true),
  UNSUPPORTED(false),
  INTERNAL(false),
  /** The commit would move the committed offset backward, and the request does not allow that. */
  REGRESSION(false),
  CONFLICT(false),
  METADATA_TOO_LARGE(false),
  FENCED(false),
  REQUEST_ID_REUSED(false),
  UNKNOWN_GROUP(false),
  UNKNOWN_PLAN(false),
  PLAN_OUTDATED(false),
  PLAN_INCOMPLETE(false),
  FALLBACK_NOT_ACCEPTED(false),
  INTERNAL_TOPIC(false),
  LEADER_UNAVAILABLE(true),

  /** The Kafka cluster denied this server access. */
  NOT_AUTHORIZED(false),
  GROUP_ACTIVE(false),
  /** The request needs a part of the log that this server does not replicate. */
  NOT_FOLLOWED(false),
  UNAUTHENTICATED(false),
  /** This server denied the client access. */
  ACCESS_DENIED(false),
  REGISTRY_UNAVAILABLE(true);

  private final boolean retriable;

  ErrorReason(boolean retriable) {
    this.retriable = retriable;
  }

  /** Returns whether retrying the same request later may succeed without user action. */
  public boolean isRetriable() {
    return retriable;
  }
}
