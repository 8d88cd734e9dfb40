package io.whence.cli.group;

import static io.whence.cli.csv.CsvTable.name;
import static io.whence.cli.csv.CsvTable.optional;
import static io.whence.cli.group.LagCells.isKnown;

import io.whence.cli.csv.CsvTable;
import io.whence.cli.group.LagReport.Row;
import io.whence.cli.output.Column;
import io.whence.cli.output.OutputOptions;
import io.whence.v1.GetGroupLagResponse;
import io.whence.v1.GroupLag;
import io.whence.v1.LagSum;
import io.whence.v1.LagTrend;
import io.whence.v1.PartitionLag;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Prints consumer group lag as CSV. Existing scripts depend on the column layout, so columns that
 * were added in later releases come last and appear only with --wide. Immutable.
 *
 * <p><i>Staleness</i> is the age of the next unread record. <i>Span</i> is the difference between
 * that record's timestamp and the largest timestamp among the unread records.
 */
record LagCsv(OutputOptions output, boolean wide) {
  private record PartitionRow(String group, PartitionLag lag) {}

  private static final List<Column<PartitionRow>> PARTITION_COLUMNS =
      List.of(
          Column.of("group", PartitionRow::group),
          partition("topic", PartitionLag::getTopic),
          partition("partition", PartitionLag::getPartition),
          partition(
              "committed_offset",
              lag -> optional(lag.hasCommittedOffset(), lag.getCommittedOffset())),
          partition("end_offset", lag -> optional(lag.hasBounds(), lag.getBounds().getEndOffset())),
          partition("offset_lag", lag -> optional(lag.hasOffsetLag(), lag.getOffsetLag())),
          partition("record_lag", lag -> optional(lag.hasRecordLag(), lag.getRecordLag())),
          partition("staleness_ms", lag -> optional(lag.hasStalenessMs(), lag.getStalenessMs())),
          partition("span_ms", lag -> optional(lag.hasSpanMs(), lag.getSpanMs())),
          partition("status", lag -> name(lag.getStatus(), "LAG_STATUS_")));
  private static final List<Column<PartitionRow>> WIDE_PARTITION_COLUMNS =
      List.of(
          partition("trend", lag -> trend(lag.getTrend())),
          partition("catch_up_ms", lag -> optional(lag.hasCatchUpMs(), lag.getCatchUpMs())),
          partition(
              "retention_margin_ms",
              lag -> optional(lag.hasRetentionMarginMs(), lag.getRetentionMarginMs())),
          partition(
              "backlog_offsets", lag -> optional(lag.hasBacklogOffsets(), lag.getBacklogOffsets())),
          partition("client_id", PartitionLag::getClientId),
          partition("host", PartitionLag::getHost),
          partition("member_id", PartitionLag::getMemberId));
  private static final List<Column<Row>> SUM_COLUMNS =
      List.of(
          Column.of("group", row -> row.lag().getGroup()),
          Column.of("state", row -> Membership.state(row.summary()).replace(' ', '_')),
          Column.of("members", row -> Membership.memberCount(row.summary())),
          Column.of(
              "partitions", row -> optional(row.lag().hasSum(), row.sum().getPartitionCount())),
          sum("offset_lag", sum -> optional(isKnown(sum), sum.getOffsetLag())),
          sum(
              "record_lag",
              sum ->
                  optional(isKnown(sum) && sum.getPartitionsUncounted() == 0, sum.getRecordLag())),
          Column.of("max_staleness_ms", row -> maxTimeLag(row.lag(), row.sum())),
          Column.of("max_span_ms", row -> maxSpan(row.lag(), row.sum())),
          Column.of(
              "unsubscribed_topics",
              row -> String.join(" ", row.summary().getUnsubscribedTopicsList())),
          Column.of("notes", row -> LagCells.notes(row.lag()).text()));
  private static final List<Column<Row>> WIDE_SUM_COLUMNS =
      List.of(
          sum("trend", sum -> trend(sum.getTrend())),
          sum("catch_up_ms", sum -> optional(sum.hasCatchUpMs(), sum.getCatchUpMs())),
          sum(
              "retention_margin_ms",
              sum -> optional(sum.hasRetentionMarginMs(), sum.getRetentionMarginMs())),
          withMembers("partitions_uncommitted", LagSum::getPartitionsUncommitted),
          withMembers("uncommitted_backlog_offsets", LagSum::getUncommittedBacklogOffsets));

  void printPartitions(GetGroupLagResponse response) {
    List<PartitionRow> rows = new ArrayList<>();
    for (GroupLag group : response.getResultsList()) {
      group.getPartitionsList().forEach(lag -> rows.add(new PartitionRow(group.getGroup(), lag)));
    }
    print(PARTITION_COLUMNS, WIDE_PARTITION_COLUMNS, rows);
  }

  void printSums(LagReport report) {
    print(SUM_COLUMNS, WIDE_SUM_COLUMNS, report.rows());
  }

  private <T> void print(List<Column<T>> columns, List<Column<T>> wideColumns, List<T> rows) {
    CsvTable.print(
        output,
        wide ? Stream.concat(columns.stream(), wideColumns.stream()).toList() : columns,
        rows);
  }

  private static Column<PartitionRow> partition(String header, Function<PartitionLag, ?> cell) {
    return Column.of(header, row -> cell.apply(row.lag()));
  }

  private static Column<Row> sum(String header, Function<LagSum, ?> cell) {
    return Column.of(header, row -> cell.apply(row.sum()));
  }

  private static Column<Row> withMembers(String header, Function<LagSum, ?> cell) {
    return Column.of(header, row -> optional(row.lag().hasMemberCount(), cell.apply(row.sum())));
  }

  private static Object maxTimeLag(GroupLag group, LagSum sum) {
    return optional(
        sum.hasMaxStalenessMs() && !LagCells.isTimeLagUnknown(group), sum.getMaxStalenessMs());
  }

  private static Object maxSpan(GroupLag group, LagSum sum) {
    return optional(
        isKnown(sum) && !LagCells.isSpanUnknown(group) && sum.hasMaxSpanMs(), sum.getMaxSpanMs());
  }

  private static String trend(LagTrend trend) {
    return LagCells.trend(trend).replace(' ', '_');
  }
}
