package io.whence.cli.group;

import io.whence.cli.options.Client;
import io.whence.cli.output.CallFailedException;
import io.whence.cli.output.Format;
import io.whence.cli.output.OutputOptions;
import io.whence.v1.ListTopicsRequest;
import io.whence.v1.SourceKind;

/** Warns about options that were given but have no effect. */
record UnusedOptions(OutputOptions output) {
  /**
   * If {@code unused} is true, prints a warning for each of the options that appears on the command
   * line. {@code context} ends the warning, for example "with --format csv".
   */
  void warnIf(boolean unused, String context, String... options) {
    for (String option : options) {
      if (unused && isGiven(option)) {
        output.warn("warning: " + option + " has no effect " + context);
      }
    }
  }

  boolean isGiven(String option) {
    return output.commandSpec().commandLine().getParseResult().hasMatchedOption(option);
  }

  /**
   * Warns about --zone with CSV, because the CSV output of group commands has no formatted times.
   * ZoneOption prints the warning for the other formats that have no formatted times.
   */
  void checkZone() {
    warnIf(output.format() == Format.csv, "with --format csv", "--zone");
  }

  /**
   * Warns if --writer was given for a Kafka source. The option names the author of an offset
   * commit, which Kafka does not store. Call this method after the commit or reset, so that a
   * failure of the ListTopics request that it sends cannot prevent the offset change.
   */
  void checkWriter(Client client, String source) {
    if (!isGiven("--writer")) {
      return;
    }
    ListTopicsRequest request = ListTopicsRequest.newBuilder().setSource(source).build();
    try {
      warnIf(
          client.log(log -> log.listTopics(request)).getSourcesList().stream()
              .anyMatch(info -> info.getKind() == SourceKind.SOURCE_KIND_KAFKA),
          "on a Kafka source, which stores no writer",
          "--writer");
    } catch (CallFailedException e) {
      output.warn("warning: --writer is stored only if the source is embedded");
    }
  }
}
