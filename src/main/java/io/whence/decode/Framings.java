package io.whence.decode;

import io.whence.record.SourceRecord.Header;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Recognizes data that a registry's serializer wrote, without contacting the registry. */
public final class Framings {
  private Framings() {}

  public static boolean hasSchemaId(byte @Nullable [] data, List<Header> headers, boolean isKey) {
    try {
      return data != null
          && (FramedPayload.isAwsGlue(data)
              || FramedPayload.of(data, headers, isKey, ApicurioIds.DEFAULT).isPresent());
    } catch (IOException e) {
      return true; // It has a schema header, although a malformed one.
    }
  }
}
