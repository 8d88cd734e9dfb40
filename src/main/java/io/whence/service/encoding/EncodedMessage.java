package io.whence.service.encoding;

import java.nio.ByteBuffer;

/** A serialized protobuf message, whose buffer may belong to a pool. Not thread-safe. */
public final class EncodedMessage implements AutoCloseable {
  private final byte[] bytes;
  private final int offset;
  private final int length;
  private Runnable closeAction = () -> {};

  public EncodedMessage(byte[] bytes, int offset, int length) {
    this.bytes = bytes;
    this.offset = offset;
    this.length = length;
  }

  public static EncodedMessage of(byte[] bytes) {
    return new EncodedMessage(bytes, 0, bytes.length);
  }

  public int length() {
    return length;
  }

  /** Returns a heap buffer that is valid until {@link #close}. */
  public ByteBuffer buffer() {
    return ByteBuffer.wrap(bytes, offset, length);
  }

  public EncodedMessage onClose(Runnable action) {
    closeAction = action;
    return this;
  }

  /** Returns the buffer to its pool. A buffer that is never returned is garbage collected. */
  @Override
  public void close() {
    closeAction.run();
  }
}
