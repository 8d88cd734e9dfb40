package io.whence.cli.options;

import io.whence.cli.output.Format;
import io.whence.cli.output.OutputOptions;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Options that apply only in combination with certain other arguments. An option that has no effect
 * causes a warning instead of an error, because a script may pass the same option on every run,
 * regardless of the other arguments.
 */
public interface ConditionalOptions {
  /** Returns a warning for each option that had no effect. Called after the command has run. */
  Stream<String> unusedOptionWarnings(Format format);

  /** Prints the unused-option warnings of a command and of its picocli mixins. */
  static void warn(CommandSpec command) {
    Format format =
        commandAndMixins(command)
            .filter(OutputOptions.class::isInstance)
            .map(output -> ((OutputOptions) output).format())
            .findFirst()
            .orElse(Format.table);
    commandAndMixins(command)
        .filter(ConditionalOptions.class::isInstance)
        .flatMap(options -> ((ConditionalOptions) options).unusedOptionWarnings(format))
        .forEach(OutputOptions.defaults(command)::warn);
  }

  /** Returns the warning if the condition is true, and otherwise an empty stream. */
  static Stream<String> when(boolean condition, String warning) {
    return condition ? Stream.of(warning) : Stream.empty();
  }

  private static Stream<Object> commandAndMixins(CommandSpec command) {
    return Stream.concat(
        Stream.ofNullable(command.userObject()),
        command.mixins().values().stream().flatMap(ConditionalOptions::commandAndMixins));
  }
}
