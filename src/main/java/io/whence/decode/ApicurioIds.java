package io.whence.decode;

/**
 * What the schema ID in a prefix means. Apicurio Registry gives a schema both a global ID and a
 * content ID, and a prefix does not indicate which one it holds.
 */
enum ApicurioIds {
  /** The registry is not Apicurio, and prefixes have four-byte IDs. */
  NONE,
  /**
   * Eight-byte IDs are global in Apicurio 2, and can be either kind later. Four-byte IDs are those
   * of its Confluent API.
   */
  DEFAULT,
  GLOBAL,
  CONTENT
}
