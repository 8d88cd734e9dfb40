package io.whence.source.kafka;

import static io.whence.source.DownloadPurpose.BACKFILL;
import static io.whence.source.DownloadPurpose.FOLLOW;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class DownloadLedgerTest {
  @Test
  void downloadedBytes_areSummedByPurposeAndExpireAfter24Hours() {
    AtomicLong nanos = new AtomicLong(-5);
    DownloadLedger ledger = new DownloadLedger(nanos::get);
    ledger.add(FOLLOW, 100);
    nanos.addAndGet(Duration.ofHours(23).toNanos());
    ledger.add(FOLLOW, 20);
    ledger.add(BACKFILL, 3);
    assertThat(ledger.bytesInLastDay()).containsEntry(FOLLOW, 120L).containsEntry(BACKFILL, 3L);

    nanos.addAndGet(Duration.ofHours(1).toNanos());
    assertThat(ledger.bytesInLastDay(FOLLOW)).isEqualTo(20);

    nanos.addAndGet(Duration.ofDays(9).toNanos());
    assertThat(ledger.bytesInLastDay().values()).containsOnly(0L);
  }
}
