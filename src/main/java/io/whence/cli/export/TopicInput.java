package io.whence.cli.export;

import io.whence.cli.options.Client;
import io.whence.cli.options.Window;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.PartitionSet;
import io.whence.v1.ExportRange;
import io.whence.v1.ExportRecordsRequest;
import io.whence.v1.IsolationLevel;
import io.whence.v1.ReadRecord;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Supplies the records that an export with the same options would print. Not thread-safe. */
record TopicInput(
    Client client,
    String source,
    Selection selection,
    Window window,
    IsolationLevel isolation,
    OutputOptions output)
    implements ReplayInput {
  /**
   * Returns the isolation level and each topic's event time setting. The setting is included
   * because two sources can index the same topic by different times.
   */
  @Override
  public String fingerprint() {
    return selection.query.scopes(client, source).stream()
        .map(scope -> TopicSummaries.of(client, source, scope.getTopic()).getEventTime())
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
    PartitionSet heldBack =
        selection.partitionsBlockedByTransactions(client, request(plan.fromMs, plan.toMs), plan);
    if (!heldBack.isEmpty()) {
      throw new IOException(Selection.describeBlockedPartitions(heldBack));
    }
    List<ExportRange> spans = plan.mergedRanges();
    if (destination.comparesPartitionCounts()) {
      for (String topic : spans.stream().map(ExportRange::getTopic).distinct().toList()) {
        destination.requireSamePartitionCount(TopicSummaries.of(client, source, topic));
      }
    }
    for (ExportRange span : spans) {
      destination.requirePartition(span.getPartition(), span.getTopic());
    }
    if (!plan.eventTimes.isEmpty()) {
      output.warn(
          "selecting"
              + plan.eventTimeSuffix()
              + "; the event time is not used as the timestamp of the copied records");
    }
    selection.announceSearch(
        plan, Stream.concat(plan.earlier.stream(), plan.later.stream()).toList());
    ReplayState state = new ReplayState(identity, plan.fromMs, plan.toMs, spans);
    if (!plan.skipped.isEmpty()) {
      state.markBounded();
    }
    return state;
  }

  /** Builds the export request. A replay copies raw bytes, so it decodes only for a filter. */
  private ExportRecordsRequest request(long fromMs, long toMs) {
    ExportRecordsRequest request = selection.request(source, isolation, fromMs, toMs);
    return selection.filters.hasKeyOrValueFilter()
        ? request
        : request.toBuilder().clearDecode().clearKeepRawKeys().build();
  }

  @Override
  public void read(ReplayState state, Sink sink) throws IOException, InterruptedException {
    RecordSink copies =
        new RecordSink() {
          @Override
          public void accept(ExportRange range, ReadRecord record) throws IOException {
            sink.add(Copy.of(range, record), range, record.getInfo().getOffset());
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
            client, copies, sink, new ExportProgress(output), selection.limit() - copiedEarlier);
    reader.read(request, ranges);
    reader.reportOmissions(request, output);
    if (copiedEarlier + reader.records() == 0) {
      selection.reportNoMatch(client, request, ranges);
    }
  }
}
