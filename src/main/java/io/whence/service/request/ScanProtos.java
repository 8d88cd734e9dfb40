package io.whence.service.request;

import com.google.protobuf.ByteString;
import io.whence.remote.Bounded;
import io.whence.remote.ResumeTokens;
import io.whence.remote.ScanLimits;
import io.whence.v1.BoundedResult;
import io.whence.v1.ScanOptions;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Parses the protobuf options that limit record scans on a broker, and converts bounded results to
 * protobuf. A bounded result comes from a scan that stopped at a limit, and lists the offsets that
 * were not searched.
 */
public final class ScanProtos {
  private ScanProtos() {}

  /** Validates the options of a lookup that can return a bounded result. */
  public static ScanLimits limits(ScanOptions options) {
    if (options.getSerializedSize() == 0) {
      return ScanLimits.DEFAULT;
    }
    ResumeTokens tokens = new ResumeTokens();
    for (int i = 0; i < options.getResumeTokensCount(); i++) {
      if (!tokens.add(options.getResumeTokens(i).asReadOnlyByteBuffer())) {
        throw BadRequests.invalid(
            FieldPath.of("scan").child("resume_tokens", i),
            "",
            "is malformed; pass a resume_token unchanged");
      }
    }
    return new ScanLimits(
        exactLimits(options).maxBytes(),
        options.getAllowBounded(),
        options.getResumeTokensCount() == 0 ? null : tokens);
  }

  /** Validates the options of an operation that must return an exact result. */
  public static ScanLimits exactLimits(ScanOptions options) {
    if (options.getMaxBytes() < 0 || options.getMaxBytes() > ScanLimits.MAX_BYTES) {
      throw BadRequests.invalid(
          FieldPath.of("scan").child("max_bytes"),
          options.getMaxBytes(),
          "must be between 0 and " + ScanLimits.MAX_BYTES + " (1 GiB)");
    }
    return options.hasMaxBytes()
        ? new ScanLimits(OptionalLong.of(options.getMaxBytes()), false, null)
        : ScanLimits.DEFAULT;
  }

  public static Optional<BoundedResult> bounded(Bounded<?> result) {
    Bounded.ScanRemainder remainder = result.remainder();
    if (remainder == null) {
      return Optional.empty();
    }
    BoundedResult.Builder bounded =
        BoundedResult.newBuilder()
            .setCountsUnknown(remainder.countsUnknown())
            .setRemainingOffsets(remainder.remainingOffsets())
            .setRemainingBytes(remainder.remainingBytes())
            .setMaxLatenessReached(remainder.maxLatenessReached())
            .setResumeToken(ByteString.copyFrom(remainder.resumeToken().duplicate()));
    Optional.ofNullable(remainder.unsearched())
        .map(Protos::range)
        .ifPresent(bounded::setUnsearched);
    return Optional.of(bounded.build());
  }
}
