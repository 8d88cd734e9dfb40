package io.whence.cli.replay;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.whence.testkit.Seeds;
import java.util.Random;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

/** {@link ReplayByKeyIT} compares the rules with real producers. */
class KeyPartitionerTest {
  @Test
  void murmur2_matchesKafka() {
    Random random = Seeds.random();
    for (int i = 0; i < 1000; i++) {
      byte[] key = new byte[i % 20];
      random.nextBytes(key);
      int count = 1 + random.nextInt(100);
      assertThat(KeyPartitioner.murmur2.partition(ByteString.copyFrom(key), count))
          .isEqualTo(Utils.toPositive(Utils.murmur2(key)) % count);
    }
  }

  @Test
  void hashWithItsTopBitSet_isUnsignedForCrc32AndNegatedOrMaskedForFnv() {
    // The standard check values: CRC-32 of "123456789", and FNV-1a of "foobar".
    ByteString digits = ByteString.copyFromUtf8("123456789");
    ByteString foobar = ByteString.copyFromUtf8("foobar");

    assertThat(KeyPartitioner.crc32.partition(digits, 1000)).isEqualTo((int) (0xcbf43926L % 1000));
    assertThat(KeyPartitioner.fnv1a.partition(foobar, 1000)).isEqualTo(-(0xbf9cf968 % 1000));
    assertThat(KeyPartitioner.fnv1a_reference.partition(foobar, 1000)).isEqualTo(0x3f9cf968 % 1000);
  }
}
