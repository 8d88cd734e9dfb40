package io.whence.bench.lag;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/** Observes the polls of a lag monitor through its metrics. Not thread-safe. */
final class Monitor {
  static final Duration INTERVAL = Duration.ofSeconds(2);

  private static final long SCRAPE_PAUSE_MS = 400;
  private static final int MAX_POLLS = 20;

  /** The metrics of each monitor. */
  enum Kind {
    WHENCE(
        "whence_group_lag_look_seconds_count",
        "whence_group_lag_offsets",
        "whence_group_lag_seconds"),
    KLAG(
        "kafka_lag_exporter_last_update_timestamp_seconds",
        "kafka_consumergroup_group_topic_sum_lag",
        "kafka_consumergroup_group_max_lag_seconds");

    /** Changes with every completed poll. */
    private final String progress;

    private final String offsets;
    private final String seconds;

    Kind(String progress, String offsets, String seconds) {
      this.progress = progress;
      this.offsets = offsets;
      this.seconds = seconds;
    }
  }

  /**
   * A completed poll.
   *
   * @param bytes downloaded from the broker since the previous poll, including background requests
   */
  record Poll(int number, double seconds, long bytes, Scrape scrape) {
    int unknownPartitions() {
      return (int) scrape.value("whence_group_lag_unknown_partitions");
    }
  }

  private final Kind kind;
  private final URI metrics;
  private final LongSupplier downloaded;
  private Scrape previous;
  private long previousBytes;
  private int completed;

  Monitor(Kind kind, URI metrics, LongSupplier downloaded) {
    this.kind = kind;
    this.metrics = metrics;
    this.downloaded = downloaded;
    previous = new Scrape(Map.of(), 0);
    previousBytes = downloaded.getAsLong();
  }

  Poll next() throws IOException, InterruptedException {
    return next(Duration.ofMinutes(2))
        .orElseThrow(() -> new IllegalStateException(kind + " completed no poll in two minutes"));
  }

  /**
   * Waits for the next poll, and returns empty on timeout. If several polls completed since the
   * last call, returns their mean.
   */
  Optional<Poll> next(Duration limit) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + limit.toNanos();
    while (Scrape.of(metrics).value(kind.progress) == previous.value(kind.progress)) {
      if (System.nanoTime() > deadline) {
        return Optional.empty();
      }
      Thread.sleep(SCRAPE_PAUSE_MS);
    }
    long bytes = downloaded.getAsLong();
    // The first scrape after a poll may still contain the previous poll's gauges.
    Thread.sleep(SCRAPE_PAUSE_MS);
    Scrape scrape = Scrape.of(metrics);
    int count = kind == Kind.WHENCE ? (int) increase(scrape, kind.progress) : 1;
    double seconds =
        kind == Kind.WHENCE
            ? increase(scrape, "whence_group_lag_look_seconds_sum") / count
            : scrape.value("kafka_consumergroup_poll_time_ms") / 1000;
    completed += count;
    Poll poll = new Poll(completed, seconds, (bytes - previousBytes) / count, scrape);
    previous = scrape;
    previousBytes = bytes;
    return Optional.of(poll);
  }

  /** Collects polls until one has started after this call and reports no unknown partitions. */
  List<Poll> untilCurrent() throws IOException, InterruptedException {
    List<Poll> polls = new ArrayList<>();
    if (Scrape.of(metrics).value(kind.progress) != previous.value(kind.progress)) {
      polls.add(next());
    }
    polls.add(next()); // This poll may have started before the call.
    do {
      polls.add(next());
    } while (polls.get(polls.size() - 1).unknownPartitions() > 0 && polls.size() < MAX_POLLS);
    return polls;
  }

  boolean isExact() {
    return kind == Kind.WHENCE;
  }

  private double increase(Scrape scrape, String metric) {
    return scrape.value(metric) - previous.value(metric);
  }

  /** Counts the groups whose offset lag is wrong or missing, or whose record count is wrong. */
  long wrongOffsetLags(Poll poll, Workload workload) {
    return IntStream.range(0, workload.groups())
        .filter(
            group -> {
              double expected = (double) workload.offsetLag(group);
              String name = Workload.group(group);
              return poll.scrape().value(kind.offsets, name).orElse(-1) != expected
                  || poll.scrape().value("whence_group_lag_messages", name).orElse(expected)
                      != expected;
            })
        .count();
  }

  /**
   * Counts the groups whose time lag is wrong or missing. The time of the poll is known only
   * roughly, but well enough to identify one timestamp of the workload.
   */
  long wrongTimeLags(Poll poll, Workload workload) {
    return IntStream.range(0, workload.groups())
        .filter(
            group -> {
              OptionalDouble seconds = poll.scrape().value(kind.seconds, Workload.group(group));
              long expectedMs = poll.scrape().timeMs() - workload.oldestNextTimestampMs(group);
              double ageMs = expectedMs - seconds.orElse(-1) * 1000;
              return ageMs < -1 || ageMs > 60_000 + poll.seconds() * 1000;
            })
        .count();
  }
}
