package io.whence.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.LogWatch;
import io.whence.log.leader.LeaderLogFixture;
import io.whence.testkit.Directories;
import io.whence.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LogWatchersTest {
  private final Path directory = Directories.temporary("whence-watchers");
  private final List<String> notified = new ArrayList<>();
  private LeaderLogFixture testLog =
      LeaderLogFixture.open(directory.resolve("t-0"), "segment.bytes", 1024);

  @AfterEach
  void delete() {
    testLog.close();
    Directories.delete(directory);
  }

  @Test
  void append_timestampsBeforeWatchedTimestamp_doesNotNotifyListener() {
    watch("a", 100);

    testLog.append(50, 99);

    assertThat(notified).isEmpty();
  }

  @Test
  void append_atOrAfterWatchedTimestamp_notifiesListenerUntilWatchIsClosed() {
    LogWatch watch = watch("a", 100);
    watch("b", 201);

    testLog.append(100);
    testLog.append(200);
    assertThat(notified).containsExactly("a", "a");
    watch.close();
    watch.close();
    testLog.append(201);

    assertThat(notified).containsExactly("a", "a", "b");
    assertThat(testLog.log().watchCount()).isEqualTo(1);
  }

  @Test
  void append_notifiesListenerOnlyAfterFsync() {
    watch("a", 100);
    testLog.holdFlushes();

    var append = testLog.appendAsync(100);
    assertThat(notified).isEmpty();
    testLog.releaseFlushes();

    assertThat(append).isCompleted();
    assertThat(notified).containsExactly("a");
  }

  @Test
  void watchForTimestampLongMaxValue_appendWithThatTimestamp_notifiesListener() {
    watch("a", Long.MAX_VALUE);

    testLog.append(Long.MAX_VALUE);

    assertThat(notified).containsExactly("a");
  }

  @Test
  void advancingLogStartOffset_doesNotNotifyListeners() throws IOException {
    testLog.append(100, 200);
    watch("a", 100);

    testLog.log().trim(1, (partition, offset) -> {});

    assertThat(notified).isEmpty();
  }

  @Test
  void closingLogForDeletion_notifiesAllListeners() throws IOException {
    watch("a", 100);
    watch("b", Long.MAX_VALUE);

    testLog.log().closeForDeletion();

    assertThat(notified).containsExactly("a", "b");
  }

  @Test
  void randomAppends_notifyOnlyListenersWhoseTargetTimestampIsReached() {
    long seed = Seeds.seed();
    Random random = new Random(seed);
    long largestMs = Long.MIN_VALUE;
    for (int i = 0; i < 50; i++) {
      watch(String.valueOf(i), i * 10L);
    }
    for (int i = 0; i < 200; i++) {
      long ms = random.nextInt(i * 3 + 1);
      testLog.append(ms, random.nextInt(5));
      largestMs = Math.max(largestMs, ms);
      for (int target = 0; target < 50 && target * 10L <= largestMs; target++) {
        assertThat(notified).as("seed %d", seed).contains(String.valueOf(target));
      }
    }
    long largest = largestMs;
    assertThat(notified)
        .as("seed %d", seed)
        .allSatisfy(target -> assertThat(Long.parseLong(target) * 10).isLessThanOrEqualTo(largest));
    assertThat(testLog.snapshot().segments().size()).isGreaterThan(10);
    assertThat(testLog.snapshot().largestTimestampMs(0)).isEqualTo(largest);
    assertThat(testLog.snapshot().largestTimestampMs(testLog.snapshot().highWatermark()))
        .isEqualTo(Long.MIN_VALUE);
  }

  private LogWatch watch(String name, long targetMs) {
    return testLog.log().watch(targetMs, () -> notified.add(name));
  }
}
