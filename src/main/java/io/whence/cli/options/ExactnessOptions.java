package io.whence.cli.options;

import io.whence.cli.output.BadInputException;
import io.whence.cli.output.OutputOptions;
import io.whence.v1.ScanOptions;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Selects what a lookup does when it exhausts its scan budget, the number of bytes that it may
 * fetch from Kafka. The lookup can fail, keep scanning, or return a bounded result. A bounded
 * result covers only the scanned offsets, so it may miss late (out-of-order) records. Populated by
 * picocli.
 */
public final class ExactnessOptions {
  @Mixin private ScanBudgetOption budget = new ScanBudgetOption();

  @Option(
      names = "--exact",
      description = "Keep scanning beyond --scan-budget until the result is exact.")
  private boolean exact;

  @Option(
      names = "--allow-bounded",
      description =
          "Beyond the budget, accept a result that may miss late records. Default for tables.")
  private boolean allowBounded;

  public boolean exact() {
    return exact;
  }

  /**
   * Returns the scan options. {@code --exact} also allows bounded results, because a bounded result
   * contains the resume token that the CLI needs to continue the scan.
   */
  public ScanOptions options(OutputOptions output) {
    if (exact && allowBounded) {
      throw new BadInputException("--exact", "--exact and --allow-bounded are mutually exclusive");
    }
    return budget.options(exact || allowBounded || output.isTable());
  }
}
