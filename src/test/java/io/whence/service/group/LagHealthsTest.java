package io.whence.service.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.v1.GroupKind;
import io.whence.v1.GroupLag;
import io.whence.v1.LagHealth;
import io.whence.v1.LagStatus;
import io.whence.v1.LagTrend;
import io.whence.v1.PartitionLag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LagHealthsTest {
  private static final long NOW_MS = 1_700_000_000_000L;

  private final GroupLag.Builder group =
      GroupLag.newBuilder().setKind(GroupKind.GROUP_KIND_CLASSIC).setMemberCount(1);
  private boolean isCommitting;

  private PartitionLag.Builder addPartition(String trend) {
    return group
        .addPartitionsBuilder()
        .setStatus(LagStatus.LAG_STATUS_BEHIND)
        .setMemberId(group.getMemberCount() == 0 ? "" : "m")
        .setStalenessMs(600_000)
        .setTrend(LagTrend.valueOf("LAG_TREND_" + trend));
  }

  private String health(String trend) {
    group.getSumBuilder().setTrend(LagTrend.valueOf("LAG_TREND_" + trend));
    LagHealths.addTo(group, topic -> isCommitting, NOW_MS);
    return group.getSum().getHealth().name().replace("LAG_HEALTH_", "");
  }

  @ParameterizedTest
  @CsvSource({
    "CLASSIC, 1, UNSPECIFIED, 0, HEALTHY",
    "CLASSIC, 1, UNSPECIFIED, -50, HEALTHY",
    "CLASSIC, 1, UNSPECIFIED, -600000, MEASURING",
    "CLASSIC, 1, UNSPECIFIED, 600000, MEASURING",
    "CLASSIC, 1, STEADY, 600000, BEHIND",
    "CLASSIC, 1, CATCHING_UP, 600000, CATCHING_UP",
    "CLASSIC, 1, FALLING_BEHIND, 600000, FALLING_BEHIND",
    "CLASSIC, 1, STALLED, 600000, STUCK",
    "CLASSIC, 0, STALLED, 600000, STOPPED",
    "CLASSIC, 0, FALLING_BEHIND, 600000, FALLING_BEHIND",
    "CLASSIC, 0, UNSPECIFIED, 600000, STOPPED",
    "CLASSIC, 0, UNSPECIFIED, 170000, MEASURING",
    "CLASSIC, 0, UNSPECIFIED, 1000, MEASURING",
    "SIMPLE, 0, UNSPECIFIED, 170000, MEASURING",
    "SIMPLE, 0, UNSPECIFIED, 600000, MEASURING",
    "SIMPLE, 0, STALLED, 600000, STOPPED",
    "SIMPLE, 0, FALLING_BEHIND, 600000, FALLING_BEHIND"
  })
  void onePartition_givesItsStatusToTheGroup(
      String kind, int members, String trend, long timeLagMs, String expected) {
    group.setKind(GroupKind.valueOf("GROUP_KIND_" + kind)).setMemberCount(members);
    addPartition(trend)
        .setStalenessMs(Math.max(0, timeLagMs))
        .getNextUnreadBuilder()
        .setTimestampMs(NOW_MS - timeLagMs);

    assertThat(health(trend)).isEqualTo(expected);
    assertThat(group.getPartitions(0).getHealth())
        .isEqualTo(LagHealth.valueOf("LAG_HEALTH_" + expected));
  }

  @Test
  void noisyPartition_doesNotDecideButAStuckOneDoes() {
    addPartition("FALLING_BEHIND");
    assertThat(health("CATCHING_UP")).isEqualTo("CATCHING_UP");

    addPartition("STALLED");
    assertThat(health("STALLED")).isEqualTo("STUCK");
  }

  @Test
  void smallRetentionMargin_isARiskUnlessTheGroupKeepsUp() {
    PartitionLag.Builder partition = addPartition("STEADY").setRetentionMarginMs(1_000);
    assertThat(health("STEADY")).isEqualTo("DATA_AT_RISK");

    partition.setCatchUpMs(0);
    assertThat(health("STEADY")).isEqualTo("HEALTHY");
  }

  @Test
  void membersHaveLeft_isNotStoppedWhileItCommitsOrWithinItsAllowedDelay() {
    group.setMemberCount(0);
    addPartition("UNSPECIFIED");
    isCommitting = true;
    assertThat(health("UNSPECIFIED")).isEqualTo("MEASURING");

    isCommitting = false;
    group.setAllowedDelayMs(5_400_000);
    assertThat(health("UNSPECIFIED")).isEqualTo("MEASURING");
  }
}
