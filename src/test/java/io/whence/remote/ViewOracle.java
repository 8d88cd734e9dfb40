package io.whence.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.lookup.FreshnessRule;
import io.whence.lookup.LookupOptions;
import io.whence.lookup.PartitionLookups;
import io.whence.lookup.PeerViews;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.OffsetResolution;
import io.whence.model.Origin;
import io.whence.model.Position;
import io.whence.model.Resolution;
import io.whence.model.TimeWindow;
import io.whence.model.TopicPartition;
import io.whence.model.UnreadRecords;
import io.whence.model.WhenceException;
import io.whence.model.WindowResolution;
import io.whence.resolve.LogResolver;
import io.whence.resolve.LogView;
import io.whence.source.BrokerWait;
import io.whence.source.LogSource;
import io.whence.testkit.BruteForce;
import io.whence.testkit.OracleRecord;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Compares random lookups through {@link PartitionLookups} with brute force, at several scan
 * budgets.
 */
public final class ViewOracle {
  /** Keeps lookups from extending an on-demand index, whose range the tests control. */
  private static final PeerViews WITHOUT_INDEXING =
      new PeerViews() {
        @Override
        public void requestIndex(LogSource source, String topic, long fromMs) {}
      };

  public int exact;
  public int bounded;

  private final LogSource source;
  private final TopicPartition partition;
  private final BruteForce oracle;
  private final IsolationLevel isolation;
  private final Random random;

  public ViewOracle(
      LogSource source,
      TopicPartition partition,
      BruteForce oracle,
      IsolationLevel isolation,
      Random random) {
    this.source = source;
    this.partition = partition;
    this.oracle = oracle;
    this.isolation = isolation;
    this.random = random;
  }

  /** Runs a lookup in several partitions as one request. */
  public static <T> Function<TopicPartition, T> run(
      LogSource source,
      List<TopicPartition> partitions,
      IsolationLevel isolation,
      ScanLimits limits,
      Function<LogView, T> lookup) {
    return BrokerWait.block(
        Cancellation.NONE,
        wait -> {
          return PartitionLookups.openWithCachedMetadata(
                  source, new LookupOptions(isolation, limits, WITHOUT_INDEXING, wait))
              .run(
                  partitions,
                  FreshnessRule.<TopicPartition, T>always(),
                  (name, log) -> lookup.apply(log.view()))
              .<Function<TopicPartition, T>>map(results -> results::of);
        });
  }

  private <T> T run(ScanLimits limits, Function<LogView, T> lookup) {
    return run(source, List.of(partition), isolation, limits, lookup).apply(partition);
  }

  public void check(int rounds) {
    check(new Position.Latest());
    check(new Position.MaxTimestamp());
    check(new Position.Earliest());
    check(new Position.AtOrAfter(Long.MAX_VALUE));
    checkOffset(oracle.bounds(isolation).endOffset());
    for (int i = 0; i < rounds; i++) {
      check(new Position.AtOrAfter(randomTimeMs()));
      check(new Position.AtOrBefore(randomTimeMs()));
      check(new Position.AllAfter(randomTimeMs()));
      long firstMs = randomTimeMs();
      long secondMs = randomTimeMs();
      check(new TimeWindow(Math.min(firstMs, secondMs), Math.max(firstMs, secondMs)));
      checkLateness(new TimeWindow(Math.min(firstMs, secondMs), Math.max(firstMs, secondMs)));
      checkOffset(Math.max(0, randomRecord().offset() + random.nextInt(5) - 2));
    }
  }

  private OracleRecord randomRecord() {
    List<OracleRecord> records = oracle.records();
    return records.isEmpty()
        ? OracleRecord.data(0, 0)
        : records.get(random.nextInt(records.size()));
  }

  private long randomTimeMs() {
    return random.nextInt(10) == 0
        ? random.nextLong()
        : randomRecord().timestampMs() + random.nextInt(3) - 1;
  }

  private void check(Position position) {
    Resolution found =
        resumeUntilExact(
            log -> log.resolve(position),
            partial -> {
              Resolution expected =
                  oracleWithoutUnsearched(partial.remainder()).resolve(position, isolation);
              assertThat(partial.value().boundaryOffset()).isEqualTo(expected.boundaryOffset());
              if (position instanceof Position.AtOrBefore) {
                assertThat(partial.value().record()).isEqualTo(expected.record());
              }
            });
    Resolution expected = oracle.resolve(position, isolation);
    if (found.origin() == Origin.BROKER) {
      assertThat(BruteForce.comparable(found)).as("%s %s", position, isolation).isEqualTo(expected);
    } else {
      // A partial replica cannot report the log's first record.
      assertThat(BruteForce.comparable(found).offset()).isEqualTo(expected.offset());
    }
  }

