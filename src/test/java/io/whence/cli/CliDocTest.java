package io.whence.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.cli.output.ExitCode;
import io.whence.testkit.GeneratedTable;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Checks that the tables of docs/cli.md match {@code whence --help}. */
class CliDocTest {
  private static final Path DOCUMENT = Path.of("docs/cli.md");

  private final CommandSpec root = new CommandLine(new Whence()).getCommandSpec();
  private final Map<String, String> exitCodes = root.usageMessage().exitCodeList();

  @Test
  void documentedCommands_matchTheHelp() throws IOException {
    GeneratedTable table = new GeneratedTable(List.of("Command", "Purpose"));
    for (CommandLine command : new TreeMap<>(root.subcommands()).values()) {
      UsageMessageSpec usage = command.getCommandSpec().usageMessage();
      if (!usage.hidden()) {
        table.add(List.of("`" + command.getCommandName() + "`", usage.description()[0]));
      }
    }
    table.verify(DOCUMENT, "commands");
  }

  @Test
  void documentedExitCodes_matchTheHelp() throws IOException {
    GeneratedTable table = new GeneratedTable(List.of("Code", "Meaning"));
    exitCodes.forEach((code, meaning) -> table.add(List.of(code, meaning)));
    table.verify(DOCUMENT, "exit-codes");
  }

  @Test
  void everyExitCode_isInTheHelp() throws IllegalAccessException {
    for (Field constant : ExitCode.class.getFields()) {
      assertThat(exitCodes).containsKey(String.valueOf(constant.getInt(null)));
    }
  }
}
