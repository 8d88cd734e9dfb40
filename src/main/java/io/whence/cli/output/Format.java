package io.whence.cli.output;

/** The values of {@code --format}. */
public enum Format {
  table,
  json,
  csv,
  kafka,
  spark,
  jsonl,
  raw;

  /**
   * Returns whether the format prints formatted dates and times. The {@code --zone} option affects
   * the output of these formats only.
   */
  public boolean showsTimes() {
    return this == table || this == csv;
  }
}
