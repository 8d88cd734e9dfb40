package io.whence.service.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.smallrye.mutiny.Uni;
import io.whence.auth.Credentials;
import io.whence.auth.Permission;
import io.whence.auth.Policy;
import io.whence.auth.Principal;
import io.whence.commit.ChangeCause;
import io.whence.commit.CommitEntry;
import io.whence.commit.CommitReply;
import io.whence.commit.CommitRequest;
import io.whence.commit.Expected;
import io.whence.commit.FetchedShareGroups;
import io.whence.commit.PartialDeletion;
import io.whence.commit.ShareOffset;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.remote.EdgeCache;
import io.whence.service.group.KnownGroups;
import io.whence.source.BrokerWait;
import io.whence.source.DownloadPurpose;
import io.whence.source.KafkaStatistics;
import io.whence.source.TopicActivity;
import io.whence.source.TopicTraits;
import io.whence.testkit.Policies;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AccessCheckingViewsTest {
  private final List<String> lines = new ArrayList<>();
  private final Policy policy =
      Policies.parse(
          """
      grants:
      - {principals: anonymous, permissions: reset, sources: a, topics: orders, groups: '*'}
      - {principals: anonymous, permissions: lookup, sources: b, topics: '*', groups: '*'}
      """
              .getBytes(UTF_8));
  private final CallAccess access =
      new CallAccess(
          new AccessRequest(
              "Test",
              Permission.RESET,
              AccessRequest.Kind.MUTATION,
              Credentials.NONE,
              () -> "",
              ""),
          Principal.ANONYMOUS,
          policy.entitlements(Principal.ANONYMOUS, 0),
          new AuditLog(lines::add, Runnable::run, () -> 0));

  @ParameterizedTest
  @ValueSource(
      classes = {
        SourceView.class,
        ReplicationView.class,
        IndexingView.class,
        WriterView.class,
        GroupOffsetsView.class
      })
  void accessCheckingView_overridesEveryInterfaceMethod(Class<?> view) {
    assertThat(view.getMethods())
        .filteredOn(method -> method.getDeclaringClass().isInterface())
        .as("inherited defaults, which neither check access nor reach the real implementation")
        .isEmpty();
  }

  @Test
  void sourceWarnings_areRedactedUnlessCallerSeesAllTopicsAndGroups() {
    List<String> warnings = List.of("payroll-0 is corrupt");
    assertThat(access.redact("a", warnings)).singleElement().asString().doesNotContain("payroll");
    assertThat(access.redact("b", warnings)).isEqualTo(warnings);
  }

  @Test
  void statisticsForRestrictedCaller_omitUnauthorizedTopicsAndTotalBytesDownloaded() {
    KafkaStatistics restricted = new StatisticsView("a", new TwoTopicStatistics(), access);
    KafkaStatistics unrestricted = new StatisticsView("b", new TwoTopicStatistics(), access);

    assertThat(restricted.lastDayBytes()).isEmpty();
    assertThat(restricted.settings().bootstrapServers()).isEmpty();
    assertThat(BrokerWait.block(Cancellation.NONE, restricted::activity))
        .containsOnlyKeys("orders");
    assertThat(restricted.isIndexed("payroll")).isFalse();
    assertThat(unrestricted.lastDayBytes()).containsEntry(DownloadPurpose.FOLLOW, 1L);
    assertThat(unrestricted.isIndexed("payroll")).isTrue();
  }

  private static final class TwoTopicStatistics implements KafkaStatistics {
    @Override
    public Settings settings() {
      return new Settings("kafka:9092", "earliest");
    }

    @Override
    public Map<DownloadPurpose, Long> lastDayBytes() {
      return Map.of(DownloadPurpose.FOLLOW, 1L);
    }

    @Override
    public boolean isIndexed(String topic) {
      return true;
    }

    @Override
    public Uni<Map<String, TopicActivity>> activity(BrokerWait wait) {
      return Uni.createFrom()
          .item(Map.of("orders", TopicActivity.empty(0), "payroll", TopicActivity.empty(0)));
    }

    @Override
    public Uni<TimeRange> timeRange(String topic, boolean withFirst, BrokerWait wait) {
      return Uni.createFrom().item(TimeRange.UNKNOWN);
    }

    @Override
    public Uni<TopicTraits> traits(String topic, BrokerWait wait) {
      return Uni.createFrom().item(TopicTraits.UNKNOWN);
    }

    @Override
    public EdgeCache edgeCache() {
      return new EdgeCache();
    }
  }

  @Test
  void shareGroupOffsets_omitUnauthorizedTopicsAndGroups() {
    ShareOffset orders = new ShareOffset(new TopicPartition("orders", 0), 1, OptionalLong.of(2));
    KnownGroups groups = new KnownGroups();
    groups.share(
        "jobs", orders, new ShareOffset(new TopicPartition("payroll", 0), 1, OptionalLong.of(2)));

    assertThat(fetchShareGroup("a", groups).offsets("jobs")).containsExactly(orders);
    assertThatThrownBy(() -> fetchShareGroup("hidden", groups).offsets("jobs"))
        .isInstanceOfSatisfying(
            WhenceException.class,
            e -> assertThat(e.reason()).isEqualTo(ErrorReason.ACCESS_DENIED));
  }

  private FetchedShareGroups fetchShareGroup(String source, KnownGroups groups) {
    return BrokerWait.block(
        Cancellation.NONE,
        wait ->
            new GroupOffsetsView(source, groups, access, wait)
                .fetchShareGroups(List.of("jobs"), wait));
  }

  @Test
  void groupListingError_omitsNameOfUnauthorizedGroup() {
    WhenceException failure =
        WhenceException.of(ErrorReason.LEADER_UNAVAILABLE, "group 'hr' failed", "group", "hr");
    WhenceException redacted = new GroupErrors("hidden", access).redact(failure);
    assertThat(redacted.getMessage() + redacted.metadata()).doesNotContain("hr");
    assertThat(new GroupErrors("a", access).redact(failure)).isSameAs(failure);
  }

  @Test
  void partiallyFailedOffsetDeletion_writesAuditEntryAndKeepsDeletedCountInRedactedError() {
    WhenceException active =
        WhenceException.of(ErrorReason.GROUP_ACTIVE, "reads payroll", "group", "g");
    WhenceException partial =
        new GroupErrors("a", access)
            .redact(PartialDeletion.annotate(active, Map.of("orders-0", 5L)));
    assertThat(partial.getMessage())
        .contains("1 other offsets were deleted")
        .doesNotContain("payroll");
    for (WhenceException failure : List.of(active, partial)) {
      assertThat(
              new OffsetAudit("a", access)
                  .deleteOffsets(
                      "g",
                      List.of(),
                      CompletableFuture.failedFuture(new CompletionException(failure))))
          .isCompletedExceptionally();
    }
    assertThat(lines)
        .singleElement()
        .asString()
        .contains("\"before\":{\"orders-0\":5},\"outcome\":\"partial\"");
  }

  @Test
  void fullAuditQueue_dropsAccessDeniedEventsAndLogsHowManyWereDropped() {
    Queue<Runnable> queue = new ArrayBlockingQueue<>(1);
    AuditLog log =
        new AuditLog(
            lines::add,
            task -> {
              if (!queue.offer(task)) {
                throw new RejectedExecutionException();
              }
            },
            () -> 0);
    for (String name : List.of("a", "b", "c")) {
      log.writeDenial(name, () -> log.new Event().with("principal", name));
    }
    assertThat(lines).isEmpty();
    queue.remove().run();
    assertThat(lines).containsExactly("{\"principal\":\"a\",\"suppressed_denials\":2}");
  }

  @Test
  void failedOffsetReset_isAuditedOnlyIfItMayHaveBeenApplied() {
    CommitEntry entry =
        new CommitEntry(
            new TopicPartition("orders", 0),
            7,
            -1,
            "",
            new Expected.Offset(9),
            -1,
            null,
            true,
            false);
    CommitRequest reset =
        new CommitRequest("g", List.of(entry), "plan", true, false, "", ChangeCause.RESET);
    for (WhenceException failure :
        List.of(
            WhenceException.of(ErrorReason.GROUP_ACTIVE, "rejected"),
            WhenceException.of(ErrorReason.LEADER_UNAVAILABLE, "timeout", "outcome", "unknown"))) {
      CommitReply reply =
          new OffsetAudit("a", access)
              .commit(reset, CommitReply.deferred(CompletableFuture.failedFuture(failure), false));
      assertThatThrownBy(reply.durable().toCompletableFuture()::join).hasCause(failure);
    }
    assertThat(lines)
        .singleElement()
        .asString()
        .contains(
            "\"before\":{\"orders-0\":9}", "\"after\":{\"orders-0\":7},\"outcome\":\"unknown\"");
  }
}
