package io.whence.cli.export;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Partitions keys as Kafka's Java producer does, with 32-bit MurmurHash2. The hash is implemented
 * here because kafka-clients is not on the class path when the CLI connects to a Whence server.
 */
final class KeyPartitioner {
  private static final int SEED = 0x9747b28c;
  private static final int MULTIPLIER = 0x5bd1e995;

  private KeyPartitioner() {}

  static int partition(ByteString key, int partitionCount) {
    ByteBuffer bytes = key.asReadOnlyByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
    int hash = SEED ^ key.size();
    while (bytes.remaining() >= Integer.BYTES) {
      int block = bytes.getInt() * MULTIPLIER;
      hash = (hash * MULTIPLIER) ^ ((block ^ (block >>> 24)) * MULTIPLIER);
    }
    if (bytes.hasRemaining()) {
      for (int shift = 0; bytes.hasRemaining(); shift += Byte.SIZE) {
        hash ^= Byte.toUnsignedInt(bytes.get()) << shift;
      }
      hash *= MULTIPLIER;
    }
    hash = (hash ^ (hash >>> 13)) * MULTIPLIER;
    return ((hash ^ (hash >>> 15)) & Integer.MAX_VALUE) % partitionCount;
  }
}
