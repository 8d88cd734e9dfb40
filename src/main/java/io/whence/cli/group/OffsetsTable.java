package io.whence.cli.group;

import io.whence.cli.output.Cells;
import io.whence.cli.output.DisplayText;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.Tally;
import io.whence.cli.output.TextStyle;
import io.whence.cli.output.TextTable;
import io.whence.cli.output.TextTable.Cell;
import io.whence.cli.output.TimeDisplay;
import io.whence.v1.CommittedOffset;
import io.whence.v1.DeleteOffsetResponse;
import io.whence.v1.FetchOffsetResponse;
import io.whence.v1.GroupOffsetsResult;
import io.whence.v1.OffsetChange;
import io.whence.v1.OffsetResult;
import io.whence.v1.OffsetStatus;

/** Prints committed offsets and their history. Immutable. */
record OffsetsTable(OutputOptions output, TimeDisplay times) {
  private static final int METADATA_COLUMN_WIDTH = 40;

  static void collectFailures(GroupOffsetsResult result, Tally tally) {
    if (result.hasError()) {
      tally.addFailure("group " + result.getGroup(), result.getError());
    }
    for (OffsetResult offset : result.getOffsetsList()) {
      if (offset.getStatus() == OffsetStatus.OFFSET_STATUS_FAILED || offset.hasError()) {
        tally.addFailure(offset.getTopic(), offset.getPartition(), offset.getError());
      }
    }
  }

  static TextTable deletedOffsetsTable(DeleteOffsetResponse response) {
    TextTable table =
        new TextTable(
            TextTable.left("topic"), TextTable.right("partition"), TextTable.right("deleted"));
    response
        .getResultsList()
        .forEach(
            result ->
                table.add(
                    result.getTopic(),
                    result.getPartition(),
                    Cells.number(result.hasOffsetBefore(), result.getOffsetBefore())));
    return table;
  }

  /**
   * Prints the committed offsets of one group, followed by their change history if there is any.
   */
  void print(FetchOffsetResponse response, GroupOffsetsResult result) {
    output.line(
        "group "
            + DisplayText.printable(result.getGroup())
            + (result.getExists() || result.hasError() ? "" : ": no committed offsets"),
        TextStyle.BOLD);
    output.line(
        "  source "
            + DisplayText.printable(response.getSource())
            + ", at "
            + times.text(response.getServerTimeMs()),
        TextStyle.DIM);
    output.line("");
    if (result.getOffsetsCount() > 0) {
      output.table(offsets(result));
      output.line("");
    }
    if (result.getOffsetsList().stream().anyMatch(offset -> offset.getHistoryCount() > 0)) {
      output.table(history(result));
      output.line("");
    }
  }

  private TextTable offsets(GroupOffsetsResult result) {
    TextTable table =
        new TextTable(
            TextTable.left("topic"),
            TextTable.right("partition"),
            TextTable.right("offset"),
            TextTable.left("status"),
            TextTable.left("committed (" + times.zoneName() + ")"),
            TextTable.left("expires"),
            TextTable.right("leader epoch"),
            TextTable.right("writer epoch"),
            TextTable.left("metadata"));
    for (OffsetResult offset : result.getOffsetsList()) {
      CommittedOffset committed = offset.getCommitted();
      boolean present = offset.hasCommitted();
      table.add(
          offset.getTopic(),
          offset.getPartition(),
          Cells.number(present, committed.getNextOffset()),
          status(offset),
          // Kafka does not report the commit time.
          committed.getCommitTimeMs() > 0 ? times.text(committed.getCommitTimeMs()) : Cells.none(),
          committed.hasExpiresAtMs() ? times.text(committed.getExpiresAtMs()) : Cells.none(),
          committed.hasLeaderEpoch() ? committed.getLeaderEpoch() : "",
          committed.hasWriterEpoch() ? committed.getWriterEpoch() : "",
          DisplayText.truncate(
              DisplayText.printable(committed.getMetadata()), METADATA_COLUMN_WIDTH));
    }
    return table;
  }

  private TextTable history(GroupOffsetsResult result) {
    TextTable table =
        new TextTable(
            TextTable.left("topic"),
            TextTable.right("partition"),
            TextTable.left("changed (" + times.zoneName() + ")"),
            TextTable.right("from"),
            TextTable.right("to"),
            TextTable.left("cause"),
            TextTable.left("writer"),
            TextTable.left("request"));
    for (OffsetResult offset : result.getOffsetsList()) {
      for (OffsetChange change : offset.getHistoryList()) {
        table.add(
            offset.getTopic(),
            offset.getPartition(),
            times.text(change.getChangedAtMs()),
            Cells.number(change.hasOffsetBefore(), change.getOffsetBefore()),
            change.getOffsetAfter(),
            cause(change),
            change.getWriter(),
            change.getRequestId());
      }
    }
    return table;
  }

  private static String cause(OffsetChange change) {
    return switch (change.getCause()) {
      case CHANGE_CAUSE_COMMIT, CHANGE_CAUSE_RESET ->
          Cells.enumLabel(change.getCause(), "CHANGE_CAUSE_");
      default -> "";
    };
  }

  private static Cell status(OffsetResult offset) {
    OffsetStatus status = offset.getStatus();
    String resumeHint =
        offset.hasSafeNextOffset() ? ": resume from " + offset.getSafeNextOffset() : "";
    TextStyle style =
        switch (status) {
          case OFFSET_STATUS_CURRENT -> TextStyle.GREEN;
          case OFFSET_STATUS_FAILED -> TextStyle.RED;
          default -> TextStyle.YELLOW;
        };
    return new Cell(Cells.enumLabel(status, "OFFSET_STATUS_") + resumeHint, style);
  }
}
