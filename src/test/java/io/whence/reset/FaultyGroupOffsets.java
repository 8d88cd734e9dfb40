package io.whence.reset;

import io.whence.commit.CommitReply;
import io.whence.commit.CommitRequest;
import io.whence.commit.CommittedOffset;
import io.whence.commit.DeletedOffset;
import io.whence.commit.Group;
import io.whence.commit.GroupOffsets;
import io.whence.commit.OffsetChange;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Group offsets that can reject a commit, fail reads, or lose the response to a successful commit.
 */
final class FaultyGroupOffsets implements GroupOffsets {
  private final GroupOffsets offsets;
  private boolean losesResponse;
  private boolean failsReads;
  private boolean rejects;

  FaultyGroupOffsets(GroupOffsets offsets) {
    this.offsets = offsets;
  }

  /** Applies the next commit but loses its response. */
  void loseResponse() {
    losesResponse = true;
  }

  /** Rejects the next commit. */
  void reject() {
    rejects = true;
  }

  void failReads() {
    failsReads = true;
  }

  private static WhenceException unavailable() {
    return WhenceException.of(ErrorReason.LEADER_UNAVAILABLE, "the coordinator is unavailable");
  }

  private static WhenceException lost() {
    return WhenceException.of(
        ErrorReason.LEADER_UNAVAILABLE,
        "the coordinator did not respond",
        WhenceException.OUTCOME,
        WhenceException.UNKNOWN);
  }

  /**
   * Commits without the request ID, because a Kafka source also stores no result for a request
   * whose response was lost.
   */
  @Override
  public CommitReply commit(CommitRequest request, Cancellation cancellation) {
    if (rejects) {
      rejects = false;
      return CommitReply.deferred(CompletableFuture.failedFuture(unavailable()), false);
    }
    CommitReply reply =
        offsets.commit(
            new CommitRequest(
                request.group(),
                request.entries(),
                "",
                request.atomic(),
                request.dryRun(),
                request.writer(),
                request.cause()),
            cancellation);
    if (losesResponse) {
      losesResponse = false;
      return CommitReply.deferred(CompletableFuture.failedFuture(lost()), false);
    }
    return reply;
  }

  @Override
  public Optional<Group> group(String group) {
    if (failsReads) {
      throw unavailable();
    }
    return offsets.group(group);
  }

  @Override
  public Collection<Group> groups() {
    return offsets.groups();
  }

  @Override
  public OptionalLong expiresAtMs(Group group, CommittedOffset offset) {
    return offsets.expiresAtMs(group, offset);
  }

  @Override
  public List<OffsetChange> history(
      String group, TopicPartition partition, int limit, Cancellation cancellation) {
    return offsets.history(group, partition, limit, cancellation);
  }

  @Override
  public CompletionStage<List<DeletedOffset>> deleteOffsets(
      String group, List<TopicPartition> partitions, Cancellation cancellation) {
    return offsets.deleteOffsets(group, partitions, cancellation);
  }

  @Override
  public CompletionStage<Integer> deleteGroup(String group, Cancellation cancellation) {
    return offsets.deleteGroup(group, cancellation);
  }
}
