package io.whence.http;

import io.vertx.core.buffer.Buffer;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;

/**
 * Encodes and decodes the envelopes that wrap each streamed message in the Connect RPC protocol. An
 * envelope consists of one byte of flags, a big-endian 32-bit length and the payload.
 */
final class Envelopes {
  private static final int HEADER_BYTES = 5;
  private static final byte MESSAGE = 0;
  private static final byte END_OF_STREAM = 2;

  private Envelopes() {}

  static Buffer unwrap(Buffer body) {
    if (body.length() < HEADER_BYTES
        || body.getByte(0) != MESSAGE
        || body.getInt(1) != body.length() - HEADER_BYTES) {
      throw WhenceException.of(
          ErrorReason.INVALID_ARGUMENT, "the body must be one uncompressed Connect envelope");
    }
    return body.slice(HEADER_BYTES, body.length());
  }

  static Buffer message(Buffer json) {
    return wrap(MESSAGE, json);
  }

  static Buffer success() {
    return wrap(END_OF_STREAM, Buffer.buffer("{}"));
  }

  static Buffer failure(WhenceException failure) {
    return wrap(END_OF_STREAM, Buffer.buffer("{\"error\":" + ConnectErrors.json(failure) + "}"));
  }

  private static Buffer wrap(byte flags, Buffer payload) {
    return Buffer.buffer(HEADER_BYTES + payload.length())
        .appendByte(flags)
        .appendInt(payload.length())
        .appendBuffer(payload);
  }
}
