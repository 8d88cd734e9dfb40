package io.whence.cli.options;

import io.whence.cli.output.BadInputException;
import io.whence.v1.PartitionError;
import io.whence.v1.ScanOptions;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Sets the scan budget: the number of bytes that a request may fetch from Kafka for offsets that
 * are not indexed. Populated by picocli.
 */
public final class ScanBudgetOption {
  /** The footnote for a table in which some record counts are shown as "unknown". */
  public static final String UNKNOWN_NOTE =
      "unknown: not counted within the scan budget; raise --scan-budget (up to 1G)";

  /** The default scan budget, for sources that do not configure their own. */
  public static final long DEFAULT_BYTES = 64L << 20;

  public static final long MAX_BYTES = 1L << 30;

  private static final Pattern SIZE =
      Pattern.compile("(\\d{1,12}(?:\\.\\d{1,2})?) ?(?:([KMG])I?)?B?");

  @Option(
      names = "--scan-budget",
      paramLabel = "SIZE",
      description =
          "Bytes that a request may download from Kafka outside the indexed range, such as"
              + " 256M (at most 1G). Default: the source's setting.")
  private @Nullable String size;

  public ScanOptions options(boolean allowBounded) {
    ScanOptions.Builder options = ScanOptions.newBuilder().setAllowBounded(allowBounded);
    if (size != null) {
      options.setMaxBytes(bytes(size));
    }
    return options.build();
  }

  private static long bytes(String text) {
    Matcher matcher = SIZE.matcher(text.strip().toUpperCase(Locale.ROOT));
    if (matcher.matches()) {
      int exponent = matcher.group(2) == null ? 0 : 10 * ("KMG".indexOf(matcher.group(2)) + 1);
      double bytes = Math.scalb(Double.parseDouble(matcher.group(1)), exponent);
      if (bytes <= MAX_BYTES) {
        return (long) bytes;
      }
    }
    throw new BadInputException(
        "--scan-budget",
        "--scan-budget '" + text + "': expected a size of at most 1G, such as 256M");
  }

  /**
   * Returns whether a lookup failed because its scan of Kafka stopped early, leaving some offsets
   * unscanned.
   */
  public static boolean wasExceeded(PartitionError error) {
    return error.containsMetadata("unscanned_offsets");
  }
}
