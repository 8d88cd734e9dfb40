package io.whence.service.lookup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.log.LogSnapshot;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.model.Resolution;
import io.whence.model.WhenceException;
import io.whence.resolve.LogResolver;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Timeout(60)
class DiskLookupsTest {
  private final List<LogSnapshot> logs =
      LongStream.range(0, 40).mapToObj(end -> LogSnapshot.unindexed("s", 0, end, end)).toList();
  private final AtomicInteger lookupCount = new AtomicInteger();

  private Resolution lookUp(LogSnapshot log) {
    lookupCount.incrementAndGet();
    if (log.highWatermark() == 39) {
      throw WhenceException.of(ErrorReason.STORAGE_ERROR, "unreadable");
    }
    return new LogResolver()
        .resolve(log, new Position.Latest(), IsolationLevel.READ_UNCOMMITTED, Cancellation.NONE);
  }

  static List<Executor> workers() {
    return List.of(task -> {}, Runnable::run, task -> new Thread(task).start());
  }

  @ParameterizedTest
  @MethodSource("workers")
  void anyWorkers_runEachLookupOnceAndFailOnlyItsOwnLog(Executor workers) {
    DiskLookups lookups = DiskLookups.start(logs, this::lookUp, workers);

    for (LogSnapshot log : logs.subList(0, 39)) {
      assertThat(lookups.resolve(log).orElseThrow().offset()).isEqualTo(log.highWatermark());
    }
    assertThatThrownBy(() -> lookups.resolve(logs.get(39))).isInstanceOf(WhenceException.class);
    assertThat(lookups.resolve(LogSnapshot.unindexed("s", 0, 1, 1))).isEmpty();
    assertThat(lookupCount).hasValue(40);
  }
}
