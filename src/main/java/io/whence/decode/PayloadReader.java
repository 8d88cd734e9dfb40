package io.whence.decode;

import java.io.IOException;

/** Converts the payloads of one schema to JSON. Thread-safe. */
interface PayloadReader {
  /**
   * Writes one document, or throws if the payload does not conform to the schema.
   *
   * @param tagUnions whether to name the branch of each Avro union that has several non-null ones
   */
  void read(FramedPayload frame, DocumentWriter json, boolean tagUnions) throws IOException;
}
