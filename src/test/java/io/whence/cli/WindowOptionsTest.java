package io.whence.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.JsonFormat;
import io.whence.resolve.WrittenLog;
import io.whence.v1.ResolveWindowResponse;
import io.whence.v1.WindowAnswer;
import io.whence.v1.WindowQueryResult;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code window} through the service layer against a log directory. */
class WindowOptionsTest {
  @TempDir private Path directory;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  /**
   * Writes five records: one at the epoch, three at 02:00, 02:30 and 03:00 UTC on 9 March 2024, and
   * one whose timestamp is mistakenly in microseconds.
   */
  @BeforeEach
  void writeLog() throws IOException {
    new WrittenLog(Files.createDirectories(directory.resolve("t-0")))
        .write("0:0 1:1709949600000 2:1709951400000 3:1709953200000 4:1709953200000000");
  }

  @ParameterizedTest
  @CsvSource({
    "'', 0, 5",
    "--from earliest --to LATEST, 0, 5",
    "--from 1709951400000, 2, 5",
    "--to 2024-03-09T02:30Z, 0, 2",
    "--from earliest --to now, 0, 4",
    "--from 2024-03-09T02:00Z --for 1h, 1, 3",
    "--from 1709949600 --unit s --for 30m, 1, 2",
    "--from 2024-03-09T10:30 --zone Asia/Shanghai --for PT1H, 2, 4",
    "--to 2024-03-09T03:00Z --for 30m, 2, 3"
  })
  void windowGivenByStartEndOrDuration_resolvesToTheMatchingOffsetRange(
      String options, long start, long end) throws IOException {
    WindowAnswer answer = resolve(options).getAnswers(0);

    assertThat(answer.getRange().getStartOffset()).isEqualTo(start);
    assertThat(answer.getRange().getEndOffset()).isEqualTo(end);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--from -3h",
        "--from -1h",
        "--from -5m",
        "--from now+1h",
        "--to now",
        "--to -2d",
        "--from 2018-11-04 --zone America/Sao_Paulo",
        "--from 2024-10-27T02:30 --zone Europe/Berlin --on-clock-change earlier"
      })
  void oneHourDurationWithRelativeOrLocalTime_resolvesToWindowOfExactlyOneHour(String end)
      throws IOException {
    WindowQueryResult result = resolve(end + " --for 1h");

    assertThat(result.getToMs() - result.getFromMs()).isEqualTo(3_600_000);
  }

  @ParameterizedTest
  @CsvSource({
    "--from 0, use --from earliest",
    "--from 0 --to now, use --from earliest",
    "--from 1709949600, --unit",
    "--to 1709949600, --unit",
    "--from 1709949600 --for 1h, --unit",
    "--from latest, --from earliest",
    "--to earliest, --to latest",
    "--for 1h, needs a time",
    "--from earliest --for 1h, needs a time",
    "--from -2h --to now --for 1h, remove one",
    "--from now --for 0s, positive duration",
    "--from now --for 1M, minutes or months",
    "--from now --for 9999999d, 9999"
  })
  void invalidWindowOptions_exit2WithASuggestedFix(String options, String advice) {
    assertThat(run(options)).isEqualTo(2);
    assertThat(err.toString()).contains(advice);
  }

  @Test
  void endTimeGivenAsPlusOneHour_isRelativeToNowAndPrintsAHint() {
    assertThat(run("--from 2024-03-09T02:00Z --to +1h --format csv")).isZero();

    assertThat(out.toString()).contains("t,0,1,4,");
    assertThat(err.toString()).contains("counts from now", "--for 1h");
  }

  @Test
  void windowWithoutBounds_isShownAsEarliestToLatest() {
    assertThat(run("")).isZero();

    assertThat(out.toString()).startsWith("t: earliest to latest\n  source");
  }

  private WindowQueryResult resolve(String options) throws IOException {
    assertThat(run(options + " --format json")).as("%s", out).isIn(0, 4);
    ResolveWindowResponse.Builder response = ResolveWindowResponse.newBuilder();
    JsonFormat.parser().merge(out.toString(), response);
    return response.getResults(0);
  }

  private int run(String options) {
    String line = "window t --dir " + directory + " " + options;
    return Whence.run(line.strip().split(" +", -1), new PrintWriter(out), new PrintWriter(err));
  }
}
