package io.whence.cli.export;

import io.whence.cli.options.Client;
import io.whence.cli.options.QueryOptions;
import io.whence.cli.options.ServerOptions;
import io.whence.cli.options.TimeOptions;
import io.whence.cli.options.Window;
import io.whence.cli.options.WindowOptions;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.PartitionSet;
import io.whence.v1.ExportRange;
import io.whence.v1.ExportRecordsRequest;
import io.whence.v1.IsolationLevel;
import io.whence.v1.ResolveWindowRequest;
import io.whence.v1.TopicPartitions;
import io.whence.v1.WindowQuery;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The options with which the export and replay commands select records, and the logic that resolves
 * these options to offset ranges.
 *
 * <p>A <em>late record</em> has a timestamp in the requested time window, but is stored outside the
 * window's offset range because its timestamp is out of order. A <em>bounded result</em> may omit
 * late records. Not thread-safe.
 */
public final class Selection {
  /** The number of records that are sampled to explain an empty result. */
  private static final int SAMPLE_RECORDS = 20;

  @Mixin public final QueryOptions query = new QueryOptions();
  @Mixin private WindowOptions windowOptions = new WindowOptions();
  @Mixin final TimeOptions times = new TimeOptions();
  @Mixin public final FilterOptions filters = new FilterOptions();
  @Mixin private SearchOptions search = new SearchOptions();

  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec spec;

  @Option(
      names = "--from-offset",
      paramLabel = "N",
      description = "First offset in each partition, inclusive.")
  private @Nullable Long fromOffset;

  @Option(
      names = "--to-offset",
      paramLabel = "N",
      description = "End offset in each partition, exclusive.")
  private long toOffset = Long.MAX_VALUE;

  @Option(
      names = "--last",
      paramLabel = "N",
      description = "Only the last N matching records of each partition.")
  private @Nullable Long last;

  @Option(names = "--limit", paramLabel = "N", description = "Stop after N records.")
  private long limit = Long.MAX_VALUE;

  /** Opens a connection, with a Schema Registry if the options require decoding. */
  public Client connect(ServerOptions server) {
    return filters.decoding.connect(server, search.readsPayloads());
  }

  public long limit() {
    return limit;
  }

  /** Validates the options without contacting the server, and returns the time window. */
  public Window validate() {
    requireAtLeast("--limit", limit, 1);
    requireAtLeast("--last", Objects.requireNonNullElse(last, 1L), 1);
    requireAtLeast("--from-offset", startOffset(), 0);
    if (toOffset <= startOffset()) {
      throw new BadInputException(
          "--to-offset",
          "--to-offset "
              + toOffset
              + ": must be above "
              + startOffset()
              + ", because the end is exclusive");
    }
    // The results are unused. These calls throw if the filters or --max-lateness are invalid.
    filters.request();
    search.lateness.millis();
    Window window = windowOptions.parse(times);
    window.notes().forEach(output()::warn);
    return window;
  }

  private static void requireAtLeast(String option, long value, long minimum) {
    if (value < minimum) {
      throw new BadInputException(option, option + " " + value + ": must be at least " + minimum);
    }
  }

  private long startOffset() {
    return fromOffset == null ? 0 : fromOffset;
  }

