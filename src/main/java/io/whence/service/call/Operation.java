package io.whence.service.call;

import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import io.whence.auth.Permission;
import java.util.function.BiFunction;
import java.util.function.ToIntFunction;

/**
 * The definition of an RPC, which the {@link Dispatcher} runs. A handler fails the whole call by
 * throwing or emitting a {@code WhenceException}.
 *
 * @param <Q> the request message
 * @param <R> the response message
 */
public sealed interface Operation<Q, R> {
  /** Returns the RPC's method name, which also labels its metrics. */
  String name();

  WorkerPool pool();

  /** Returns the permission that the caller needs on each resource that the handler uses. */
  Permission permission();

  /**
   * An operation whose handler runs on a worker thread. The thread is released as soon as the
   * handler returns, even if the response is not complete yet.
   *
   * @param resultCount returns the number of results in a response. If a response with many results
   *     completes asynchronously, for example on the fsync thread, it is handed to a worker for
   *     serialization.
   */
  record Pooled<Q, R>(
      String name,
      Permission permission,
      WorkerPool pool,
      BiFunction<Q, CallScope, Uni<R>> handler,
      ToIntFunction<R> resultCount)
      implements Operation<Q, R> {}

  /**
   * An operation that runs in short time slices on the event loop, and moves to a worker thread
   * only if it needs I/O.
   */
  record Sliced<Q, R>(
      String name, Permission permission, BiFunction<Q, CallScope, SlicedTask<R>> handler)
      implements Operation<Q, R> {
    @Override
    public WorkerPool pool() {
      return WorkerPool.LOOKUPS;
    }
  }

  /** A long-lived server stream. It has no default deadline and enforces its own quota. */
  record Streaming<Q, R>(
      String name, Permission permission, BiFunction<Q, CallScope, Multi<R>> handler) {}
}
