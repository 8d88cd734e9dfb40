package io.whence.cli.output;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Selects the output format, and prints a command's output. With JSON, standard output contains
 * exactly one document, even after a failure. Not thread-safe.
 */
public final class OutputOptions {
  /**
   * The text of the progress line, which all instances share. Its monitor guards standard error.
   */
  private static final StringBuilder PROGRESS = new StringBuilder();

  private Format format = Format.table;
  private volatile boolean usesEventTime;

  @Option(
      names = "--no-color",
      description = "Disable colored output. Setting NO_COLOR has the same effect.")
  private boolean noColor;

  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec command;

  /**
   * Returns an instance with default settings, for a command that defines its own {@code --format}
   * option instead of using this mixin.
   */
  public static OutputOptions defaults(CommandSpec command) {
    OutputOptions options = new OutputOptions();
    options.command = command;
    return options;
  }

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      defaultValue = "table",
      description = "Output format.")
  void selectFormat(Format selected) {
    if (selected != Format.table && !supportedFormats(commandSpec()).contains(selected)) {
      throw new ParameterException(
          commandSpec().commandLine(),
          commandSpec().name()
              + " does not support --format "
              + selected
              + "; use one of "
              + supportedFormats(commandSpec()));
    }
    format = selected;
  }

  /** Returns the formats of a command that uses this mixin, the default first. */
  static List<Format> supportedFormats(CommandSpec command) {
    List<Format> supported = new ArrayList<>(List.of(Format.table, Format.json));
    Optional.ofNullable(command.userObject().getClass().getAnnotation(Formats.class))
        .ifPresent(annotation -> supported.addAll(List.of(annotation.value())));
    return supported;
  }

  public Format format() {
    return format;
  }

  /**
   * Returns whether the output is a table. Only table output may mix notes and errors into standard
   * output.
   */
  public boolean isTable() {
    return format == Format.table;
  }

  /**
   * Returns the terminal's width. For output to a pipe or file, the width is unlimited unless the
   * COLUMNS environment variable is set.
   */
  public int columns() {
    String columns = System.getProperty("whence.columns", "");
    return columns.matches("[1-9]\\d{0,4}")
        ? Math.max(40, Integer.parseInt(columns))
        : Integer.MAX_VALUE;
  }

  void useEventTime() {
    usesEventTime = true;
  }

  /**
   * Returns the column heading for times: "event time" if any response contained times read from
   * the record's key, value or a header, and otherwise "record time".
   */
  public String timeColumnHeading() {
    return usesEventTime ? "event time" : "record time";
  }

  /** Returns whether to print one JSON document. */
  public boolean json() {
    return format == Format.json;
  }

  /** Returns standard output. */
  public PrintWriter out() {
    return commandSpec().commandLine().getOut();
  }

  /** Returns standard error. */
  public PrintWriter err() {
    return commandSpec().commandLine().getErr();
  }

  /** Returns whether standard output is a terminal. */
  public boolean isTerminal() {
    return Boolean.getBoolean("whence.terminal");
  }

  /** Returns whether the output is a terminal and neither --no-color nor NO_COLOR is set. */
  public boolean useColor() {
    return !noColor && isTerminal() && System.getenv("NO_COLOR") == null;
  }

  /** Prints styled text, wrapped to the terminal's width. */
  public void line(String text, TextStyle style) {
    DisplayText.wrap(text, columns()).forEach(line -> out().println(style.paint(line, useColor())));
  }

  /** Prints a line without wrapping it. */
  public void line(String text) {
    out().println(text);
  }

  /** Prints a warning to standard error, after any pending output. */
  public void warn(String message) {
    synchronized (PROGRESS) {
      replaceProgress(PROGRESS.toString(), "");
      out().flush();
      DisplayText.wrap("whence: " + DisplayText.printable(message), columns())
          .forEach(err()::println);
      err().flush();
    }
  }

  /**
   * Prints an informational line: to standard output for a table, and to standard error for other
   * formats.
   */
  public void info(String text) {
    if (isTable()) {
      line(DisplayText.printable(text));
    } else {
      warn(text);
    }
  }

  /** Prints a caveat below a table, or to standard error for other formats. */
  public void note(String message) {
    if (isTable()) {
      line("  " + DisplayText.printable(message), TextStyle.YELLOW);
    } else {
      warn(message);
    }
  }

  /**
   * Warns that retention may have deleted matching records. The warning is omitted for table and
   * JSON output, which include this information in each result.
   */
  public void warnAboutDeletedRecords(PartitionSet affectedPartitions) {
    if (!isTable() && !json() && !affectedPartitions.isEmpty()) {
      warn("retention or DeleteRecords may have deleted matching records in " + affectedPartitions);
    }
  }

  /** Replaces the progress line if standard error is a terminal. Empty text clears it. */
  public void progress(String text) {
    if (showsProgress()) {
      synchronized (PROGRESS) {
        PROGRESS.replace(0, PROGRESS.length(), text);
        err()
            .print(
                "\r\u001b[K"
                    + DisplayText.truncate(
                        DisplayText.printable(text), Math.min(80, columns()) - 1));
        err().flush();
      }
    }
  }

  /** Like {@link #progress}, but only if the line is empty or still has the caller's last text. */
  public void replaceProgress(String previous, String text) {
    synchronized (PROGRESS) {
      if ((PROGRESS.isEmpty() || previous.contentEquals(PROGRESS))
          && !text.contentEquals(PROGRESS)) {
        progress(text);
      }
    }
  }

  /** Returns whether standard error is a terminal. */
  public static boolean showsProgress() {
    return Boolean.getBoolean("whence.progress");
  }

  public void table(TextTable table) {
    table.lines(useColor(), columns()).forEach(out()::println);
  }

  /** Prints a JSON document that includes default values and omits unset optional fields. */
  public void printJson(MessageOrBuilder message) {
    out().println(json(message));
  }

  /** Prints one event of a stream as a line of JSON. */
  public void printJsonLine(MessageOrBuilder message) {
    try {
      out()
          .println(
              JsonFormat.printer()
                  .alwaysPrintFieldsWithNoPresence()
                  .omittingInsignificantWhitespace()
                  .print(message));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("cannot serialize the event as JSON", e);
    }
  }

  /** Returns a message as one JSON document. */
  public static String json(MessageOrBuilder message) {
    try {
      return JsonFormat.printer().alwaysPrintFieldsWithNoPresence().print(message);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("cannot serialize the response as JSON", e);
    }
  }

  boolean supportsJson() {
    OptionSpec option = commandSpec().findOption("--format");
    return option != null && option.type() == Format.class;
  }

  /** Returns whether the option was given on the command line. */
  public boolean wasGiven(String option) {
    return commandSpec().commandLine().getParseResult().hasMatchedOption(option);
  }

  /** Returns the running command. */
  public CommandSpec commandSpec() {
    if (command == null) {
      throw new IllegalStateException("used outside a command");
    }
    return command;
  }
}
