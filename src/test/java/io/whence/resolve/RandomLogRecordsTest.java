package io.whence.resolve;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.LogSnapshot;
import io.whence.log.TestLogs;
import io.whence.log.TransactionOutcome;
import io.whence.model.Cancellation;
import io.whence.record.RecordBatch;
import io.whence.testkit.OracleRecord;
import io.whence.testkit.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads all records of generated logs, with their transaction outcomes. */
class RandomLogRecordsTest {
  private static final long SEED = Seeds.seed();
  private static final int LOGS = 1000;

  @TempDir private Path directory;

  private record Visited(long offset, OracleRecord.Kind kind) {}

  @Test
  void randomLogs_readAll_visitsEveryRecordWithItsTransactionOutcome() {
    for (int index = 0; index < LOGS; index++) {
      RandomLog log = new RandomLogGenerator(SEED * 31 + index).generate();
      log.write(directory);
      long start = log.effectiveStartOffset();
      try (TestLogs.Loaded loaded =
          TestLogs.load(directory, log.indexIntervalBytes(), start, log.highWatermark())) {
        Random random = new Random(index);
        for (long from : List.of(0L, start, start + random.nextInt(20), log.highWatermark())) {
          assertThat(visit(loaded.log(), from))
              .as("%s from %s", log, from)
              .isEqualTo(expectedRecords(log, from));
        }
      }
    }
  }

  private static List<Visited> expectedRecords(RandomLog log, long from) {
    return log.records().stream()
        .filter(record -> record.offset() >= Math.max(from, log.effectiveStartOffset()))
        .filter(record -> record.offset() < log.highWatermark())
        .filter(record -> record.kind() != OracleRecord.Kind.CONTROL)
        .map(record -> new Visited(record.offset(), record.kind()))
        .toList();
  }

  private static List<Visited> visit(LogSnapshot log, long from) {
    List<Visited> visited = new ArrayList<>();
    log.readWithOutcomes(
        from,
        (batch, record, outcome) -> visited.add(new Visited(record.offset(), kind(batch, outcome))),
        Cancellation.NONE);
    return visited;
  }

  private static OracleRecord.Kind kind(RecordBatch batch, TransactionOutcome outcome) {
    assertThat(outcome == TransactionOutcome.NONE).isEqualTo(!batch.isTransactional());
    return switch (outcome) {
      case NONE, COMMITTED -> OracleRecord.Kind.DATA;
      case ABORTED -> OracleRecord.Kind.ABORTED;
      case OPEN -> OracleRecord.Kind.OPEN_TXN;
    };
  }
}
