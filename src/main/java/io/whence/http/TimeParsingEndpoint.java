package io.whence.http;

import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.service.request.FieldPath;
import io.whence.service.request.Rounding;
import io.whence.service.request.TimePoints;
import io.whence.time.ParsedTime;
import io.whence.time.TimeFormatException;
import io.whence.time.TimeParser;
import io.whence.time.ZoneParser;
import io.whence.v1.TimePoint;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Function;

/**
 * Handles the HTTP endpoint that converts text to epoch milliseconds. The web console calls it when
 * a user types or pastes a time. It accepts the same time formats as the CLI. The endpoint reads no
 * topic data, so it requires no credentials. Immutable.
 */
record TimeParsingEndpoint(InstantSource clock) {
  private static final int MAX_LENGTH = 200;

  void handle(RoutingContext route) {
    HttpServerRequest request = route.request();
    try {
      long epochMs = epochMs(request.getParam("text", ""), request.getParam("zone", "UTC"));
      route.response().putHeader("Content-Type", "application/json").end(Long.toString(epochMs));
    } catch (WhenceException e) {
      ConnectErrors.send(route.response(), e);
    }
  }

  long epochMs(String text, String zone) {
    if (text.length() > MAX_LENGTH || zone.length() > MAX_LENGTH) {
      throw WhenceException.of(
          ErrorReason.INVALID_TIME, "a time may have at most " + MAX_LENGTH + " characters");
    }
    Instant now = Instant.ofEpochMilli(clock.millis());
    TimeParser parser =
        new TimeParser(Optional.of(parse(zone, ZoneParser::parse)), Optional.empty(), false, now);
    ParsedTime time = parse(text, parser::parse);
    try {
      return new TimePoints(now.toEpochMilli(), false)
          .epochMs(toTimePoint(time), Rounding.UP, FieldPath.of("time"));
    } catch (WhenceException e) {
      throw WhenceException.of(ErrorReason.INVALID_TIME, toConsoleErrorMessage(e, time));
    }
  }

  /**
   * Rewrites an API error for the console. The original message recommends request fields that a
   * console user cannot set.
   */
  private static String toConsoleErrorMessage(WhenceException error, ParsedTime time) {
    String message = String.valueOf(error.getMessage()).replaceFirst("^time[\\w.]*: ", "");
    if (time instanceof ParsedTime.EpochMillis millis) {
      return message
          .replaceFirst("; or set allow_unusual_time.*", "")
          .replace("multiply it by 1000", "for seconds, write @" + millis.value());
    }
    return message.replace("set choice", "paste one of these, with its UTC offset");
  }

  private static <T> T parse(String text, Function<String, T> parser) {
    try {
      return parser.apply(text);
    } catch (TimeFormatException e) {
      String hint =
          e.setting() == TimeFormatException.Setting.UNIT
              ? "; for epoch seconds, write @ before the number"
              : "";
      throw WhenceException.of(ErrorReason.INVALID_TIME, "'" + text + "' " + e.getMessage() + hint);
    }
  }

  private static TimePoint toTimePoint(ParsedTime time) {
    TimePoint.Builder point = TimePoint.newBuilder();
    if (time instanceof ParsedTime.EpochMillis millis) {
      point.setEpochMs(millis.value());
    } else if (time instanceof ParsedTime.Epoch epoch) {
      point.setRfc3339(epoch.instant().toString());
    } else if (time instanceof ParsedTime.Absolute absolute) {
      point.setRfc3339(absolute.dateTime().toInstant().toString());
    } else if (time instanceof ParsedTime.Local local) {
      point
          .getLocalTimeBuilder()
          .setDateTime(local.date() + local.time().map(value -> "T" + value).orElse(""))
          .setZone(local.zone().getId());
    } else if (time instanceof ParsedTime.Ago ago) {
      point
          .getAgoBuilder()
          .setSeconds(ago.duration().getSeconds())
          .setNanos(ago.duration().getNano());
    }
    return point.build();
  }
}
