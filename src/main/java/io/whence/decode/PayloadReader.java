package io.whence.decode;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;

/** Converts the payloads of one schema to JSON. Thread-safe. */
interface PayloadReader {
  /** Writes one document, or throws if the payload does not conform to the schema. */
  void read(FramedPayload frame, JsonGenerator json) throws IOException;
}
