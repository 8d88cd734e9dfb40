package io.whence.cli.output;

/** The values of {@code --format}. */
public enum Format {
  table,
  json,
  csv,
  kafka,
  spark
}
