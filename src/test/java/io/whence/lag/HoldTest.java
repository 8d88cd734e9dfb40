package io.whence.lag;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HoldTest {
  @Test
  void conditionHolds_isTrueFromTheDurationOn() {
    Hold hold = new Hold(10, 100);
    assertThat(hold.update(true, 109)).isFalse();
    assertThat(hold.update(true, 110)).isTrue();
    assertThat(hold.update(true, 500)).isTrue();
  }

  @Test
  void conditionFailsOnce_startsAgain() {
    Hold hold = Hold.elapsed(10);
    assertThat(hold.update(true, 0)).isTrue();
    assertThat(hold.update(false, 5)).isFalse();
    assertThat(hold.update(true, 14)).isFalse();
    assertThat(hold.update(true, 15)).isTrue();
  }
}
