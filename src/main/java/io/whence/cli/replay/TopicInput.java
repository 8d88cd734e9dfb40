package io.whence.cli.replay;

import io.whence.cli.export.ExportPlan;
import io.whence.cli.export.ExportProgress;
import io.whence.cli.export.ExportReader;
import io.whence.cli.export.RecordSink;
import io.whence.cli.export.Selection;
import io.whence.cli.export.TopicSummaries;
import io.whence.cli.options.Client;
import io.whence.cli.options.Window;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.PartitionSet;
import io.whence.v1.ExportRange;
import io.whence.v1.ExportRecordsRequest;
import io.whence.v1.IsolationLevel;
import io.whence.v1.ReadRecord;
import io.whence.v1.TopicPartitions;
import io.whence.v1.TopicSummary;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Supplies the replay command with records from topics. It selects the same records that the export
 * command would print with the same options. Not thread-safe.
 */
record TopicInput(
    Client client,
    String source,
    Selection selection,
    Window window,
    IsolationLevel isolation,
    OutputOptions output)
    implements ReplayInput {
  /**
   * Returns the isolation level and each topic's event time setting, which names the record field
   * that the topic is indexed by. The setting is included because it determines which records a
   * time window selects, and two Whence sources can use different settings for the same topic.
   */
  @Override
  public String fingerprint() {
    List<String> topics =
        selection.query.selectedPartitions(client, source).stream()
            .map(TopicPartitions::getTopic)
            .toList();
    return TopicSummaries.of(client, source, topics).values().stream()
        .map(TopicSummary::getEventTime)
        .distinct()
        .sorted()
        .collect(Collectors.joining("", isolation.name(), ""));
  }

  @Override
  public ReplayState plan(ReplayState.Identity identity, Destination destination)
      throws IOException, InterruptedException {
    ExportPlan plan = selection.plan(client, source, isolation, window);
    if (plan.tally.hasFailures()) {
      throw new IOException("retry, or exclude the failed partitions with --partitions");
    }
    PartitionSet blockedPartitions =
        selection.partitionsBlockedByTransactions(client, request(plan.fromMs, plan.toMs), plan);
    if (!blockedPartitions.isEmpty()) {
      throw new IOException(Selection.describeBlockedPartitions(blockedPartitions));
    }
    List<ExportRange> partitionRanges = plan.mergedRanges();
    List<String> topics = partitionRanges.stream().map(ExportRange::getTopic).distinct().toList();
    requirePartitions(topics, partitionRanges, destination);
    if (!plan.eventTimeFields.isEmpty()) {
      output.warn(
          "selecting"
              + plan.eventTimeSuffix()
              + "; the event time is not used as the timestamp of the copied records");
    }
    // Warn that offsets outside the time window will be read to find out-of-order records.
    selection.announceSearch(
        plan,
        Stream.concat(plan.unsearchedBefore.stream(), plan.unsearchedAfter.stream()).toList());
    ReplayState state = new ReplayState(identity, plan.fromMs, plan.toMs, partitionRanges);
    if (destination.mixesPartitions(topics.size(), partitionRanges.size())) {
      state = state.withRanges(trimToLimit(request(plan.fromMs, plan.toMs), partitionRanges));
      state.markMerged();
    }
    if (!plan.skippedRanges.isEmpty()) {
      // Some offsets will not be searched, so the replay may miss out-of-order records.
      state.markBounded();
    }
    return state;
  }

  private void requirePartitions(
      List<String> topics, List<ExportRange> ranges, Destination destination) {
    if (destination.requiresEqualPartitionCounts()) {
      TopicSummaries.of(client, source, topics)
          .values()
          .forEach(destination::requireSamePartitionCount);
    }
    ranges.forEach(range -> destination.requirePartition(range.getPartition(), range.getTopic()));
  }

  /**
   * Ends the ranges after the records that --limit selects. Otherwise a resumed merge could select
   * other records, and write a key's old value after the new one that the first run wrote.
   */
  private List<ExportRange> trimToLimit(ExportRecordsRequest request, List<ExportRange> ranges)
      throws IOException, InterruptedException {
    if (selection.limit() == Long.MAX_VALUE) {
      return ranges;
    }
    Map<ExportRange, Long> ends = new HashMap<>();
    RecordSink sink =
        (range, record) ->
            ends.put(ExportPlan.partitionKey(range), record.getInfo().getOffset() + 1);
    ExportReader reader =
        new ExportReader(client, sink, () -> {}, new ExportProgress(output), selection.limit());
    reader.read(request, ranges);
    if (!reader.reachedLimit()) {
      return ranges;
    }
    return ranges.stream()
        .map(
            range ->
                range.toBuilder()
                    .setEndOffset(ends.getOrDefault(ExportPlan.partitionKey(range), 0L))
                    .build())
        .filter(range -> range.getStartOffset() < range.getEndOffset())
        .toList();
  }

  /**
   * Builds the export request. A replay copies raw bytes, so the request enables decoding only if a
   * key or value filter needs it, or if the event time needs a schema from the command line.
   */
  private ExportRecordsRequest request(long fromMs, long toMs) {
    ExportRecordsRequest request = selection.request(source, isolation, fromMs, toMs);
    return selection.filters.hasKeyOrValueFilter()
            || (request.hasDecodeSettings() && !request.getEventTime().isEmpty())
        ? request
        : request.toBuilder().clearDecode().clearKeepRawKeys().clearDecodeSettings().build();
  }

  @Override
  public void read(ReplayState state, Sink sink) throws IOException, InterruptedException {
    if (!state.isMerged()) {
      readUnmerged(state, sink);
      return;
    }
    try (TimestampMerge merge =
        new TimestampMerge(
            state.remaining(), sink, TimestampMerge.DEFAULT_MEMORY_BYTES, output::warn)) {
      readUnmerged(state, merge);
      merge.finish();
    }
  }

  private void readUnmerged(ReplayState state, Sink sink) throws IOException, InterruptedException {
    RecordSink copyingSink =
        new RecordSink() {
          @Override
          public void accept(ExportRange range, ReadRecord record) throws IOException {
            sink.add(ReplayRecord.of(range, record), range, record.getInfo().getOffset());
          }

          @Override
          public void advance(ExportRange range, long nextOffset) {
            sink.advance(range, nextOffset);
          }
        };
    long copiedEarlier = state.copied();
    List<ExportRange> ranges = state.remaining();
    ExportRecordsRequest request = request(state.fromMs, state.toMs);
    ExportReader reader =
        new ExportReader(
            client,
            copyingSink,
            sink,
            new ExportProgress(output),
            selection.limit() - copiedEarlier);
    reader.read(request, ranges);
    reader.reportOmissions(request, output);
    if (copiedEarlier + reader.records() == 0) {
      selection.reportNoMatch(client, request, ranges, reader);
    }
  }
}
