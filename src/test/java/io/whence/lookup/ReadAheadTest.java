package io.whence.lookup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.log.LogSnapshot;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.WhenceException;
import io.whence.resolve.CombinedView;
import io.whence.resolve.LogView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReadAheadTest {
  private static final long UNREADABLE = 99;

  private final Map<String, LogView> views =
      new HashMap<>(Map.of("a", view(1), "b", view(2), "c", view(3)));
  private final List<String> reads = new ArrayList<>();
  private final ReadAhead<String, Long> readAhead =
      new ReadAhead<>(
          new ConcurrentReads(task -> {}, () -> 0, Cancellation.NONE),
          List.of("a", "b", "a", "elsewhere", "c"),
          views::get,
          this::readEndOffset);

  private static LogView view(long end) {
    LogSnapshot log = LogSnapshot.unindexed("s", 0, end, end);
    return new CombinedView(log, null, IsolationLevel.READ_UNCOMMITTED, Cancellation.NONE);
  }

  private long readEndOffset(String key, LogView view) {
    reads.add(key);
    if (view.bounds().endOffset() == UNREADABLE) {
      throw WhenceException.of(ErrorReason.STORAGE_ERROR, "unreadable");
    }
    return view.bounds().endOffset();
  }

  private long get(String key) {
    return readAhead.get(key, views.get(key));
  }

  @Test
  void firstRequest_readsEveryLocalKeyOnce() {
    assertThat(get("a")).isEqualTo(1);
    assertThat(reads).containsExactly("a", "b", "c");

    assertThat(List.of(get("b"), get("a"), get("c"))).containsExactly(2L, 1L, 3L);
    assertThat(reads).hasSize(3);
  }

  @Test
  void replacedSnapshots_areReadAgainTogether() {
    assertThat(get("a")).isEqualTo(1);
    views.putAll(Map.of("a", view(10), "c", view(30)));
    reads.clear();

    assertThat(get("a")).isEqualTo(10);
    assertThat(reads).containsExactly("a", "c");

    views.put("c", view(31));
    assertThat(List.of(get("b"), get("c"))).containsExactly(2L, 31L);
  }

  @Test
  void failedRead_failsOnlyItsKeyAndIsRepeatedInTheCallersView() {
    views.put("b", view(UNREADABLE));

    assertThat(List.of(get("a"), get("c"))).containsExactly(1L, 3L);
    assertThatThrownBy(() -> get("b")).isInstanceOf(WhenceException.class);
    assertThat(readAhead.get("elsewhere", view(4))).isEqualTo(4);
  }
}