  /** Determines the offsets to read, and warns about any records that the plan may omit. */
  public ExportPlan plan(Client client, String source, IsolationLevel isolation, Window window)
      throws IOException, InterruptedException {
    ResolveWindowRequest.Builder request =
        ResolveWindowRequest.newBuilder()
            .setSource(source)
            .setIsolationLevel(isolation)
            // Require current metadata, so that newly added partitions are included.
            .setMaxStalenessMs(0)
            .setAllowUnusualTime(window.allowUnusualTime());
    for (TopicPartitions selected : query.selectedPartitions(client, source)) {
      request.addQueries(
          WindowQuery.newBuilder()
              .setTopic(selected.getTopic())
              .addAllPartitions(selected.getPartitionsList())
              .setFrom(window.from())
              .setTo(window.to()));
    }
    ExportPlan plan = new ExportPlanner(client, request.build(), search, output()::warn).plan();
    if (window.hasRelativeBound()) {
      window.describe(plan.fromMs, plan.toMs, times.display()).ifPresent(output()::warn);
    }
    plan.trimRanges(partition -> startOffset(), toOffset);
    if (plan.unindexedEventTime) {
      checkEventTimes(client, request(source, isolation, plan.fromMs, plan.toMs), plan);
    }
    warnAboutPlan(plan, window);
    if (last != null) {
      ExportRecordsRequest filterRequest = request(source, isolation, plan.fromMs, plan.toMs);
      Map<ExportRange, Long> starts =
          new LastRecordsFinder(
                  (ranges, sink) -> scan(client, filterRequest, ranges, sink, Long.MAX_VALUE), last)
              .starts(plan.mergedRanges());
      plan.trimRanges(partition -> starts.getOrDefault(partition, 0L), toOffset);
    }
    return plan;
  }

  /**
   * Returns an ExportRecords request for the given time window. The caller adds the offset ranges.
   */
  public ExportRecordsRequest request(
      String source, IsolationLevel isolation, long fromMs, long toMs) {
    ExportRecordsRequest.Builder request =
        filters
            .request()
            .setSource(source)
            .setIsolationLevel(isolation)
            .setEventTime(search.eventTime());
    if (!ExportPlan.hasNoTimeLimits(fromMs, toMs)) {
      request.setFromMs(fromMs).setToMs(toMs);
    }
    return request.build();
  }

  /** Validates an event time that has no index, and finds out whether deleted records matter. */
  private void checkEventTimes(Client client, ExportRecordsRequest request, ExportPlan plan)
      throws IOException, InterruptedException {
    validateEventTime(client, request, plan);
    if (search.lateness.millis().isEmpty() && !plan.hasNoTimeLimits()) {
      ExportRecordsRequest unfiltered = withoutFilters(request).clearFromMs().clearToMs().build();
      plan.sampleEventTimes(
          (ranges, sink) -> scan(client, unfiltered, ranges, sink, Long.MAX_VALUE));
    }
  }

  /**
   * Sends a trial export request for a single offset, so that the server rejects an invalid {@code
   * --event-time} before the command prints how much data it will read.
   */
  private void validateEventTime(Client client, ExportRecordsRequest request, ExportPlan plan)
      throws IOException, InterruptedException {
    List<ExportRange> oneOffset =
        Stream.concat(plan.ranges.stream(), plan.skippedRanges.stream())
            .limit(1)
            .map(range -> range.toBuilder().setEndOffset(range.getStartOffset() + 1).build())
            .toList();
    scan(client, request, oneOffset, (range, record) -> {}, 1);
  }

  private void warnAboutPlan(ExportPlan plan, Window window) {
    OutputOptions output = output();
    if (plan.tally.hasFailures()) {
      output.warn(
          "the "
              + output.commandSpec().name()
              + " is incomplete, because these partitions failed:");
      plan.tally.printFailuresToStderr(output);
    }
    PartitionSet affectedByRetention = plan.partitionsAffectedByRetention(startOffset());
    if (!affectedByRetention.isEmpty() && (fromOffset != null || !window.startsAtEarliest())) {
      output.warn(
          "retention or DeleteRecords may have deleted records of this window in "
              + affectedByRetention);
    }
    plan.warnAboutUntimedRecords(output);
    if (!plan.fullScanPartitions.isEmpty()) {
      output.warn(
          "reading all of "
              + plan.fullScanPartitions
              + ", because the offsets of the time window cannot be found without a scan");
    }
    if (!plan.skippedRanges.isEmpty()) {
      output.warn(
          "bounded result: "
              + plan.describeSize(plan.skippedRanges)
              + " not searched for late records; --max-lateness sets how far to search");
    } else if (plan.unindexedEventTime
        && !plan.hasNoTimeLimits()
        && search.lateness.millis().isEmpty()) {
      output.warn(
          "reading all "
              + plan.describeSize(plan.ranges)
              + ", because Kafka cannot search by event time; --max-lateness 1h reads only an hour"
              + " around the window, but misses records that are later than that");
    }
  }

