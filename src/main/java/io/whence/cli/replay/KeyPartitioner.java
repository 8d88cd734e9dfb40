package io.whence.cli.replay;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32;

/**
 * The rules by which Kafka producers map a key to a partition. The names appear on the command line
 * and in resume files. The hashes are implemented here because kafka-clients is not on the class
 * path when the CLI connects to a Whence server.
 */
enum KeyPartitioner {
  murmur2("Java's default"),
  crc32("librdkafka's default"),
  fnv1a("Sarama's default"),
  fnv1a_reference("Sarama's reference partitioner");

  private static final int MURMUR_SEED = 0x9747b28c;
  private static final int MURMUR_MULTIPLIER = 0x5bd1e995;
  private static final int FNV_OFFSET_BASIS = 0x811c9dc5;
  private static final int FNV_PRIME = 0x01000193;

  private final String producers;

  KeyPartitioner(String producers) {
    this.producers = producers;
  }

  /** Returns the rule's name, and the producers that use it. */
  String describe() {
    return name() + " (" + producers + ")";
  }

  int partition(ByteString key, int partitionCount) {
    long hash =
        switch (this) {
          case murmur2 -> murmurHash(key) & Integer.MAX_VALUE;
          case crc32 -> crcHash(key);
          case fnv1a -> Math.abs((long) fnvHash(key));
          case fnv1a_reference -> fnvHash(key) & Integer.MAX_VALUE;
        };
    return (int) (hash % partitionCount);
  }

  private static int murmurHash(ByteString key) {
    ByteBuffer bytes = key.asReadOnlyByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
    int hash = MURMUR_SEED ^ key.size();
    while (bytes.remaining() >= Integer.BYTES) {
      int block = bytes.getInt() * MURMUR_MULTIPLIER;
      hash = (hash * MURMUR_MULTIPLIER) ^ ((block ^ (block >>> 24)) * MURMUR_MULTIPLIER);
    }
    if (bytes.hasRemaining()) {
      for (int shift = 0; bytes.hasRemaining(); shift += Byte.SIZE) {
        hash ^= Byte.toUnsignedInt(bytes.get()) << shift;
      }
      hash *= MURMUR_MULTIPLIER;
    }
    hash = (hash ^ (hash >>> 13)) * MURMUR_MULTIPLIER;
    return hash ^ (hash >>> 15);
  }

  private static long crcHash(ByteString key) {
    CRC32 crc = new CRC32();
    crc.update(key.toByteArray());
    return crc.getValue();
  }

  private static int fnvHash(ByteString key) {
    int hash = FNV_OFFSET_BASIS;
    for (int i = 0; i < key.size(); i++) {
      hash = (hash ^ Byte.toUnsignedInt(key.byteAt(i))) * FNV_PRIME;
    }
    return hash;
  }
}
