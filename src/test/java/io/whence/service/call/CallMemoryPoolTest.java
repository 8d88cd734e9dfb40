package io.whence.service.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.model.ErrorReason;
import io.whence.model.HeapShare;
import io.whence.model.WhenceException;
import io.whence.v1.AppendEntry;
import io.whence.v1.AppendRequest;
import io.whence.v1.RecordData;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CallMemoryPoolTest {
  private static final long MIB = 1 << 20;

  private final CallMemoryPool pool = new CallMemoryPool(8 * MIB);
  private final Connection connection = new Connection();
  private final List<String> rejections = new ArrayList<>();

  private CallMemoryPool.Account reserve(long bytes) {
    CallMemoryPool.Account call =
        pool.open(
            connection,
            reason -> {
              rejections.add(reason);
              return Overload.error(reason, 0);
            });
    call.reserve(bytes);
    return call;
  }

  @Test
  void fullPool_rejectsLargeCallsButKeepsRoomForSmallOnes() {
    CallMemoryPool.Account large = reserve(10 * MIB);
    large.reserve(MIB);
    assertThatThrownBy(() -> reserve(MIB)).hasMessageContaining("whence.limits.call-memory");
    for (int i = 0; i < 8; i++) {
      reserve(CallMemoryPool.SMALL_CALL_BYTES);
    }
    assertThatThrownBy(() -> reserve(1)).isInstanceOf(WhenceException.class);

    large.close();
    large.reserve(MIB);
    large.release(MIB);

    assertThat(pool.usedBytes()).isEqualTo(MIB);
    assertThat(rejections).hasSize(2);
  }

  @Test
  void writeThatOutlivesItsCall_keepsItsMemory() {
    CompletableFuture<Void> write = new CompletableFuture<>();
    CallMemoryPool.Account call = reserve(MIB);
    call.holdUntil(write);
    call.close();
    assertThat(pool.usedBytes()).isEqualTo(MIB);
    write.complete(null);
    assertThat(pool.usedBytes()).isZero();
  }

  @Test
  void unreadResponses_rejectOnlyLargeCalls() {
    connection.unreadResponses().add(HeapShare.UNREAD_RESPONSES.bytes() + 1);
    reserve(1_000);
    assertThatThrownBy(() -> reserve(MIB)).hasMessageContaining("have not read");
  }

  @Test
  void requestOfManyEmptyMessages_countsFarMoreThanItsSerializedSize() {
    var records = Collections.nCopies(10_000, RecordData.getDefaultInstance());
    AppendRequest request =
        AppendRequest.newBuilder()
            .addEntries(AppendEntry.newBuilder().addAllRecords(records))
            .build();
    assertThat(RequestSize.of(request)).isGreaterThan(50L * request.getSerializedSize());
  }

  @Test
  void callThatAloneExceedsThePool_isRejectedAsTooLarge() {
    CallMemoryPool.Account call = reserve(16 * MIB);
    call.requireNoRejection();

    assertThatThrownBy(() -> call.reserve(1)).hasMessageContaining("more than 16 MiB");

    assertThatThrownBy(call::requireNoRejection)
        .extracting("reason")
        .isEqualTo(ErrorReason.LIMIT_EXCEEDED);
    assertThat(pool.usedBytes()).isEqualTo(16 * MIB);
  }
}