  /**
   * Prints how much data the search for late (out-of-order) records will read, and the options that
   * reduce it.
   */
  public void announceSearch(ExportPlan plan, List<ExportRange> ranges) {
    if (!ranges.isEmpty()) {
      output()
          .warn(
              "searching "
                  + plan.describeSize(ranges)
                  + " outside the window for late records; --max-lateness 1h limits this search,"
                  + " and --allow-bounded limits it to 10 seconds");
    }
  }

  /**
   * Returns the partitions in which an open transaction blocks the export, because a matching
   * record is at or above the last stable offset.
   */
  public PartitionSet partitionsBlockedByTransactions(
      Client client, ExportRecordsRequest request, ExportPlan plan)
      throws IOException, InterruptedException {
    PartitionSet blockedPartitions = new PartitionSet();
    scan(
        client,
        request.toBuilder()
            .setIsolationLevel(IsolationLevel.ISOLATION_LEVEL_READ_UNCOMMITTED)
            .build(),
        plan.unstableRanges,
        (range, record) -> blockedPartitions.add(range.getTopic(), range.getPartition()),
        Long.MAX_VALUE);
    return blockedPartitions;
  }

  public static String describeBlockedPartitions(PartitionSet blockedPartitions) {
    return "an open transaction holds back records in "
        + blockedPartitions
        + "; retry after it ends, or use --isolation-level read_uncommitted instead";
  }

  /**
   * Reports that the reader found no record. Adds a hint if the encoding of the keys, values or
   * headers prevents the filters from matching.
   */
  public void reportNoMatch(
      Client client, ExportRecordsRequest request, List<ExportRange> ranges, ExportReader reader)
      throws IOException, InterruptedException {
    reader.tally().reportNoMatch(request, output());
    if (filters.hasKeyOrValueFilter() || request.getHeadersCount() > 0) {
      List<String> hints = new ArrayList<>();
      scan(
          client,
          withoutFilters(request).build(),
          ranges,
          (range, record) -> filters.encodingMismatchHint(record).ifPresent(hints::add),
          SAMPLE_RECORDS);
      hints.stream().findFirst().ifPresent(output()::warn);
    }
    if (!request.getEventTime().isEmpty() && request.hasToMs()) {
      reportSampledEventTimes(client, request, ranges);
    }
  }

  private static ExportRecordsRequest.Builder withoutFilters(ExportRecordsRequest request) {
    return request.toBuilder().clearKey().clearContains().clearWhere().clearHeaders();
  }

  /**
   * Prints the event time range of a few records, so that the user can spot a wrong unit or field.
   */
  private void reportSampledEventTimes(
      Client client, ExportRecordsRequest request, List<ExportRange> ranges)
      throws IOException, InterruptedException {
    LongSummaryStatistics timesMs = new LongSummaryStatistics();
    scan(
        client,
        withoutFilters(request).clearFromMs().clearToMs().build(),
        ranges,
        (range, record) -> {
          if (record.hasEventTimeMs()) {
            timesMs.accept(record.getEventTimeMs());
          }
        },
        SAMPLE_RECORDS);
    if (timesMs.getCount() > 0) {
      output()
          .warn(
              "the first records read have event times from %s to %s; if that is unexpected, check the field and its unit"
                  .formatted(
                      times.display().text(timesMs.getMin()),
                      times.display().text(timesMs.getMax())));
    }
  }

  private void scan(
      Client client,
      ExportRecordsRequest request,
      List<ExportRange> ranges,
      RecordSink sink,
      long maxRecords)
      throws IOException, InterruptedException {
    new ExportReader(client, sink, () -> {}, new ExportProgress(output()), maxRecords)
        .read(request, ranges);
  }

  private OutputOptions output() {
    return OutputOptions.defaults(Objects.requireNonNull(spec));
  }
}
