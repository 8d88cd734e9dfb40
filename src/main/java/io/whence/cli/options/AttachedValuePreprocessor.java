package io.whence.cli.options;

import java.util.Map;
import java.util.Stack;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * A picocli preprocessor for an option whose value is optional. The value must be joined to the
 * option name, as in {@code --watch=5s}. In {@code --watch 5s}, the option gets its fallback value
 * and {@code 5s} is parsed as a positional argument.
 */
public final class AttachedValuePreprocessor implements IParameterPreprocessor {
  @Override
  @SuppressWarnings("JdkObsolete") // The picocli interface requires Stack.
  public boolean preprocess(
      Stack<String> args, CommandSpec command, ArgSpec argument, Map<String, Object> info) {
    boolean attached = !" ".equals(info.get("separator"));
    if (!attached && argument instanceof OptionSpec option) {
      args.push(option.fallbackValue());
    }
    return false;
  }
}
