package io.whence.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

class HelpTest {
  static Stream<String> commands() {
    return new CommandLine(new Whence()).getHelp().subcommands().keySet().stream();
  }

  @ParameterizedTest
  @MethodSource("commands")
  void commandHelp_listsEachOptionOnceAndHasAValidExample(String command) {
    CommandLine parser = new CommandLine(new Whence()).setCaseInsensitiveEnumValuesAllowed(true);
    String help = help(command, "--help");

    for (OptionSpec option : parser.getSubcommands().get(command).getCommandSpec().options()) {
      Pattern row = Pattern.compile("(?m)^ {2,6}(-\\S+, )*" + option.longestName() + "[ ,=\\[\\n]");
      assertThat(row.matcher(help).results())
          .as(option.longestName())
          .hasSize(option.hidden() ? 0 : 1);
    }
    Pattern.compile("Example:\n  whence ([^|<>\n]*)")
        .matcher(help)
        .results()
        .forEach(
            example -> assertThat(parser.parseArgs(words(example.group(1))).errors()).isEmpty());
    assertThat(help("--help")).contains("\n  " + command + " ");
  }

  @Test
  void resolveHelp_showsTheExampleFirstAndConnectionOptionsLast() {
    assertThat(help("resolve", "--help"))
        .containsSubsequence(
            "Example:",
            "Choose one:",
            "--at-or-before",
            "Topics and partitions:",
            "--all-topics",
            "Whence server:",
            "--tls-ca",
            "Without a server:",
            "TIME is");
  }

  private static String[] words(String line) {
    return Pattern.compile("'[^']*'|\\S+")
        .matcher(line)
        .results()
        .map(word -> word.group().replace("'", ""))
        .toArray(String[]::new);
  }

  private static String help(String... args) {
    StringWriter out = new StringWriter();
    assertThat(Whence.run(args, new PrintWriter(out), new PrintWriter(out))).isZero();
    return out.toString();
  }
}
