package io.whence.lag;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.commit.Commits;
import io.whence.log.TestLogs;
import io.whence.model.Cancellation;
import io.whence.model.TopicPartition;
import io.whence.reset.FixedLogs;
import io.whence.resolve.WrittenLog;
import io.whence.service.group.KnownGroups;
import io.whence.source.TopicInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.OptionalLong;
import java.util.StringJoiner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RetentionMarginTest {
  private static final long HOUR_MS = 3_600_000;
  private static final long NOW_MS = 1_000 * HOUR_MS;
  private static final Map<String, String> ONE_DAY = Map.of("retention.ms", "" + 24 * HOUR_MS);

  @TempDir Path directory;
  private long logStart;
  private long logBytes;
  private LagMonitor monitor;

  /** Polls a group on a log that has one record for each age. */
  private OptionalLong margin(Map<String, String> config, long committed, int... hoursAgo)
      throws IOException {
    monitor = new LagMonitor(() -> Instant.ofEpochMilli(NOW_MS), AllowedDelays.DEFAULT);
    return pollAgain(config, committed, hoursAgo);
  }

  private OptionalLong pollAgain(Map<String, String> config, long committed, int... hoursAgo)
      throws IOException {
    StringJoiner records = new StringJoiner("|");
    for (int offset = 0; offset < hoursAgo.length; offset++) {
      records.add(offset + ":" + (NOW_MS - hoursAgo[offset] * HOUR_MS));
    }
    var source =
        new FixedLogs() {
          @Override
          public TopicInfo topic(String topic) {
            return new TopicInfo(topic, null, 1, config);
          }
        };
    var written = new WrittenLog(Files.createTempDirectory(directory, "t")).startingAt(logStart);
    try (TestLogs.Loaded log = written.write(records.toString()).load()) {
      logBytes = log.log().sizeBytes();
      source.put(new TopicPartition("t", 0), log.log(), null);
      var group = Commits.group("g", Map.of("t", Map.of(0, Commits.offset(committed))));
      var survey = Lags.survey(source, monitor, new KnownGroups(group));
      return survey.poll(Cancellation.NONE).lags().get(0).forecast().retentionMarginMs();
    }
  }

  @Test
  void orderedRecords_marginIsRetentionMinusAgeOfNextRecord() throws IOException {
    assertThat(margin(ONE_DAY, 1, 3, 2, 1)).hasValue(22 * HOUR_MS);
    assertThat(margin(ONE_DAY, 1, 21, 20, 1)).hasValue(4 * HOUR_MS);
    assertThat(margin(ONE_DAY, 1, 27, 26, 25)).hasValue(0);
    assertThat(margin(ONE_DAY, 3, 3, 2, 1)).as("nothing unread").isEmpty();
  }

  @Test
  void lateRecord_livesAsLongAsItsPredecessor() throws IOException {
    assertThat(margin(ONE_DAY, 1, 1, 48)).hasValue(23 * HOUR_MS);
    assertThat(margin(ONE_DAY, 1, 1, 20)).hasValue(23 * HOUR_MS);
  }

  @Test
  void expiredRecordBeforeANewOne_hasNoTimeLeft() throws IOException {
    assertThat(margin(ONE_DAY, 1, 26, 25, 0)).hasValue(0);
    assertThat(margin(ONE_DAY, 0, 48, 1)).hasValue(0);
  }

  @Test
  void predecessorIsDeleted_lateRecordHasNoTimeLeft() throws IOException {
    assertThat(margin(ONE_DAY, 1, 1, 48)).hasValue(23 * HOUR_MS);
    logStart = 1;
    assertThat(pollAgain(ONE_DAY, 1, 1, 48)).hasValue(0);
  }

  @Test
  void policyOrUnlimitedRetention_givesNoMarginUnlessRecordsAreLost() throws IOException {
    assertThat(margin(Map.of("cleanup.policy", "compact", "retention.ms", "1"), 0, 1)).isEmpty();
    assertThat(margin(Map.of("cleanup.policy", "compact, delete", "retention.ms", "1"), 0, 1))
        .hasValue(0);
    assertThat(margin(Map.of("retention.ms", "-1"), 0, 2, 1)).isEmpty();
    logStart = 1;
    assertThat(margin(Map.of("retention.ms", "-1"), 0, 2, 1)).hasValue(0);
  }

  @Test
  void fullLog_marginIsTheTimeToWriteTheRestOfRetentionBytes() throws IOException {
    var unused = margin(Map.of(), 0, 4, 3, 2, 1);

    assertThat(margin(Map.of("retention.bytes", "" + logBytes), 3, 4, 3, 2, 1))
        .hasValue(3 * HOUR_MS);
    assertThat(margin(Map.of("retention.bytes", "" + logBytes), 0, 4, 3, 2, 1)).hasValue(0);
  }

  @Test
  void smallLogTrimmedUpToTheCommit_isFarFromItsSizeLimit() throws IOException {
    logStart = 2;
    assertThat(margin(oneDayOr(50_000_000_000L, false), 2, 4, 3, 2, 1)).hasValue(22 * HOUR_MS);
  }

  @Test
  void smallLogThatFillsBeforeItsAgeLimit_hasNoMargin() throws IOException {
    var unused = margin(Map.of(), 0, 4, 3, 2, 1);
    assertThat(margin(oneDayOr(4 * logBytes, false), 0, 4, 3, 2, 1)).isEmpty();
  }

  @Test
  void sizeLimitCannotBeEvaluated_ageLimitGivesNoMarginButStillShowsARisk() throws IOException {
    assertThat(margin(oneDayOr(1_000_000, true), 0, 4, 3, 2, 1)).as("tiered").isEmpty();
    assertThat(margin(oneDayOr(1_000_000, false), 1, 4, 0)).as("no rate").isEmpty();
    assertThat(margin(oneDayOr(1_000_000, true), 1, 21, 20, 1)).hasValue(0);
  }

  @Test
  void unknownMarginOfOneTopic_hidesALongMarginOfAnotherButNotARisk() {
    LagForecast unknown = LagForecast.UNKNOWN.withMargin(RetentionMargin.UNKNOWN);
    assertThat(
            unknown
                .worst(unknown.withMargin(RetentionMargin.of(168 * HOUR_MS)))
                .retentionMarginMs())
        .isEmpty();
    assertThat(unknown.worst(unknown.withMargin(RetentionMargin.of(HOUR_MS))).retentionMarginMs())
        .hasValue(HOUR_MS);
  }

  private static Map<String, String> oneDayOr(long bytes, boolean tiered) {
    return Map.of(
        "retention.ms",
        "" + 24 * HOUR_MS,
        "retention.bytes",
        "" + bytes,
        "remote.storage.enable",
        "" + tiered);
  }
}
