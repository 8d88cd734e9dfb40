package io.whence.cli.policy;

import io.whence.auth.InvalidPolicyException;
import io.whence.auth.PolicyParser;
import io.whence.cli.output.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Reports whether a server would load each policy file, and the warnings that it would log. */
@Command(
    name = "check",
    description = {
      "Validate policy files as the server does, and warn about likely mistakes, such as a grant"
          + " for an undefined token. No issuer or server is contacted."
    },
    mixinStandardHelpOptions = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:Every file is valid",
      "1:With --strict, a file has warnings",
      "2:A file is invalid or unreadable"
    },
    footerHeading = "%nExample:%n",
    footer = "  whence policy check --strict policy.new && mv policy.new policy.yaml")
final class PolicyCheckCommand implements Callable<Integer> {
  @Spec private @Nullable CommandSpec spec;

  @Parameters(arity = "1..*", paramLabel = "FILE", description = "Policy file (YAML).")
  private List<Path> files = new ArrayList<>();

  @Option(names = "--strict", description = "Fail if there are warnings.")
  private boolean strict;

  @Override
  public Integer call() {
    int exitCode = ExitCode.SUCCESS;
    for (Path file : files) {
      exitCode = Math.max(exitCode, check(file, Objects.requireNonNull(spec).commandLine()));
    }
    return exitCode;
  }

  private int check(Path file, CommandLine commandLine) {
    List<String> warnings;
    try {
      warnings = PolicyParser.parse(PolicyParser.read(file), file).warnings();
    } catch (IOException | InvalidPolicyException e) {
      commandLine.getErr().println("error: " + file + ": " + e.getMessage());
      return ExitCode.REJECTED;
    }
    warnings.forEach(warning -> commandLine.getErr().println("warning: " + file + ": " + warning));
    commandLine.getErr().flush();
    String count = warnings.size() == 1 ? "1 warning" : warnings.size() + " warnings";
    commandLine.getOut().println(file + ": valid, " + count);
    commandLine.getOut().flush();
    return strict && !warnings.isEmpty() ? ExitCode.SOME_FAILED : ExitCode.SUCCESS;
  }
}
