package io.whence.cli.options;

import io.whence.cli.output.Format;
import io.whence.cli.output.OutputOptions;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Options that apply only in combination with certain other arguments. One that had no effect gets
 * a warning and not an error, because a script may pass it for input that varies.
 */
public interface ConditionalOptions {
  /** Returns "OPTION has no effect ..." for each such option. Called after the command has run. */
  Stream<String> ineffective(Format format);

  /** Prints the warnings of a command and its mixins. */
  static void warn(CommandSpec command) {
    Format format =
        parts(command)
            .filter(OutputOptions.class::isInstance)
            .map(output -> ((OutputOptions) output).format())
            .findFirst()
            .orElse(Format.table);
    parts(command)
        .filter(ConditionalOptions.class::isInstance)
        .flatMap(options -> ((ConditionalOptions) options).ineffective(format))
        .forEach(OutputOptions.defaults(command)::warn);
  }

  /** Returns the warning if the condition holds. */
  static Stream<String> when(boolean condition, String warning) {
    return condition ? Stream.of(warning) : Stream.empty();
  }

  private static Stream<Object> parts(CommandSpec command) {
    return Stream.concat(
        Stream.ofNullable(command.userObject()),
        command.mixins().values().stream().flatMap(ConditionalOptions::parts));
  }
}
