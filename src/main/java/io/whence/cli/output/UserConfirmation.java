package io.whence.cli.output;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Set;
import picocli.CommandLine.Option;

/**
 * Obtains the user's confirmation for a destructive command, either from {@code --yes} or from a
 * prompt. Not thread-safe.
 */
public final class UserConfirmation {
  private static final Set<String> YES = Set.of("y", "yes");

  @Option(
      names = {"-y", "--yes"},
      description = "Delete without a confirmation prompt. Required without a terminal.")
  private boolean confirmedByOption;

  /**
   * Prompts unless {@code --yes} was given. The prompt goes to standard error, which keeps JSON
   * output valid.
   *
   * @param effect a description of what the command deletes, such as "This deletes ..."
   * @throws BadInputException if the user does not confirm
   */
  public void requireConfirmation(String effect, OutputOptions output) {
    if (confirmedByOption) {
      return;
    }
    String printable = DisplayText.printable(effect);
    if (!canPrompt()) {
      throw new BadInputException(
          "--yes",
          printable
              + ". Nothing was changed because there is no terminal for a prompt; add --yes"
              + " to confirm");
    }
    if (!promptForConfirmation(effect + ". Continue?", output)) {
      throw new BadInputException("--yes", "cancelled; nothing was changed");
    }
  }

  /** Returns whether standard input is a terminal, as detected by the launcher script. */
  public static boolean canPrompt() {
    return Boolean.getBoolean("whence.asks");
  }

  /** Prompts on standard error and returns whether the user confirmed. */
  public static boolean promptForConfirmation(String prompt, OutputOptions output) {
    output.err().print(DisplayText.printable(prompt) + " [y/N] ");
    output.err().flush();
    return YES.contains(readReply());
  }

  /** Reads one line without buffering, so that later input remains available to the next prompt. */
  private static String readReply() {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    try {
      for (int b = System.in.read(); b >= 0 && b != '\n'; b = System.in.read()) {
        line.write(b);
      }
      return line.toString(StandardCharsets.UTF_8).strip().toLowerCase(Locale.ROOT);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
