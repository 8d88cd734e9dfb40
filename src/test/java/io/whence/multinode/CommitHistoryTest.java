package io.whence.multinode;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.multinode.CommitHistory.Commit;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommitHistoryTest {
  private static final Commit FIRST = new Commit(0, 0, 1, true, 1);

  @Test
  void consistentHistoryWithRejectedConditionalCommit_passesVerification() {
    List<Commit> history =
        List.of(FIRST, new Commit(0, 0, 2, false, 1), new Commit(0, 1, 3, true, 3));
    assertThatCode(() -> CommitHistory.verifyChain(history, 3)).doesNotThrowAnyException();
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "two winners, 0, true, 2, 2",
    "lost commit, 1, true, 2, 1",
    "stale conflict, 1, false, 0, 1",
    "conflict with itself, 1, false, 2, 2",
    "conflict with an aborted commit, 1, false, 7, 1"
  })
  void inconsistentCommitHistory_failsVerification(
      String anomaly, long expected, boolean applied, long now, long stored) {
    List<Commit> history = List.of(FIRST, new Commit(0, expected, 2, applied, now));
    assertThatThrownBy(() -> CommitHistory.verifyChain(history, stored), anomaly)
        .isInstanceOf(AssertionError.class);
  }
}
