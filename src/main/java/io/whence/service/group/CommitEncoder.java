package io.whence.service.group;

import static io.whence.v1.CommitResult.ERROR_FIELD_NUMBER;
import static io.whence.v1.CommitResult.OFFSET_BEFORE_FIELD_NUMBER;
import static io.whence.v1.CommitResult.OFFSET_NOW_FIELD_NUMBER;
import static io.whence.v1.CommitResult.OUTCOME_FIELD_NUMBER;
import static io.whence.v1.CommitResult.PARTITION_FIELD_NUMBER;

import io.whence.commit.CommitEntry;
import io.whence.commit.CommitResult;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.service.call.CallErrors;
import io.whence.service.call.CallScope;
import io.whence.service.encoding.EncodedMessage;
import io.whence.service.encoding.MessageBytes;
import io.whence.v1.CommitOffsetRequest;
import io.whence.v1.CommitOffsetResponse;
import io.whence.v1.CommitOutcome;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;

/** Encodes per-group commit results in the order of the request's entries. Immutable. */
final class CommitEncoder {
  private static final int TYPICAL_RESULT_BYTES = 48;
  private static final List<io.whence.commit.CommitOutcome> OUTCOMES =
      List.of(io.whence.commit.CommitOutcome.values());

  private final CommitOffsetRequest request;
  private final CallScope scope;
  private final String source;
  private final CommitBatches batches;

  CommitEncoder(
      CommitOffsetRequest request, CallScope scope, String source, CommitBatches batches) {
    this.request = request;
    this.scope = scope;
    this.source = source;
    this.batches = batches;
  }

  /**
   * Encodes a {@link CommitOffsetResponse}. A batch contains the request's entries for one group,
   * and {@code groupResults} has one element per batch, in the same order.
   */
  EncodedMessage encodeResponse(List<GroupCommitResult> groupResults) {
    MessageBytes out = new MessageBytes();
    out.writeString(CommitOffsetResponse.SOURCE_FIELD_NUMBER, source);
    out.ensureCapacity(request.getEntriesCount() * TYPICAL_RESULT_BYTES);
    int[] nextEntryInBatch = new int[groupResults.size()];
    ResultWriter results = new ResultWriter(out);
    for (int i = 0; i < request.getEntriesCount(); i++) {
      int batchIndex = batches.batchIndexOf(i);
      CommitBatches.Batch batch = batches.all().get(batchIndex);
      int entryIndex = nextEntryInBatch[batchIndex]++;
      results.write(
          batch.group(),
          batch.entries().get(entryIndex),
          groupResults.get(batchIndex).results().get(entryIndex));
    }
    out.writeFields(
        CommitOffsetResponse.newBuilder()
            .setServerTimeMs(scope.serverTimeMs())
            .setReplayed(groupResults.stream().anyMatch(GroupCommitResult::replayed))
            .addAllWarnings(scope.groupOffsets(scope.source(source)).commitWarnings())
            .build());
    return out.toMessage();
  }

  /**
   * Records commit outcomes in metrics, except for a dry run. The results of a duplicate request,
   * which repeat those of the original request, are counted as "replayed".
   */
  void recordMetrics(List<GroupCommitResult> groupResults) {
    if (request.getDryRun()) {
      return;
    }
    int[] outcomeCounts = new int[OUTCOMES.size()];
    EnumMap<ErrorReason, Integer> failureCounts = new EnumMap<>(ErrorReason.class);
    int replayedCount = 0;
    for (GroupCommitResult group : groupResults) {
      if (group.replayed()) {
        replayedCount += group.results().size();
        continue;
      }
      for (CommitResult result : group.results()) {
        WhenceException error = result.error();
        if (error == null) {
          outcomeCounts[result.outcome().ordinal()]++;
        } else {
          failureCounts.merge(error.reason(), 1, Integer::sum);
        }
      }
    }
    OUTCOMES.stream()
        .filter(outcome -> outcomeCounts[outcome.ordinal()] > 0)
        .forEach(outcome -> recordCommitCount(outcome, outcomeCounts[outcome.ordinal()]));
    failureCounts.forEach(this::recordCommitCount);
    if (replayedCount > 0) {
      scope.listener().onCommits("replayed", replayedCount);
    }
  }

  private void recordCommitCount(Enum<?> result, int count) {
    scope.listener().onCommits(result.name().toLowerCase(Locale.ROOT), count);
  }

  /** Writes results. Consecutive results with the same group and topic reuse the encoded names. */
  private static final class ResultWriter {
    private final MessageBytes out;
    private String group = "";
    private String topic = "";
    private byte[] encodedNames = {};

    ResultWriter(MessageBytes out) {
      this.out = out;
    }

    void write(String groupName, CommitEntry entry, CommitResult result) {
      if (!groupName.equals(group) || !entry.partition().topic().equals(topic)) {
        group = groupName;
        topic = entry.partition().topic();
        encodedNames =
            io.whence.v1.CommitResult.newBuilder()
                .setGroup(group)
                .setTopic(topic)
                .build()
                .toByteArray();
      }
      int messageStart =
          out.beginMessage(
              CommitOffsetResponse.RESULTS_FIELD_NUMBER,
              encodedNames.length + 4 * MessageBytes.MAX_VARINT_FIELD_BYTES);
      out.writeRawBytes(encodedNames);
      out.writeVarintFieldUnlessZero(PARTITION_FIELD_NUMBER, entry.partition().partition());
      out.writeVarintField(OUTCOME_FIELD_NUMBER, toProto(result.outcome()).getNumber());
      if (result.previousOffset() >= 0) {
        out.writeVarintField(OFFSET_BEFORE_FIELD_NUMBER, result.previousOffset());
      }
      if (result.currentOffset() >= 0) {
        out.writeVarintField(OFFSET_NOW_FIELD_NUMBER, result.currentOffset());
      }
      WhenceException error = result.error();
      if (error != null) {
        out.writeMessage(ERROR_FIELD_NUMBER, CallErrors.partitionError(error));
      }
      out.endMessage(messageStart);
    }
  }

  private static CommitOutcome toProto(io.whence.commit.CommitOutcome outcome) {
    return switch (outcome) {
      case COMMITTED -> CommitOutcome.COMMIT_OUTCOME_COMMITTED;
      case UNCHANGED -> CommitOutcome.COMMIT_OUTCOME_UNCHANGED;
      case NOT_APPLIED -> CommitOutcome.COMMIT_OUTCOME_NOT_APPLIED;
      case FAILED -> CommitOutcome.COMMIT_OUTCOME_FAILED;
    };
  }
}
