package io.whence.kafka.protocol.logend;

import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.Writable;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/**
 * A ListOffsets request that is serialized once and can be sent repeatedly. Thread safety: confined
 * to the I/O thread.
 */
final class EncodedListOffsets extends AbstractRequest.Builder<AbstractRequest> {
  private final ListOffsetsRequest.Builder original;
  private @Nullable Request built;

  EncodedListOffsets(ListOffsetsRequest.Builder original) {
    super(ApiKeys.LIST_OFFSETS, original.oldestAllowedVersion(), original.latestAllowedVersion());
    this.original = original;
  }

  @Override
  public AbstractRequest build(short version) {
    if (built == null || built.version() != version) {
      built = new Request(original.build(version));
    }
    return built;
  }

  private static final class Request extends AbstractRequest {
    private final ListOffsetsRequest original;
    private final Body body;

    Request(ListOffsetsRequest original) {
      super(ApiKeys.LIST_OFFSETS, original.version());
      this.original = original;
      body = new Body(MessageUtil.byteBufferToArray(original.serialize().buffer()));
    }

    @Override
    public ApiMessage data() {
      return body;
    }

    @Override
    public AbstractResponse getErrorResponse(int throttleTimeMs, Throwable cause) {
      return original.getErrorResponse(throttleTimeMs, cause);
    }

    @Override
    public String toString(boolean verbose) {
      return original.toString(verbose);
    }
  }

  private static final class Body extends ListOffsetsRequestData {
    private final byte[] bytes;

    Body(byte[] bytes) {
      this.bytes = bytes;
    }

    @Override
    public void addSize(
        MessageSizeAccumulator size, ObjectSerializationCache cache, short version) {
      size.addBytes(bytes.length);
    }

    @Override
    public void write(Writable out, ObjectSerializationCache cache, short version) {
      out.writeByteArray(bytes);
    }
  }
}
