package io.whence.cli.serverless;

import io.whence.source.kafka.BrokerUse;
import java.util.Set;
import picocli.CommandLine.Model.CommandSpec;

/** Predicts which broker connections a command needs. Any others are opened on first use. */
final class BrokerUses {
  private BrokerUses() {}

  static Set<BrokerUse> of(CommandSpec command) {
    boolean applies = command.commandLine().getParseResult().hasMatchedOption("--apply");
    return switch (command.name()) {
      case "resolve", "window", "histogram", "describe", "lag" -> Set.of(BrokerUse.LOOKUPS);
      case "read", "export" -> Set.of(BrokerUse.LOOKUPS, BrokerUse.READS);
      case "replay" ->
          applies
              ? Set.of(BrokerUse.LOOKUPS, BrokerUse.READS, BrokerUse.APPENDS)
              : Set.of(BrokerUse.LOOKUPS, BrokerUse.READS);
      case "reset" ->
          applies ? Set.of(BrokerUse.LOOKUPS, BrokerUse.COMMITS) : Set.of(BrokerUse.LOOKUPS);
      default -> Set.of();
    };
  }
}
