package io.whence.cli.options;

import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.ShellText;
import io.whence.time.DurationParser;
import io.whence.v1.TimePoint;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Selects a time window by its ends, or by one end and a length. Filled once by the parser. */
public final class WindowOptions {
  private static final Pattern CLOCK_RELATIVE =
      Pattern.compile("(?i)now|today|yesterday|tomorrow|^\\W*(\\+|in )");

  @Option(
      names = "--from",
      paramLabel = "TIME",
      description = "Start of the window, inclusive: a TIME, or earliest (default).")
  private @Nullable String from;

  @Option(
      names = "--to",
      paramLabel = "TIME",
      description =
          "End of the window, exclusive: a TIME, or latest (default, but now for a histogram).")
  private @Nullable String to;

  @Option(
      names = "--for",
      paramLabel = "DURATION",
      description = "Length of the window, such as 90m. Use with either --from or --to.")
  private @Nullable String length;

  /** Returns whether any of the options was given. */
  public boolean isGiven() {
    return from != null || to != null || length != null;
  }

  /** Returns the window. An omitted start is earliest, and an omitted end is latest. */
  public Window parse(TimeOptions times) {
    return parse(times, "latest");
  }

  /** Returns the window, with another default for {@code --to}. */
  public Window parse(TimeOptions times, String defaultTo) {
    if (length != null) {
      return withLength(length, times);
    }
    End start = End.parse("--from", from == null ? "earliest" : from, "earliest", times);
    End end = End.parse("--to", to == null ? defaultTo : to, "latest", times);
    // An open end needs allow_unusual_time, which turns off the server's check of the other end.
    boolean open = start.open() || end.open();
    List<String> notes = new ArrayList<>();
    for (End side : List.of(start, end)) {
      if (open && !side.open() && side.point().hasEpochMs()) {
        side.requireUsual(times);
      }
      notes.addAll(side.notes());
    }
    if (from != null && !start.relative() && to != null && to.strip().startsWith("+")) {
      String span = ShellText.quote(to.strip().substring(1).strip());
      notes.add("--to " + to.strip() + " counts from now; to count from --from, use --for " + span);
    }
    return new Window(
        start.point(),
        end.point(),
        open || times.allowUnusualTime(),
        notes,
        start.relative() || end.relative());
  }

  private Window withLength(String text, TimeOptions times) {
    End anchor = anchor(times);
    Duration span =
        TimeText.checked("--for", text, DurationParser::parse)
            .filter(duration -> !duration.isZero())
            .orElseThrow(() -> invalidLength(text, "expected a positive duration, such as 90m"));
    Duration shift = from != null ? span : span.negated();
    TimePoint fixed = anchor.point();
    TimePoint other;
    try {
      Duration ago = Duration.ofSeconds(fixed.getAgo().getSeconds(), fixed.getAgo().getNanos());
      if (fixed.hasAgo() && !ago.minus(shift).isNegative()) {
        other = TimeText.ago(ago.minus(shift));
      } else {
        // Both ends use one clock, so that the length is exact.
        Instant instant = ClientTime.instant(anchor.option(), fixed, times, Instant.now());
        fixed = timestamp(instant);
        other = timestamp(instant.plus(shift));
      }
    } catch (DateTimeException | ArithmeticException | IllegalArgumentException e) {
      throw invalidLength(text, "the window would extend outside the years 1 to 9999");
    }
    return from != null
        ? new Window(fixed, other, times.allowUnusualTime(), anchor.notes(), true)
        : new Window(other, fixed, times.allowUnusualTime(), anchor.notes(), true);
  }

  private End anchor(TimeOptions times) {
    if (from != null && to != null) {
      throw new BadInputException("--for", "--from, --to and --for are all given; remove one");
    }
    End anchor =
        from != null
            ? End.parse("--from", from, "earliest", times)
            : End.parse("--to", to == null ? "latest" : to, "latest", times);
    if (anchor.open()) {
      throw new BadInputException(
          "--for", "--for needs a time to count from, such as --from '2h ago' or --to now");
    }
    return anchor;
  }

  private static TimePoint timestamp(Instant instant) {
    Timestamp.Builder value =
        Timestamp.newBuilder().setSeconds(instant.getEpochSecond()).setNanos(instant.getNano());
    return TimePoint.newBuilder().setTimestamp(Timestamps.checkValid(value)).build();
  }

  private static BadInputException invalidLength(String text, String problem) {
    return new BadInputException("--for", "--for '" + text + "': " + problem);
  }

  /** One end of a window. It is open if it was given as earliest or latest. */
  private record End(
      String option, TimePoint point, List<String> notes, boolean open, boolean relative) {
    static End parse(String option, String text, String openWord, TimeOptions times) {
      String word = text.strip().toLowerCase(Locale.ROOT);
      if (word.equals(openWord)) {
        TimePoint point = word.equals("earliest") ? Window.EARLIEST : Window.LATEST;
        return new End(option, point, List.of(), true, false);
      }
      if (word.equals("earliest") || word.equals("latest")) {
        throw new BadInputException(
            option,
            option + " " + word + " selects no records; use a time or " + option + " " + openWord);
      }
      TimeText time = TimeText.parse(option, text, times);
      return new End(
          option,
          time.point(),
          time.note().isEmpty() ? List.of() : List.of(time.note()),
          false,
          time.point().hasAgo() || CLOCK_RELATIVE.matcher(text).find());
    }

    void requireUsual(TimeOptions times) {
      if (point.getEpochMs() == 0 && option.equals("--from") && !times.allowUnusualTime()) {
        throw new BadInputException(
            option,
            "--from 0 is the start of 1970; to start at the log start, use --from earliest");
      }
      ClientTime.requireUsual(option, point.getEpochMs(), times);
    }
  }
}
