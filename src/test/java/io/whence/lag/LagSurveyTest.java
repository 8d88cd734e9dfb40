package io.whence.lag;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.commit.Commits;
import io.whence.commit.CommittedOffset;
import io.whence.commit.Group;
import io.whence.log.TestLogs;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.reset.FixedLogs;
import io.whence.resolve.WrittenLog;
import io.whence.service.group.KnownGroups;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LagSurveyTest {
  private static final long NOW_MS = 10_000;
  private static final TopicId ID = new TopicId(new UUID(0, 1));
  private static final TopicId EARLIER = new TopicId(new UUID(0, 2));
  private static final LagForecast CAUGHT_UP =
      new LagForecast(
          LagTrend.UNKNOWN, OptionalLong.empty(), OptionalLong.of(0), RetentionMargin.NONE);

  @TempDir Path directory;
  private final FixedLogs logs = new FixedLogs();
  private final List<TestLogs.Loaded> opened = new ArrayList<>();

  @BeforeEach
  void write() throws IOException {
    put("orders", 0, "0:100 1:200 2:300");
    put("orders", 1, "0:50 1:60 2:70 3:80");
    put("events", 0, "0:-1 1:-1");
  }

  private void put(String topic, int partition, String records) throws IOException {
    Path files = Files.createDirectory(directory.resolve(topic + "-" + partition));
    TestLogs.Loaded log = new WrittenLog(files).write(records).load();
    opened.add(log);
    logs.put(new TopicPartition(topic, partition), log.log(), ID);
  }

  @AfterEach
  void close() {
    opened.forEach(TestLogs.Loaded::close);
  }

  private LagPollResult poll(List<WhenceException> failures, Group... groups) {
    return survey(failures, groups).poll(Cancellation.NONE);
  }

  private LagSurvey survey(List<WhenceException> failures, Group... groups) {
    var offsets = new KnownGroups(groups);
    offsets.failToList(failures);
    return Lags.survey(
        logs, new LagMonitor(() -> Instant.ofEpochMilli(NOW_MS), AllowedDelays.DEFAULT), offsets);
  }

  private static Group group(String name, Map<String, Map<Integer, CommittedOffset>> offsets) {
    return Commits.group(name, offsets);
  }

  @Test
  void pollOfSeveralPartitions_sumsRecordLagAndReportsMaxTimeLag() {
    LagPollResult found =
        poll(
            List.of(),
            group("b", Map.of("orders", Map.of(0, Commits.offset(3)))),
            group(
                "a",
                Map.of(
                    "orders",
                    Map.of(0, Commits.offset(1), 1, Commits.offset(3)),
                    "events",
                    Map.of(0, Commits.offset(0)))));

    assertThat(Lags.withoutVerdicts(found))
        .containsExactly(
            Lags.of("a", "events", 2, 2, -1),
            Lags.of("a", "orders", 3, 3, NOW_MS - 80),
            Lags.of("b", "orders", 0, 0, 0, CAUGHT_UP, Lags.assignment(0, 0, 0)));
    assertThat(found)
        .isEqualTo(
            new LagPollResult(found.lags(), 1, 0, 0, PollTotals.NO_TIMESTAMP_MESSAGE, List.of()));
  }

  @Test
  void missingOrRecreatedPartitions_areOmittedWithoutFailure() {
    LagPollResult found =
        poll(
            List.of(),
            group(
                "a",
                Map.of(
                    "gone", Map.of(0, Commits.offset(5)),
                    "orders", Map.of(0, Commits.offset(5, EARLIER), 7, Commits.offset(1)))),
            Group.empty("nothing"));

    assertThat(found).isEqualTo(new LagPollResult(List.of(), 0, 0, 0, "", List.of()));
  }

  @Test
  void somePartitionsFail_pollCountsFailuresAndReportsLagOfOtherPartitions() {
    logs.fail(new TopicPartition("orders", 0), new IllegalStateException("a fault"));
    logs.behind(
        new TopicPartition("events", 0),
        WhenceException.of(ErrorReason.LEADER_UNAVAILABLE, "the leader is unreachable"));

    LagPollResult found =
        poll(
            List.of(),
            group(
                "a",
                Map.of(
                    "orders", Map.of(0, Commits.offset(0), 1, Commits.offset(0)),
                    "events", Map.of(0, Commits.offset(0)))),
            group("b", Map.of("orders", Map.of(1, Commits.offset(2)))));

    assertThat(Lags.withoutVerdicts(found))
        .containsExactly(
            Lags.of("a", "orders", 4, 4, NOW_MS - 50), Lags.of("b", "orders", 2, 2, NOW_MS - 70));
    assertThat(found.unknownPartitions()).isEqualTo(2);
    assertThat(found.problem()).isEqualTo("the leader is unreachable");
  }

  @Test
  void oneGroupFails_pollCountsFailureAndReportsLagOfOtherGroups() {
    LagPollResult found =
        poll(
            List.of(WhenceException.of(ErrorReason.LEADER_UNAVAILABLE, "group 'c': unreachable")),
            group("a", Map.of("orders", Map.of(0, Commits.offset(2)))));

    assertThat(Lags.withoutVerdicts(found))
        .containsExactly(Lags.of("a", "orders", 1, 1, NOW_MS - 300));
    assertThat(found.failedGroups()).isEqualTo(1);
    assertThat(found.problem()).isEqualTo("group 'c': unreachable");
  }

  @Test
  void cancellation_abortsThePoll() {
    AtomicInteger checks = new AtomicInteger();
    Cancellation cancellation =
        () -> {
          if (checks.incrementAndGet() > 3) {
            throw WhenceException.of(ErrorReason.DRAINING, "stop");
          }
        };
    LagSurvey survey =
        survey(
            List.of(),
            group("a", Map.of("orders", Map.of(0, Commits.offset(0), 1, Commits.offset(0)))),
            group("b", Map.of("orders", Map.of(0, Commits.offset(0), 1, Commits.offset(0)))));

    assertThatThrownBy(() -> survey.poll(cancellation)).hasMessage("stop");
  }
}
