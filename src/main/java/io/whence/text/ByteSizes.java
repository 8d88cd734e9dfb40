package io.whence.text;

import java.util.Locale;

/**
 * Formats byte counts in decimal units (1 kB = 1000 B), which are the units in which network
 * traffic is billed. Stateless.
 */
public final class ByteSizes {
  private static final String[] UNITS = {"kB", "MB", "GB", "TB", "PB", "EB"};

  private ByteSizes() {}

  /** Returns a string such as "950 B" or "1.5 GB". */
  public static String format(long bytes) {
    if (bytes < 1000) {
      return bytes + " B";
    }
    int unit = 0;
    double value = bytes / 1000.0;
    for (; value >= 999.95; unit++) {
      value /= 1000;
    }
    return String.format(Locale.ROOT, "%.1f %s", value, UNITS[unit]);
  }
}