  public void check(TimeWindow window) {
    WindowResolution found =
        resumeUntilExact(
            log -> log.resolveWindow(new LogResolver(), window),
            partial -> {
              WindowResolution expected =
                  oracleWithoutUnsearched(partial.remainder()).resolveWindow(window, isolation);
              assertThat(partial.value().range()).isEqualTo(expected.range());
              if (!hasLateRecord(partial.remainder(), window.toMs())) {
                WindowResolution full = oracle.resolveWindow(window, isolation);
                assertThat(partial.value().outcome()).as("%s", window).isEqualTo(full.outcome());
              }
              assertThat(partial.value().recordCount())
                  .isEqualTo(partial.remainder().countsUnknown() ? 0 : expected.recordCount());
            });
    WindowResolution expected = oracle.resolveWindow(window, isolation);
    if (found.origin() == Origin.BROKER) {
      assertThat(BruteForce.comparable(found)).as("%s %s", window, isolation).isEqualTo(expected);
    } else {
      assertThat(found.range()).isEqualTo(expected.range());
    }
  }

  /**
   * Checks that the search covers every record before the first one that is past the window's end
   * by the maximum lateness.
   */
  private void checkLateness(TimeWindow window) {
    long latenessMs = Math.abs(randomRecord().timestampMs() / 2 - window.toMs() / 2);
    Bounded<WindowResolution> result =
        run(
            ScanLimits.DEFAULT.withMaxLatenessMs(latenessMs),
            log -> log.resolveWindow(new LogResolver(), window));
    Bounded.ScanRemainder remainder = result.remainder();
    BruteForce searched = remainder == null ? oracle : oracleWithoutUnsearched(remainder);
    assertThat(result.value().range())
        .as("%s, lateness %s", window, latenessMs)
        .isEqualTo(searched.resolveWindow(window, isolation).range());
    if (remainder != null) {
      assertThat(remainder.maxLatenessReached()).isTrue();
      assertThat(
              oracle.visible(isolation).stream()
                  .filter(
                      r ->
                          r.isTimed() && r.timestampMs() - Math.max(0, window.toMs()) >= latenessMs)
                  .findFirst()
                  .map(OracleRecord::offset))
          .contains(remainder.unsearched().startOffset());
    }
  }

  /**
   * Returns whether an unsearched record is earlier than {@code endMs}, in which case a bounded
   * result may be wrong.
   */
  private boolean hasLateRecord(Bounded.ScanRemainder remainder, long endMs) {
    return remainder.unsearched() != null
        && oracle.visible(isolation).stream()
            .filter(r -> remainder.unsearched().intersects(r.offset(), r.offset() + 1))
            .anyMatch(r -> r.isTimed() && r.timestampMs() < endMs);
  }

  /** Returns the oracle of the log without its unsearched records. */
  private BruteForce oracleWithoutUnsearched(Bounded.ScanRemainder remainder) {
    LogBounds bounds = oracle.bounds(isolation);
    return new BruteForce(
        oracle.records().stream()
            .filter(
                r ->
                    remainder.unsearched() == null
                        || !remainder.unsearched().intersects(r.offset(), r.offset() + 1))
            .toList(),
        bounds.logStartOffset(),
        bounds.endOffset(),
        bounds.endOffset());
  }

  /** Starts with a tiny budget, and resumes with larger ones until the result is exact. */
  private <T> T resumeUntilExact(
      Function<LogView, Bounded<T>> lookup, Consumer<Bounded<T>> checkBounded) {
    boolean allowBounded = random.nextBoolean();
    ResumeTokens tokens = null;
    for (long budget = random.nextInt(3) * 100;
        budget < ScanLimits.MAX_BYTES;
        budget = budget * 4 + 100) {
      try {
        Bounded<T> result =
            run(new ScanLimits(OptionalLong.of(budget), allowBounded, tokens), lookup);
        if (result.remainder() == null) {
          exact++;
          return result.value();
        }
        assertThat(allowBounded).isTrue();
        bounded++;
        checkBounded.accept(result);
        tokens = new ResumeTokens();
        assertThat(tokens.add(result.remainder().resumeToken())).isTrue();
      } catch (WhenceException e) {
        assertThat(RemoteSearch.isIncomplete(e)).as(e.getMessage()).isTrue();
      }
    }
    throw new AssertionError("no budget gave an exact result");
  }

  private void checkOffset(long offset) {
    OffsetResolution found =
        run(ScanLimits.DEFAULT, log -> log.resolveOffset(new LogResolver(), offset));
    assertThat(BruteForce.comparable(found)).isEqualTo(oracle.resolveOffset(offset, isolation));
    assertThat(run(ScanLimits.DEFAULT, log -> log.recordAt(offset)).orElse(null))
        .isEqualTo(oracle.resolveOffset(offset, isolation).record());
    UnreadRecords unread = run(ScanLimits.DEFAULT, log -> log.summarizeUnread(offset));
    assertThat(unread).isEqualTo(oracle.unread(offset, isolation));
    long to = randomRecord().offset();
    OptionalLong count = run(ScanLimits.DEFAULT, log -> log.countRecords(offset, to));
    assertThat(count)
        .hasValue(
            oracle.visible(isolation).stream()
                .filter(r -> r.offset() >= offset && r.offset() < to)
                .count());
    exact += 4;
  }
}
