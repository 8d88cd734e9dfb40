package io.whence.service.topic;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Obtains the backing array of a {@link ByteString}, so that an append need not copy every payload.
 * Each instance is used once, by one thread.
 */
final class SharedBytes extends ByteOutput {
  private final int size;
  private byte @Nullable [] array;

  private SharedBytes(int size) {
    this.size = size;
  }

  /**
   * Returns an array that must not be modified. The backing array is returned if it contains
   * exactly the given bytes. Otherwise, a copy is returned.
   */
  static byte[] of(ByteString bytes) {
    SharedBytes output = new SharedBytes(bytes.size());
    try {
      UnsafeByteOperations.unsafeWriteTo(bytes, output);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return output.array != null ? output.array : bytes.toByteArray();
  }

  @Override
  public void writeLazy(byte[] value, int offset, int length) {
    if (length == size && value.length == size) {
      array = value;
    }
  }

  // The other write methods do nothing, so of() falls back to copying the bytes.

  @Override
  public void writeLazy(ByteBuffer value) {}

  @Override
  public void write(byte value) {}

  @Override
  public void write(byte[] value, int offset, int length) {}

  @Override
  public void write(ByteBuffer value) {}
}
