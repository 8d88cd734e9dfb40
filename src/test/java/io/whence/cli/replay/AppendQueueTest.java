package io.whence.cli.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.cli.replay.AppendQueue.Batch;
import io.whence.cli.replay.AppendQueue.BatchGroup;
import io.whence.v1.ExportRange;
import io.whence.v1.RecordData;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class AppendQueueTest {
  private static final ExportRange RANGE = ExportRange.newBuilder().setEndOffset(10).build();

  private final ReplayState state =
      new ReplayState(new ReplayState.Identity("", "t", "", 2, ""), 0, 1, List.of(RANGE));
  private final AppendQueue queue = new AppendQueue(state, AppendQueue.RequestLimit.DEFAULT);

  @Test
  void take_partitionHasBatchInFlight_skipsPartitionUntilBatchIsAcknowledged() throws Exception {
    Batch first = add(0, 1);
    assertThat(queue.take()).containsExactly(first);
    Batch second = add(0, 2);
    Batch otherPartition = add(1, 3);

    assertThat(queue.take()).containsExactly(otherPartition);
    queue.acknowledge(List.of(first));
    assertThat(queue.take()).containsExactly(second);
  }

  @Test
  void laterBatchAcknowledgedFirst_doesNotAdvanceTheResumeOffset() throws Exception {
    Batch first = add(0, 1);
    Batch second = add(1, 2);
    assertThat(queue.take()).containsExactly(first, second);

    queue.acknowledge(List.of(second));
    assertThat(state.remaining()).containsExactly(RANGE);
    assertThat(queue.recordsSinceCheckpoint()).isOne();

    queue.acknowledge(List.of(first));
    assertThat(state.remaining().get(0).getStartOffset()).isEqualTo(2);
    assertThat(queue.recordsSinceCheckpoint()).isZero();
  }

  @Test
  void failedAppend_stopsFurtherRequestsForAllPartitions() throws Exception {
    add(0, 1);
    queue.fail(new IOException("rejected"));

    assertThat(queue.take()).isEmpty();
    assertThat(queue.add(new BatchGroup())).isFalse();
    assertThat(state.copied()).isZero();
  }

  /** Queues a group of one record. */
  private Batch add(int partition, long nextOffset) throws InterruptedException {
    Batch batch = new Batch(partition);
    batch.records.add(RecordData.getDefaultInstance());
    BatchGroup group = new BatchGroup();
    group.batches.put(partition, batch);
    group.nextOffsets.put(RANGE, nextOffset);
    group.records = 1;
    assertThat(queue.add(group)).isTrue();
    return batch;
  }
}
