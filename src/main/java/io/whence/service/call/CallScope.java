package io.whence.service.call;

import io.whence.auth.Permission;
import io.whence.auth.Resource;
import io.whence.commit.GroupOffsets;
import io.whence.decode.RecordDecoder;
import io.whence.lookup.ConcurrentReads;
import io.whence.model.CallMemory;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.service.access.CallAccess;
import io.whence.service.peer.Peers;
import io.whence.source.BrokerWait;
import io.whence.source.LogSource;
import io.whence.source.SourceCatalog;
import io.whence.source.SourceWriter;
import java.util.List;
import java.util.Optional;

/**
 * The per-call state and services that the dispatcher passes to an operation's handler. Immutable.
 *
 * @param rpc the method name
 * @param serverTimeMs the server's clock when the request arrived, in epoch milliseconds
 * @param brokerWait lets the call wait for broker responses without blocking a thread
 * @param access checks the caller's permissions
 * @param peers the connections to the other Whence nodes
 * @param threads the event loops and worker pools
 */
public record CallScope(
    String rpc,
    long serverTimeMs,
    RequestContext context,
    OpenSources sources,
    BrokerWait brokerWait,
    CallLimits limits,
    CallListener listener,
    CallAccess access,
    Peers peers,
    CallThreads threads) {
  public Caller caller() {
    return context.caller();
  }

  public Cancellation cancellation() {
    return context;
  }

  public CallMemory memory() {
    return brokerWait.memory();
  }

  /** Returns the means to share this call's file reads with idle lookup workers. */
  public ConcurrentReads concurrentReads() {
    return new ConcurrentReads(
        task -> threads.workers().executeIfIdle(WorkerPool.LOOKUPS, task),
        threads.nanoClock(),
        context);
  }

  /**
   * Counts a unit of work and returns whether the task has used up its time slice on the event
   * loop. Throws if the call was cancelled.
   */
  public boolean shouldYield(TimeSlice slice) {
    if (!slice.isCheckDue()) {
      return false;
    }
    context.check();
    return slice.hasElapsed();
  }

  /** Returns the sources visible to the caller, including those that are not ready. */
  public SourceCatalog catalog() {
    return access.view(sources.catalog());
  }

  /**
   * Like {@link #catalog()}, but first checks that the caller may access {@code source}, unless the
   * name is empty.
   */
  public SourceCatalog catalog(String source) {
    if (!source.isEmpty()) {
      access.require(Permission.LOOKUP, Resource.source(source));
    }
    return catalog();
  }

  /** Returns the named source, or throws {@code NOT_READY} if it is still loading. */
  public LogSource source(String name) {
    return requireReady(catalog(name).source(name));
  }

  /** Returns the writer of a source, or throws {@code READ_ONLY_SOURCE}. */
  public SourceWriter writer(String name) {
    return requireReady(catalog(name).writable(name)).writer().orElseThrow();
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
    return access.view(source.name(), groups, brokerWait);
  }

  /** Returns the source's record decoder, or empty if the source has no Schema Registry. */
  public Optional<RecordDecoder> decoder(LogSource source) {
    return Optional.ofNullable(sources.decoders().get(source.name()));
  }

  public List<String> groupWarnings(LogSource source) {
    GroupOffsets groups = sources.groupOffsets().get(source.name());
    return groups == null ? List.of() : groupOffsets(source).warnings();
  }

  private <S extends LogSource> S requireReady(S source) {
    caller().trace().source(source.name());
    // A follower (a source that replicates a Kafka cluster) reports readiness per partition.
    if (!source.isFollower() && !source.isReady()) {
      throw WhenceException.of(
          ErrorReason.NOT_READY,
          "source '" + source.name() + "' is still loading; retry later",
          "source",
          source.name());
    }
    return source;
  }
}
