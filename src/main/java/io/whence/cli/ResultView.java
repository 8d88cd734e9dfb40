package io.whence.cli;

import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.PartitionSet;
import io.whence.cli.output.StalenessNotes;
import io.whence.cli.output.UntimedRecords;
import io.whence.v1.BoundedResult;
import io.whence.v1.PartitionError;
import io.whence.v1.TimestampQueryResultOrBuilder;
import io.whence.v1.WindowQueryResultOrBuilder;
import java.util.List;
import java.util.Optional;

/** The fields that the timestamp result and the window result of a partition have in common. */
record ResultView(
    String topic,
    int partition,
    PartitionError error,
    Optional<BoundedResult> bounded,
    boolean affectedByDeletion,
    boolean isHeldBack,
    long untimedCount,
    Optional<Long> compactionCheckAgeMs) {

  static List<ResultView> of(TimestampQueryResultOrBuilder result) {
    return result.getAnswersList().stream()
        .map(
            answer ->
                new ResultView(
                    result.getTopic(),
                    answer.getPartition(),
                    answer.getError(),
                    ifSet(answer.hasBounded(), answer.getBounded()),
                    answer.getStartCut(),
                    /* isHeldBack= */ false,
                    answer.getUntimedCount(),
                    ifSet(answer.hasCompactionCheckAgeMs(), answer.getCompactionCheckAgeMs())))
        .toList();
  }

  static List<ResultView> of(WindowQueryResultOrBuilder result) {
    return result.getAnswersList().stream()
        .map(
            answer ->
                new ResultView(
                    result.getTopic(),
                    answer.getPartition(),
                    answer.getError(),
                    ifSet(answer.hasBounded(), answer.getBounded()),
                    answer.getStartCut(),
                    answer.getOpenTransaction(),
                    answer.getUntimedCount(),
                    ifSet(answer.hasCompactionCheckAgeMs(), answer.getCompactionCheckAgeMs())))
        .toList();
  }

  private static <T> Optional<T> ifSet(boolean isSet, T value) {
    return isSet ? Optional.of(value) : Optional.empty();
  }

  /**
   * Prints the notes about bounded results and deleted, untimed or held-back records, and adds the
   * compacted partitions to {@code staleness}.
   */
  static void report(
      List<ResultView> results,
      boolean isEventTime,
      StalenessNotes staleness,
      OutputOptions output) {
    BoundedResults.printSummaryNote(
        results.stream().flatMap(result -> result.bounded.stream()).toList(), output);
    PartitionSet affected = new PartitionSet();
    PartitionSet heldBack = new PartitionSet();
    UntimedRecords untimed = new UntimedRecords();
    for (ResultView result : results) {
      untimed.add(result.topic, result.partition, result.untimedCount);
      if (result.affectedByDeletion) {
        affected.add(result.topic, result.partition);
      }
      if (result.isHeldBack) {
        heldBack.add(result.topic, result.partition);
      }
      result.compactionCheckAgeMs.ifPresent(
          ageMs -> staleness.addCompactedPartition(result.topic, result.partition, ageMs));
    }
    output.warnAboutDeletedRecords(affected);
    if (!output.json()) {
      untimed.warn(isEventTime, output);
      if (!heldBack.isEmpty()) {
        output.note(
            "an open transaction may hold back records in " + heldBack + "; retry after it ends");
      }
    }
  }
}
