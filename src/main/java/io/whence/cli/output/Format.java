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

  /** Returns whether the format prints times as text, which {@code --zone} applies to. */
  public boolean showsTimes() {
    return this == table || this == csv;
  }
}
