package io.whence.service.request;

import io.whence.model.Position;
import io.whence.remote.Brokers;
import io.whence.v1.PositionKind;
import io.whence.v1.TieredBoundary;

/**
 * The log position that a query looks up, such as the earliest offset or the first record at or
 * after a time. Any time is converted to epoch milliseconds. Immutable.
 *
 * @param kind the kind of position, which is echoed in the response
 * @param timestampMs the requested timestamp if {@code timed} is true, otherwise 0
 * @param timed whether the position is specified by a timestamp
 */
public record Target(PositionKind kind, Position position, long timestampMs, boolean timed) {

  public static Target of(io.whence.v1.Position position, TimePoints times, FieldPath field) {
    return switch (position.getKindCase()) {
      case AT_OR_AFTER -> {
        long ms = times.epochMs(position.getAtOrAfter(), Rounding.UP, field.child("at_or_after"));
        yield timed(PositionKind.POSITION_KIND_AT_OR_AFTER, new Position.AtOrAfter(ms), ms);
      }
      case AT_OR_BEFORE -> {
        long ms =
            times.epochMs(position.getAtOrBefore(), Rounding.DOWN, field.child("at_or_before"));
        yield timed(PositionKind.POSITION_KIND_AT_OR_BEFORE, new Position.AtOrBefore(ms), ms);
      }
      case ALL_AFTER -> {
        long ms = times.epochMs(position.getAllAfter(), Rounding.UP, field.child("all_after"));
        yield timed(PositionKind.POSITION_KIND_ALL_AFTER, new Position.AllAfter(ms), ms);
      }
      case EARLIEST ->
          withoutTimestamp(PositionKind.POSITION_KIND_EARLIEST, new Position.Earliest());
      case LATEST -> withoutTimestamp(PositionKind.POSITION_KIND_LATEST, new Position.Latest());
      case MAX_TIMESTAMP ->
          withoutTimestamp(PositionKind.POSITION_KIND_MAX_TIMESTAMP, new Position.MaxTimestamp());
      case TIERED_BOUNDARY ->
          withoutTimestamp(
              PositionKind.POSITION_KIND_TIERED_BOUNDARY,
              tiered(position.getTieredBoundary(), field));
      case KIND_NOT_SET ->
          throw BadRequests.missing(
              field,
              "specify one of at_or_after, at_or_before, all_after, earliest, latest or"
                  + " max_timestamp");
    };
  }

  private static Target timed(PositionKind kind, Position position, long ms) {
    return new Target(kind, position, ms, true);
  }

  private static Position tiered(TieredBoundary boundary, FieldPath field) {
    return new Position.Tiered(
        switch (boundary) {
          case TIERED_BOUNDARY_EARLIEST_LOCAL -> Brokers.EARLIEST_LOCAL;
          case TIERED_BOUNDARY_LATEST_TIERED -> Brokers.LATEST_TIERED;
          case TIERED_BOUNDARY_EARLIEST_PENDING_UPLOAD -> Brokers.EARLIEST_PENDING_UPLOAD;
          default ->
              throw BadRequests.missing(field.child("tiered_boundary"), "specify a known boundary");
        });
  }

  private static Target withoutTimestamp(PositionKind kind, Position position) {
    return new Target(kind, position, 0, false);
  }
}
