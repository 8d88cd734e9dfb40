package io.whence.commit.kafka.cluster;

import io.whence.commit.CommitRequest;
import io.whence.commit.CommitResult;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.util.List;
import java.util.UUID;

/**
 * The offset commit that one client RPC makes for one group.
 *
 * @param id identifies the call on every node that runs it; a client's retry gets a new one
 * @param maybeDelivered whether another node may also be running this call
 */
public record CommitCall(CommitRequest request, UUID id, boolean maybeDelivered) {
  /** The result of each entry, and whether it was replayed from a call with the same request ID. */
  public record Result(List<CommitResult> entries, boolean replayed) {}

  public static CommitCall of(CommitRequest request) {
    return new CommitCall(request, UUID.randomUUID(), false);
  }

  /**
   * Converts a failure to an "outcome unknown" error if the call may still succeed on another node.
   * Otherwise returns the failure unchanged.
   */
  public Throwable markUnknownIfDelivered(Throwable failure) {
    if (!maybeDelivered
        || (failure instanceof WhenceException known
            && (known.isOutcomeUnknown() || known.reason() == ErrorReason.REQUEST_ID_REUSED))) {
      return failure;
    }
    // The local error's message can name topics that the client must not see.
    return WhenceException.of(
        ErrorReason.LEADER_UNAVAILABLE,
        "group '"
            + request.group()
            + "': it is unknown whether the commit succeeded, because the node that owns the group"
            + " did not respond and this node failed with "
            + (failure instanceof WhenceException known ? known.reason() : ErrorReason.INTERNAL)
            + "; check the committed offsets or retry the request",
        "group",
        request.group(),
        WhenceException.OUTCOME,
        WhenceException.UNKNOWN);
  }
}
