package io.whence.service.access;

import io.whence.auth.Resource;
import io.whence.commit.ChangeCause;
import io.whence.commit.CommitEntry;
import io.whence.commit.CommitOutcome;
import io.whence.commit.CommitReply;
import io.whence.commit.CommitRequest;
import io.whence.commit.CommitResult;
import io.whence.commit.DeletedOffset;
import io.whence.commit.Expected;
import io.whence.commit.Group;
import io.whence.commit.PartialDeletion;
import io.whence.model.ErrorReason;
import io.whence.model.Failures;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Writes audit events for offset resets, rewinds (commits that move an offset backward), deletions,
 * and commits that skip the check that the offset is within the log. An event is written when the
 * change completes, which is before the response is sent. It is written even if the call was
 * cancelled. Thread-safe.
 */
record OffsetAudit(String source, CallAccess access) {
  CommitReply commit(CommitRequest request, CommitReply reply) {
    if (request.dryRun() || !mayActAsReset(request)) {
      return reply;
    }
    CompletionStage<Void> audited =
        reply
            .durable()
            .whenComplete(
                (done, failure) -> {
                  if (failure == null) {
                    auditCommitted(request, reply);
                  } else if (mayHaveBeenApplied(failure)) {
                    auditUnknownOutcome(request, request.entries());
                  }
                });
    return reply.hasResults()
        ? new CommitReply(reply.results(), reply.replayed(), audited)
        : CommitReply.deferred(audited.thenApply(done -> reply.results()), reply::replayed);
  }

  private static boolean mayActAsReset(CommitRequest request) {
    for (CommitEntry entry : request.entries()) {
      if (entry.mayActAsReset()) {
        return true;
      }
    }
    return false;
  }

  private void auditCommitted(CommitRequest request, CommitReply reply) {
    Map<TopicPartition, Long> before = new LinkedHashMap<>();
    Map<TopicPartition, Long> after = new LinkedHashMap<>();
    List<CommitEntry> entriesWithUnknownOutcome = new ArrayList<>();
    boolean rewound = false;
    List<CommitResult> results = reply.results();
    for (int i = 0; i < results.size(); i++) {
      CommitResult result = results.get(i);
      CommitEntry entry = request.entries().get(i);
      if (result.outcome() == CommitOutcome.COMMITTED
          && (request.cause() == ChangeCause.RESET
              || entry.allowOutOfRange()
              || result.currentOffset() < result.previousOffset())) {
        rewound |= result.currentOffset() < result.previousOffset();
        result.offsetBefore().ifPresent(offset -> before.put(entry.partition(), offset));
        after.put(entry.partition(), result.currentOffset());
      } else if (result.failure().filter(WhenceException::isOutcomeUnknown).isPresent()) {
        entriesWithUnknownOutcome.add(entry);
      }
    }
    if (!after.isEmpty()) {
      // Audit a retried request too. For a Kafka cluster, a retry resends the entries that failed
      // earlier, so the retry may be the attempt that actually changes the offsets.
      event(request, rewound)
          .with("before", before)
          .with("after", after)
          .with("replayed", reply.replayed())
          .write();
    }
    if (!entriesWithUnknownOutcome.isEmpty()) {
      auditUnknownOutcome(request, entriesWithUnknownOutcome);
    }
  }

  /**
   * Audits a commit that may or may not have been applied. The offsets that the client expected are
   * logged as {@code before}, because a conditional commit succeeds only if they match the
   * committed offsets.
   */
  private void auditUnknownOutcome(CommitRequest request, List<CommitEntry> entries) {
    Map<TopicPartition, Long> before = new LinkedHashMap<>();
    Map<TopicPartition, Long> after = new LinkedHashMap<>();
    for (CommitEntry entry : entries) {
      if (entry.expected() instanceof Expected.UnchangedSince change) {
        before.put(entry.partition(), change.committed().nextOffset());
      } else if (entry.expected() instanceof Expected.Offset expected) {
        before.put(entry.partition(), expected.offset());
      }
      after.put(entry.partition(), entry.nextOffset());
    }
    event(request, entries.stream().anyMatch(CommitEntry::allowRewind))
        .with("before", before)
        .with("after", after)
        .with("outcome", "unknown")
        .write();
  }

  CompletionStage<List<DeletedOffset>> deleteOffsets(
      String group,
      List<TopicPartition> partitions,
      CompletionStage<List<DeletedOffset>> deletion) {
    return deletion.whenComplete(
        (deleted, failure) -> {
          AuditLog.Event event = access.audit("delete-offsets", Resource.group(source, group));
          if (failure == null) {
            Map<TopicPartition, Long> before = new LinkedHashMap<>();
            deleted.forEach(
                entry ->
                    entry
                        .offsetBefore()
                        .ifPresent(offset -> before.put(entry.partition(), offset)));
            event.with("before", before);
          } else {
            event.with("partitions", partitions.stream().map(TopicPartition::toString).toList());
          }
          writeDeletion(event, failure);
        });
  }

  CompletionStage<Integer> deleteGroup(Group group, CompletionStage<Integer> deletion) {
    Map<TopicPartition, Long> before = new LinkedHashMap<>();
    group.forEach(
        (topic, partition, offset) ->
            before.put(new TopicPartition(topic, partition), offset.nextOffset()));
    AuditLog.Event event =
        access.audit("delete-group", Resource.group(source, group.name())).with("before", before);
    return deletion.whenComplete((count, failure) -> writeDeletion(event, failure));
  }

  private static void writeDeletion(AuditLog.Event event, @Nullable Throwable failure) {
    if (failure == null) {
      event.with("after", Map.of()).write();
    } else if (Failures.unwrap(failure) instanceof WhenceException whenceError
        && !PartialDeletion.deletedOffsets(whenceError).isEmpty()) {
      event
          .with("before", PartialDeletion.deletedOffsets(whenceError))
          .with("outcome", mayHaveBeenApplied(whenceError) ? "unknown" : "partial")
          .write();
    } else if (mayHaveBeenApplied(failure)) {
      event.with("outcome", "unknown").write();
    }
  }

  private AuditLog.Event event(CommitRequest request, boolean rewind) {
    String commitEventName = rewind ? "rewind" : "unchecked-commit";
    String name = request.cause() == ChangeCause.RESET ? "reset" : commitEventName;
    AuditLog.Event event = access.audit(name, Resource.group(source, request.group()));
    return request.requestId().isEmpty() ? event : event.with("request_id", request.requestId());
  }

  private static boolean mayHaveBeenApplied(Throwable failure) {
    return !(Failures.unwrap(failure) instanceof WhenceException whenceError)
        || whenceError.isOutcomeUnknown()
        || whenceError.reason() == ErrorReason.INTERNAL;
  }
}
