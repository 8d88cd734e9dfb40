package io.whence.cli.export;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.whence.cli.Whence;
import io.whence.cli.output.FailureHandler;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import picocli.CommandLine;

/** The result of a command that ran in this process. */
public record CliRun(int exitCode, String out, String err) {
  public static CliRun of(String line) {
    return of(line, new ByteArrayOutputStream());
  }

  public static CliRun of(String line, OutputStream out) {
    StringWriter err = new StringWriter();
    CommandLine command =
        line.startsWith("export ")
            ? new CommandLine(new ExportCommand(out))
            : line.startsWith("read ")
                ? new CommandLine(new ReadCommand(out))
                : new CommandLine(new Whence());
    int exitCode =
        command
            .setOut(new PrintWriter(out, true, UTF_8))
            .setErr(new PrintWriter(err))
            .setExecutionExceptionHandler(new FailureHandler(failure -> failure))
            .execute(line.replaceFirst("^(export|read) ", "").split(" +", -1));
    command.getOut().flush();
    return new CliRun(
        exitCode,
        out instanceof ByteArrayOutputStream bytes ? bytes.toString(UTF_8) : "",
        err.toString());
  }

  public List<String> lines() {
    assertThat(exitCode).as("%s", this).isEqualTo(out.isEmpty() ? 4 : 0);
    return out.lines().toList();
  }

  List<Long> offsets() {
    return offsets(false);
  }

  List<Long> offsets(boolean heldBack) {
    if (heldBack) {
      assertFailed(1, "an open transaction holds back records");
    }
    return (heldBack ? out.lines() : lines().stream())
        .map(line -> JsonParser.parseString(line).getAsJsonObject().get("offset").getAsLong())
        .toList();
  }

  public void assertFailed(int code, String... messages) {
    assertThat(err).contains(messages);
    assertThat(exitCode).as(err).isEqualTo(code);
  }
}
