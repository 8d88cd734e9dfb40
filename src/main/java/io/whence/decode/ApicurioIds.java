package io.whence.decode;

/**
 * What the schema ID in a prefix means. Apicurio Registry gives a schema both a global ID and a
 * content ID, and a prefix does not indicate which one it holds.
 */
enum ApicurioIds {
  /** The registry is not Apicurio, and prefixes have four-byte IDs. */
  NONE,
  /** Eight-byte IDs are global, or either kind in Apicurio 3. Four-byte IDs are Confluent's. */
  DEFAULT,
  GLOBAL,
  CONTENT
}
