package io.whence.cli.output;

import java.util.Locale;

/** Formats the size of the offset range that remains to be scanned, for display to the user. */
public final class ScanSize {
  private ScanSize() {}

  /** Returns text such as "1200 offsets (about 1.5 MB)". An estimate of 0 bytes is omitted. */
  public static String of(long offsets, double estimatedBytes) {
    String count = Plurals.count(offsets, "offset");
    if (estimatedBytes <= 0) {
      return count;
    }
    int scale = (int) Math.max(1, Math.min(4, Math.log10(estimatedBytes) / 3));
    double size = Math.max(0.1, estimatedBytes / Math.pow(1000, scale));
    return String.format(Locale.ROOT, "%s (about %.1f %cB)", count, size, "kMGT".charAt(scale - 1));
  }
}
