package io.whence.service.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.commit.ShareOffset;
import io.whence.grpc.GrpcCalls;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.service.call.CallLimits;
import io.whence.service.call.CallListener;
import io.whence.service.call.OpenSources;
import io.whence.source.SourceCatalog;
import io.whence.testkit.ProbedSource;
import io.whence.v1.ErrorReason;
import io.whence.v1.GetGroupLagRequest;
import io.whence.v1.GetGroupLagResponse;
import io.whence.v1.GroupLag;
import io.whence.v1.LagStatus;
import io.whence.v1.PartitionLag;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShareGroupLagTest {
  private final KnownGroups groups = new KnownGroups();
  private final GetGroupLagRequest.Builder request = GetGroupLagRequest.newBuilder();
  private final GroupLag.Builder withoutOffsets = GroupLag.newBuilder().setGroup("jobs");
  @TempDir Path directory;

  @Test
  void brokerOmitsLagValue_partitionReportsErrorInsteadOfZeroLag() throws IOException {
    groups.share("jobs", offset(0, OptionalLong.empty()));
    request.addQueriesBuilder().setGroup("jobs");

    GroupLag lag = result();

    assertThat(lag.getPartitions(0).hasOffsetLag()).isFalse();
    assertThat(lag.getPartitions(0).getCommittedOffset()).isEqualTo(40);
    assertThat(lag.getPartitions(0).getError().getReason())
        .isEqualTo(ErrorReason.ERROR_REASON_UNSUPPORTED);
    assertThat(lag.getSum().getPartitionsFailed()).isEqualTo(1);
  }

  @Test
  void duplicatePartitionsInRequest_areReturnedInOrderButCountedOnceInTotalLag()
      throws IOException {
    groups.share("jobs", offset(0, OptionalLong.of(5)), offset(1, OptionalLong.of(7)));
    request.addQueriesBuilder().setGroup("jobs").addTopics(ResetCalls.topic("orders", 2, 1, 1));
    for (int partition : List.of(2, 1, 1)) {
      withoutOffsets
          .addPartitionsBuilder()
          .setTopic("orders")
          .setPartition(partition)
          .setStatus(LagStatus.LAG_STATUS_NO_OFFSET);
    }

    GroupLag lag = result();

    assertThat(lag.getPartitionsList())
        .extracting(PartitionLag::getOffsetLag)
        .containsExactly(0L, 7L, 7L);
    assertThat(lag.getSum().getOffsetLag()).isEqualTo(7);
    assertThat(lag.getSum().getPartitionsWithoutOffset()).isEqualTo(1);
    assertThat(lag.getSum().getPartitionsUncounted()).isEqualTo(1);
    assertThat(lag.getSum().hasMaxStalenessMs()).isFalse();
  }

  @Test
  void groupIsNotAShareGroup_returnsTheConsumerGroupLagUnchanged() throws IOException {
    request.addQueriesBuilder().setGroup("jobs");

    assertThat(result()).isEqualTo(withoutOffsets.build());
  }

  @Test
  void groupCannotBeDescribed_reportsTheErrorInsteadOfNoOffsets() throws IOException {
    groups.share("jobs", offset(0, OptionalLong.of(5)));
    groups.failToDescribe(
        "jobs", WhenceException.of(io.whence.model.ErrorReason.LEADER_UNAVAILABLE, "timed out"));
    request.addQueriesBuilder().setGroup("jobs");

    assertThat(result().getError().getReason())
        .isEqualTo(ErrorReason.ERROR_REASON_LEADER_UNAVAILABLE);
  }

  private static ShareOffset offset(int partition, OptionalLong lag) {
    return new ShareOffset(new TopicPartition("orders", partition), 40, lag);
  }

  private GroupLag result() throws IOException {
    Duration timeout = Duration.ofMinutes(2);
    try (ProbedSource source = new ProbedSource(directory, 0)) {
      var scope =
          GrpcCalls.scope(
              "GetGroupLag",
              0,
              new OpenSources(new SourceCatalog(List.of(source)), Map.of(source.name(), groups)),
              new CallLimits(100, 1, 1, 1, 1, timeout),
              CallListener.NOOP);
      return new ShareGroupLag(request.build(), scope)
          .addTo(GetGroupLagResponse.newBuilder().addResults(withoutOffsets).build())
          .await()
          .atMost(timeout)
          .getResults(0);
    }
  }
}
