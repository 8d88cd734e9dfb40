package io.whence.service.call;

import io.whence.commit.GroupOffsets;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.source.BrokerWait;
import io.whence.source.LogSource;
import io.whence.source.SourceCatalog;
import io.whence.source.WritableLogSource;
import java.util.List;

/**
 * What the dispatcher gives an operation's handler. Thread safety: immutable.
 *
 * @param rpc the method name
 * @param serverTimeMs the server's clock when the request arrived, in epoch milliseconds
 */
public record CallScope(
    String rpc,
    long serverTimeMs,
    RequestContext context,
    OpenSources sources,
    BrokerWait brokerWait,
    CallLimits limits,
    CallListener listener) {
  public Caller caller() {
    return context.caller();
  }

  public Cancellation cancellation() {
    return context;
  }

  /**
   * Counts a unit of work and returns whether the slice is used up. Throws if the call was
   * cancelled.
   */
  public boolean shouldYield(TimeSlice slice) {
    if (!slice.isCheckDue()) {
      return false;
    }
    context.check();
    return slice.isOver();
  }

  /** Returns all sources, including those that are not ready. */
  public SourceCatalog catalog() {
    return sources.catalog();
  }

  /** Returns a source, or throws {@code NOT_READY} while it loads. */
  public LogSource source(String name) {
    return ready(catalog().source(name));
  }

  /** Like {@link #source}, but requires a writable source. */
  public WritableLogSource writable(String name) {
    return ready(catalog().writable(name));
  }

  public GroupOffsets groupOffsets(LogSource source) {
    GroupOffsets groups = sources.groupOffsets().get(source.name());
    if (groups == null) {
      throw WhenceException.of(
          ErrorReason.UNSUPPORTED,
          "source: '" + source.name() + "' does not store group offsets; use another source",
          "source",
          source.name());
    }
    return groups;
  }

  public List<String> groupWarnings(LogSource source) {
    GroupOffsets groups = sources.groupOffsets().get(source.name());
    return groups == null ? List.of() : groups.warnings();
  }

  private <S extends LogSource> S ready(S source) {
    caller().trace().source(source.name());
    // A Kafka source reports readiness per partition.
    if (!source.isReady() && !source.isFollower()) {
      throw WhenceException.of(
          ErrorReason.NOT_READY,
          "source '" + source.name() + "' is still loading; retry later",
          "source",
          source.name());
    }
    return source;
  }
}
