package io.whence.cli.output;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Handles the exceptions of CLI commands. A failure is normally printed as text on standard error.
 * With {@code --format json}, it is printed as a single JSON document on standard output.
 * Immutable.
 */
public final class FailureHandler
    implements IExecutionExceptionHandler, IParameterExceptionHandler {
  private final UnaryOperator<Failure> explanation;

  /** Creates a handler that passes each failure through {@code explanation} before printing it. */
  public FailureHandler(UnaryOperator<Failure> explanation) {
    this.explanation = explanation;
  }

  @Override
  public int handleParseException(ParameterException e, String[] args) {
    CommandLine command = e.getCommandLine();
    Failure failure =
        e.getCause() instanceof BadInputException badInput
            ? Failure.of(badInput)
            : Failure.ofUsage(messageOf(e), command.getCommandSpec().qualifiedName());
    boolean json = Arrays.toString(args).matches("(?s).*--format(=|, )json\\b.*");
    return print(failure, command, json);
  }

  private static String messageOf(ParameterException e) {
    String message = String.valueOf(e.getMessage()).replaceFirst("^Error: ", "");
    CommandLine command = e.getCommandLine();
    if (command.getParent() != null && !command.getSubcommands().isEmpty()) {
      return "'%s' must be followed by a subcommand: %s; put options after it"
          .formatted(
              command.getCommandName(), String.join(" or ", command.getSubcommands().keySet()));
    }
    if (e instanceof UnmatchedArgumentException unmatched) {
      String firstUnmatched = unmatched.getUnmatched().get(0);
      if (firstUnmatched.matches("--profile(=.*)?") && !command.getSubcommands().isEmpty()) {
        return "--profile goes after the command, as in 'whence topics --profile NAME'";
      }
      String problem =
          unmatched.isUnknownOption() ? "unknown option" : "unknown command or argument";
      List<String> suggestions = unmatched.getSuggestions();
      return problem
          + " '"
          + firstUnmatched
          + "'"
          + (suggestions.isEmpty() ? "" : "; did you mean " + suggestions.get(0) + "?");
    }
    return message;
  }

  @Override
  public int handleExecutionException(Exception e, CommandLine command, ParseResult result) {
    if (e instanceof CallFailedException callFailure) {
      return print(Failure.of(callFailure), command, wantsJson(command));
    }
    if (e instanceof BrokerUnreachableException unreachable) {
      return print(unreachable.failure(), command, wantsJson(command));
    }
    if (e instanceof OutcomeUnknownException unknownOutcome) {
      return print(Failure.of(unknownOutcome), command, wantsJson(command));
    }
    if (e instanceof BadInputException badInput) {
      return print(Failure.of(badInput), command, wantsJson(command));
    }
    command.getErr().println("whence: internal CLI error; please report it with this stack trace");
    e.printStackTrace(command.getErr());
    return ExitCode.SERVER_FAILED;
  }

  private static boolean wantsJson(CommandLine command) {
    return Optional.ofNullable(command.getCommandSpec().mixins().get("output"))
        .map(CommandSpec::userObject)
        .filter(OutputOptions.class::isInstance)
        .map(OutputOptions.class::cast)
        .filter(OutputOptions::json)
        .isPresent();
  }

  private int print(Failure original, CommandLine command, boolean json) {
    Failure failure = explanation.apply(original);
    if (json) {
      command.getOut().println(OutputOptions.json(failure.toJsonDocument()));
    } else {
      failure.print(command.getCommandSpec());
    }
    return failure.exitCode();
  }
}
