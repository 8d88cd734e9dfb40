package io.whence.cli.group;

import static io.whence.cli.csv.CsvTable.name;
import static io.whence.cli.csv.CsvTable.optional;

import io.whence.cli.csv.CsvTable;
import io.whence.cli.output.OutputOptions;
import io.whence.v1.GetGroupLagResponse;
import io.whence.v1.GroupLag;
import io.whence.v1.GroupSummary;
import io.whence.v1.LagSum;
import io.whence.v1.LagTrend;
import io.whence.v1.PartitionLag;
import java.util.List;
import java.util.stream.Stream;

/**
 * Prints consumer group lag as CSV. Existing scripts depend on the column layout, so columns that
 * were added in later releases come last and appear only with --wide. Immutable.
 *
 * <p><i>Staleness</i> is the age of the next unread record. <i>Span</i> is the difference between
 * that record's timestamp and the largest timestamp among the unread records.
 */
record LagCsv(OutputOptions output, boolean wide) {
  private static final String FORECAST_COLUMNS = ",trend,catch_up_ms,retention_margin_ms";

  void printPartitions(GetGroupLagResponse response) {
    CsvTable csv =
        start(
            "group,topic,partition,committed_offset,end_offset,offset_lag,record_lag,"
                + "staleness_ms,span_ms,status",
            FORECAST_COLUMNS + ",backlog_offsets,client_id,host,member_id");
    for (GroupLag group : response.getResultsList()) {
      for (PartitionLag lag : group.getPartitionsList()) {
        row(csv, columns(group, lag), wideColumns(lag));
      }
    }
  }

  private static List<Object> columns(GroupLag group, PartitionLag lag) {
    return List.of(
        group.getGroup(),
        lag.getTopic(),
        lag.getPartition(),
        optional(lag.hasCommittedOffset(), lag.getCommittedOffset()),
        optional(lag.hasBounds(), lag.getBounds().getEndOffset()),
        optional(lag.hasOffsetLag(), lag.getOffsetLag()),
        optional(lag.hasRecordLag(), lag.getRecordLag()),
        optional(lag.hasStalenessMs(), lag.getStalenessMs()),
        optional(lag.hasSpanMs(), lag.getSpanMs()),
        name(lag.getStatus(), "LAG_STATUS_"));
  }

  private static List<Object> wideColumns(PartitionLag lag) {
    return List.of(
        trend(lag.getTrend()),
        optional(lag.hasCatchUpMs(), lag.getCatchUpMs()),
        optional(lag.hasRetentionMarginMs(), lag.getRetentionMarginMs()),
        optional(lag.hasBacklogOffsets(), lag.getBacklogOffsets()),
        lag.getClientId(),
        lag.getHost(),
        lag.getMemberId());
  }

  void printSums(LagReport report) {
    CsvTable csv =
        start(
            "group,state,members,partitions,offset_lag,record_lag,max_staleness_ms,max_span_ms,"
                + "unsubscribed_topics,notes",
            FORECAST_COLUMNS + ",partitions_uncommitted,uncommitted_backlog_offsets");
    report.forEach((group, summary) -> row(csv, columns(group, summary), wideColumns(group)));
  }

  private static List<Object> columns(GroupLag group, GroupSummary summary) {
    LagSum sum = group.getSum();
    boolean lagKnown = LagCells.isKnown(sum);
    return List.of(
        group.getGroup(),
        Membership.state(summary).replace(' ', '_'),
        Membership.memberCount(summary),
        optional(group.hasSum(), sum.getPartitionCount()),
        optional(lagKnown, sum.getOffsetLag()),
        optional(lagKnown && sum.getPartitionsUncounted() == 0, sum.getRecordLag()),
        optional(
            sum.hasMaxStalenessMs() && !LagCells.isTimeLagUnknown(group), sum.getMaxStalenessMs()),
        optional(
            lagKnown && !LagCells.isSpanUnknown(group) && sum.hasMaxSpanMs(), sum.getMaxSpanMs()),
        String.join(" ", summary.getUnsubscribedTopicsList()),
        LagCells.notes(group).text());
  }

  private static List<Object> wideColumns(GroupLag group) {
    LagSum sum = group.getSum();
    return List.of(
        trend(sum.getTrend()),
        optional(sum.hasCatchUpMs(), sum.getCatchUpMs()),
        optional(sum.hasRetentionMarginMs(), sum.getRetentionMarginMs()),
        optional(group.hasMemberCount(), sum.getPartitionsUncommitted()),
        optional(group.hasMemberCount(), sum.getUncommittedBacklogOffsets()));
  }

  private static String trend(LagTrend trend) {
    return LagCells.trend(trend).text().replace(' ', '_');
  }

  private CsvTable start(String header, String wideHeader) {
    return CsvTable.start(output, wide ? header + wideHeader : header);
  }

  private void row(CsvTable csv, List<Object> columns, List<Object> wideColumns) {
    csv.row(Stream.concat(columns.stream(), wide ? wideColumns.stream() : Stream.of()).toArray());
  }
}
