package io.whence.source.kafka.index;

import static io.whence.testkit.BatchBuilder.batch;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Bytes;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class FetchSizeEstimatorTest {
  private final FetchSizeEstimator estimator = new FetchSizeEstimator();
  private final byte[] large = batch(10).records(1, 2, 3).build();
  private final byte[] small = batch(13).records(4).build();
  private final ByteBuffer fourOffsets = ByteBuffer.wrap(Bytes.concat(large, small));

  @Test
  void noRecordsObserved_sizeIsSmall() {
    estimator.observe(ByteBuffer.allocate(0));

    assertThat(estimator.fetchBytes(1_000_000)).isEqualTo(FetchSizeEstimator.FIRST_FETCH_BYTES);
  }

  @Test
  void size_coversTheOffsetsAndTheLargestBatch() {
    estimator.observe(fourOffsets);
    estimator.observe(ByteBuffer.allocate(0));

    assertThat(estimator.fetchBytes(8)).isEqualTo(2 * fourOffsets.limit() + large.length);
    assertThat(estimator.fetchBytes(Long.MAX_VALUE)).isEqualTo(Integer.MAX_VALUE);
  }

  @Test
  void severalResponses_areAveraged() {
    estimator.observe(ByteBuffer.wrap(large));
    estimator.observe(ByteBuffer.wrap(small));

    assertThat(estimator.fetchBytes(4)).isEqualTo(fourOffsets.limit() + small.length);
  }

  @Test
  void compactedOffsets_stillLeaveRoomForABatch() {
    byte[] sparse = batch(0).record(1).lastOffsetDelta(1_000_000).build();
    estimator.observe(ByteBuffer.wrap(sparse));

    assertThat(estimator.fetchBytes(1)).isEqualTo(sparse.length + 1);
  }

  @Test
  void noOffsetsLeft_sizeIsMinimal() {
    assertThat(estimator.fetchBytes(0)).isOne();
    estimator.observe(fourOffsets);
    assertThat(estimator.fetchBytes(-5)).isOne();
  }
}
