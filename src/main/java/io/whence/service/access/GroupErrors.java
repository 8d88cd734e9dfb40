package io.whence.service.access;

import io.whence.auth.Permission;
import io.whence.auth.Resource;
import io.whence.commit.CommitReply;
import io.whence.commit.CommitResult;
import io.whence.commit.PartialDeletion;
import io.whence.commit.StopAdvice;
import io.whence.model.ErrorReason;
import io.whence.model.Failures;
import io.whence.model.WhenceException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Redacts consumer group errors, so that they do not name groups or topics that the caller may not
 * see. Thread-safe.
 */
record GroupErrors(String source, CallAccess access) {
  /**
   * Redacts two kinds of error. An error from listing groups can name any group, and a {@code
   * GROUP_ACTIVE} error names the topics that the group's members consume. If a {@code
   * GROUP_ACTIVE} error lists offsets that were deleted before the failure, the list is kept.
   */
  WhenceException redact(WhenceException failure) {
    String group = failure.metadata().get("group");
    if (group == null) {
      return failure;
    }
    if (!access.allows(Permission.LOOKUP, Resource.group(source, group))) {
      return WhenceException.of(
          failure.reason(), "some groups cannot be read; query groups by name", "source", source);
    }
    return failure.reason() == ErrorReason.GROUP_ACTIVE && mustHideTopicNames()
        ? PartialDeletion.annotate(
            WhenceException.of(
                failure.reason(),
                "group '"
                    + group
                    + "' has active members; stop them first"
                    + StopAdvice.of(List.of()),
                "group",
                group,
                "members",
                "member list unavailable"),
            PartialDeletion.deletedOffsets(failure))
        : failure;
  }

  <T> CompletionStage<T> redact(CompletionStage<T> stage) {
    return stage.exceptionallyCompose(
        failure -> {
          Throwable cause = Failures.unwrap(failure);
          return CompletableFuture.failedFuture(
              cause instanceof WhenceException whenceError ? redact(whenceError) : failure);
        });
  }

  CommitReply redact(CommitReply reply) {
    if (!mustHideTopicNames()) {
      return reply;
    }
    CompletionStage<Void> durable = redact(reply.durable());
    return reply.hasResults()
        ? new CommitReply(results(reply), reply.replayed(), durable)
        : CommitReply.deferred(durable.thenApply(done -> results(reply)), reply::replayed);
  }

  private List<CommitResult> results(CommitReply reply) {
    List<CommitResult> results = new ArrayList<>();
    for (CommitResult result : reply.results()) {
      WhenceException error = result.error();
      results.add(
          error == null
              ? result
              : new CommitResult(
                  result.outcome(),
                  result.previousOffset(),
                  result.currentOffset(),
                  redact(error)));
    }
    return results;
  }

  private boolean mustHideTopicNames() {
    return !access.canSeeAll(Resource.Type.TOPIC, source);
  }
}
