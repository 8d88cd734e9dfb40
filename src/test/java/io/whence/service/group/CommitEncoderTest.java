package io.whence.service.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.commit.CommitOutcome;
import io.whence.commit.CommitResult;
import io.whence.grpc.GrpcCalls;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.service.call.CallErrors;
import io.whence.service.call.CallLimits;
import io.whence.service.call.CallListener;
import io.whence.service.call.CallScope;
import io.whence.service.call.OpenSources;
import io.whence.source.SourceCatalog;
import io.whence.testkit.ProbedSource;
import io.whence.testkit.ProtoSamples;
import io.whence.testkit.Seeds;
import io.whence.v1.CommitOffsetRequest;
import io.whence.v1.CommitOffsetResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A field that is added to the response or its results fails this test until it is encoded. */
class CommitEncoderTest {
  private static final WhenceException ERROR = WhenceException.of(ErrorReason.NOT_READY, "later");

  private final ProtoSamples samples = new ProtoSamples(Seeds.random(this));
  private final KnownGroups groups = new KnownGroups();

  @Test
  void responseWithEveryFieldAndOutcome_isEncodedCompletely(@TempDir Path directory)
      throws IOException {
    var expected = samples.fill(CommitOffsetResponse.newBuilder()).clearResults();
    groups.commitWarnings = List.copyOf(expected.getWarningsList());
    var request = CommitOffsetRequest.newBuilder();
    List<GroupCommitResult> results = new ArrayList<>();
    for (CommitOutcome outcome : CommitOutcome.values()) {
      var row =
          samples
              .fill(expected.addResultsBuilder())
              .setOutcome(io.whence.v1.CommitOutcome.valueOf("COMMIT_OUTCOME_" + outcome))
              .setError(CallErrors.partitionError(ERROR));
      request
          .addEntriesBuilder()
          .setGroup(row.getGroup())
          .setTopic(row.getTopic())
          .setPartition(row.getPartition())
          .setNextOffset(0);
      var result = new CommitResult(outcome, row.getOffsetBefore(), row.getOffsetNow(), ERROR);
      results.add(new GroupCommitResult(List.of(result), expected.getReplayed(), null));
    }

    try (ProbedSource source = new ProbedSource(directory, 0)) {
      CallScope scope = scope(source, expected.getServerTimeMs());
      CommitBatches batches = CommitBatches.of(request.build(), scope.limits());
      var encoder = new CommitEncoder(request.build(), scope, source.name(), batches);

      assertThat(CommitOffsetResponse.parseFrom(encoder.encodeResponse(results).buffer()))
          .isEqualTo(expected.setSource(source.name()).build());
    }
  }

  private CallScope scope(ProbedSource source, long serverTimeMs) {
    return GrpcCalls.scope(
        "CommitOffset",
        serverTimeMs,
        new OpenSources(new SourceCatalog(List.of(source)), Map.of(source.name(), groups)),
        new CallLimits(100, 1, 1, 1, 1, Duration.ofMinutes(1)),
        CallListener.NOOP);
  }
}
