package io.whence.cli.output;

/** Formats counted nouns. */
public final class Plurals {
  private Plurals() {}

  /** Formats a count followed by a singular or plural noun, such as "1 record" or "3 records". */
  public static String count(long count, String noun) {
    return count + " " + noun + (count == 1 ? "" : "s");
  }
}
