package io.whence.bench.follow;

import io.grpc.ManagedChannel;
import io.whence.bench.Channels;
import io.whence.bench.WhenceServer;
import io.whence.testkit.Directories;
import io.whence.testkit.KafkaBroker;
import io.whence.v1.DescribeTopicRequest;
import io.whence.v1.LogServiceGrpc;
import io.whence.v1.Outcome;
import io.whence.v1.PartitionDescription;
import io.whence.v1.Position;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolveWindowRequest;
import io.whence.v1.ResolverServiceGrpc;
import io.whence.v1.TimePoint;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.BiPredicate;

/**
 * Measures whole-topic lookups and the index size of a server with one source indexed by record
 * timestamp and one by event time. Lookups are {@code local_only}, so that no broker round trip
 * hides a difference. Thread safety: single-writer.
 */
final class EventTimeLookups {
  private static final List<String> SOURCES = List.of("record", "event");
  private static final long WINDOW_MS = 3_600_000;

  private final ManagedChannel channel;
  private final BenchTopic topic;
  private final Random random = new Random(2);

  private EventTimeLookups(ManagedChannel channel, BenchTopic topic) {
    this.channel = channel;
    this.topic = topic;
  }

  static void measure(KafkaBroker broker, BenchTopic topic, int rounds, int calls) {
    Path home = Directories.temporary("whence-bench");
    try (WhenceServer server =
            WhenceServer.start(
                home.resolve("data"),
                "whence.embedded.enabled=false",
                "whence.kafka.record.bootstrap=" + broker.bootstrapServers(),
                "whence.kafka.event.bootstrap=" + broker.bootstrapServers(),
                "whence.kafka.event.event-time=" + EventTimeBenchmark.SPEC);
        Channels channels = Channels.open(server.port(), 1)) {
      EventTimeLookups lookups = new EventTimeLookups(channels.of(0), topic);
      lookups.compare("at_or_after", rounds * calls, (s, ms) -> lookups.position(s, ms, true));
      lookups.compare("at_or_before", rounds * calls, (s, ms) -> lookups.position(s, ms, false));
      lookups.compare("window", rounds * calls, lookups::window);
      SOURCES.forEach(lookups::printSize);
    } finally {
      Directories.delete(home);
    }
  }

  /** Alternates between the sources on every call, after a warm-up of the same length. */
  private void compare(String kind, int calls, BiPredicate<String, Long> lookup) {
    long[][] nanos = new long[SOURCES.size()][calls];
    for (int call = -calls; call < calls; call++) {
      long spanMs = EventTimeBenchmark.SPAN_MS;
      long ms = EventTimeBenchmark.START_MS + random.nextLong(spanMs / 10, spanMs * 9 / 10);
      for (int source = 0; source < SOURCES.size(); source++) {
        long startNanos = System.nanoTime();
        if (!lookup.test(SOURCES.get(source), ms)) {
          throw new IllegalStateException(kind + " of " + ms + " has a wrong result");
        }
        nanos[source][Math.max(0, call)] = System.nanoTime() - startNanos;
      }
    }
    double recordUs = EventTimeBenchmark.median(nanos[0]) / 1e3;
    double eventUs = EventTimeBenchmark.median(nanos[1]) / 1e3;
    System.out.printf(
        "%-13s median: record time %4.0f us, event time %4.0f us, ratio %.2f%n",
        kind, recordUs, eventUs, eventUs / recordUs);
  }

  private boolean position(String source, long ms, boolean after) {
    var request = ResolveTimestampRequest.newBuilder().setSource(source).setLocalOnly(true);
    Position.Builder position = Position.newBuilder();
    request
        .addQueriesBuilder()
        .setTopic(topic.name())
        .setPosition(after ? position.setAtOrAfter(at(ms)) : position.setAtOrBefore(at(ms)));
    var result =
        ResolverServiceGrpc.newBlockingStub(channel)
            .resolveTimestamp(request.build())
            .getResults(0);
    return result.getAnswersCount() == topic.partitions()
        && result.getAnswersList().stream()
            .allMatch(
                found ->
                    found.getOutcome() == Outcome.OUTCOME_FOUND
                        && (after ? 1 : -1) * (found.getRecord().getTimestampMs() - ms) >= 0);
  }

  private boolean window(String source, long ms) {
    var request = ResolveWindowRequest.newBuilder().setSource(source).setLocalOnly(true);
    request.addQueriesBuilder().setTopic(topic.name()).setFrom(at(ms)).setTo(at(ms + WINDOW_MS));
    var result =
        ResolverServiceGrpc.newBlockingStub(channel).resolveWindow(request.build()).getResults(0);
    return result.getAnswersCount() == topic.partitions()
        && result.getAnswersList().stream()
            .allMatch(found -> found.getOutcome() == Outcome.OUTCOME_FOUND);
  }

  private void printSize(String source) {
    var request = DescribeTopicRequest.newBuilder().setSource(source).setTopic(topic.name());
    List<PartitionDescription> partitions =
        LogServiceGrpc.newBlockingStub(channel).describeTopic(request.build()).getPartitionsList();
    double records = (double) topic.records();
    System.out.printf(
        "%-6s time, bytes per record: %.1f in the replica's logs, %.2f in memory%n",
        source,
        partitions.stream().mapToLong(PartitionDescription::getSizeBytes).sum() / records,
        partitions.stream().mapToLong(each -> each.getPreload().getMemoryBytes()).sum() / records);
  }

  private static TimePoint at(long ms) {
    return TimePoint.newBuilder().setEpochMs(ms).build();
  }
}
