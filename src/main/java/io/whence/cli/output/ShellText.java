package io.whence.cli.output;

/** Formats text for commands that the user pastes into a shell. */
public final class ShellText {
  private ShellText() {}

  /** Returns the text as one shell word, quoted if necessary. */
  public static String quote(String text) {
    return text.matches("[\\w.:@%+=/][\\w.:@%+=/-]*")
        ? text
        : "'" + text.replace("'", "'\\''") + "'";
  }
}
