package io.whence.service.call;

import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import io.whence.auth.Permission;
import io.whence.model.CallMemory;
import io.whence.model.WhenceException;
import io.whence.service.access.AccessControl;
import io.whence.service.access.AccessRequest;
import io.whence.service.access.CallAccess;
import io.whence.service.access.PeerIdentity;
import io.whence.service.peer.Peers;
import io.whence.source.BrokerWait;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The entry point of the service layer for every unary call, client stream message and server
 * stream. It checks a request against the in-flight limits, authorizes it, applies the default
 * deadline, runs the operation on the right thread, and turns every failure into a {@link
 * WhenceException}. Its methods never block.
 *
 * <p>An {@link Operation.Sliced} runs in short time slices on the event loop, scheduled by a {@link
 * SliceScheduler}. An {@link Operation.Pooled} runs on a worker thread.
 *
 * <p>Clients cancel through the {@link RequestContext}. Neither cancellation nor a deadline aborts
 * a write that has started. Thread-safe.
 */
public final class Dispatcher {
  /**
   * A response with up to this many results is serialized on the current thread, which costs less
   * than a thread handoff.
   */
  private static final int MAX_INLINE_RESULTS = 64;

  /**
   * The maximum number of calls per worker pool that may wait for a broker. It keeps an
   * unresponsive Kafka cluster from exhausting the limit on in-flight calls.
   */
  private static final int MAX_BROKER_WAITS = 256;

  private final CallThreads threads;
  private final SliceScheduler clientScheduler;

  /**
   * Schedules requests from other Whence nodes. If these requests shared a scheduler with client
   * requests, two nodes could deadlock: each node could fill all of its worker slots with client
   * requests that wait for the other node.
   */
  private final SliceScheduler peerScheduler;

  private final InstantSource clock;
  private final CallLimits limits;
  private final Supplier<OpenSources> sources;
  private final CallListener listener;
  private final CallAdmission admission;
  private final CallMemoryPool memoryPool;
  private final AccessControl accessControl;
  private final Peers peers;
  private final CallGate gate;
  private final CallGate peerGate;
  private final Semaphore lookupBrokerWaitPermits = new Semaphore(MAX_BROKER_WAITS);
  private final Semaphore writeBrokerWaitPermits = new Semaphore(MAX_BROKER_WAITS);

  /** Creates a dispatcher without access control or an audit log. */
  public Dispatcher(
      CallThreads threads,
      InstantSource clock,
      CallLimits limits,
      Supplier<OpenSources> sources,
      CallListener listener) {
    this(threads, clock, limits, sources, listener, AccessControl.NONE);
  }

  /** Creates a dispatcher that does not forward requests to other Whence nodes. */
  public Dispatcher(
      CallThreads threads,
      InstantSource clock,
      CallLimits limits,
      Supplier<OpenSources> sources,
      CallListener listener,
      AccessControl access) {
    this(threads, clock, limits, sources, listener, access, Peers.NONE);
  }

  /** Creates a dispatcher. {@code sources} throws {@code NOT_READY} until the sources are open. */
  public Dispatcher(
      CallThreads threads,
      InstantSource clock,
      CallLimits limits,
      Supplier<OpenSources> sources,
      CallListener listener,
      AccessControl access,
      Peers peers) {
    this.accessControl = access;
    this.peers = peers;
    this.peerGate = new CallGate(access.forPeers(), threads, listener);
    this.gate = new CallGate(access, threads, listener);
    this.threads = threads;
    this.clientScheduler = new SliceScheduler(threads);
    this.peerScheduler = new SliceScheduler(threads);
    this.clock = clock;
    this.limits = limits;
    this.sources = sources;
    this.listener = listener;
    this.admission = new CallAdmission(limits);
    this.memoryPool = new CallMemoryPool(limits.memoryBytes());
  }

  /**
   * Authenticates a call from another Whence node and returns the caller with its peer identity, or
   * throws {@code UNAUTHENTICATED}.
   */
  public Caller authenticatePeer(String rpc, Caller caller, String source, String token) {
    AccessRequest request = caller.accessRequest(rpc, Permission.LOOKUP, AccessRequest.Kind.QUERY);
    return caller.asPeer(
        accessControl.authenticatePeer(request, sources.get().catalog(), source, token));
  }

  private CallGate gate(Caller caller) {
    return caller.isPeer() ? peerGate : gate;
  }

  /** Returns a {@code Uni} that runs a unary call when it is subscribed to. */
  public <Q, R> Uni<R> call(Operation<Q, R> operation, Q request, RequestContext context) {
    return Uni.createFrom()
        .deferred(() -> admit(operation, context.caller()).run(request, context));
  }

  /**
   * Returns a {@code Multi} that starts a server stream when it is subscribed to. Cancelling the
   * subscription ends the stream.
   */
  public <Q, R> Multi<R> stream(
      Operation.Streaming<Q, R> operation, Q request, RequestContext context) {
    String rpc = operation.name();
    AccessRequest call =
        context.caller().accessRequest(rpc, operation.permission(), AccessRequest.Kind.STREAM);
    Function<CallAccess, Multi<R>> start =
        access -> {
          CallMemoryPool.Account memory = openAccount(rpc, WorkerPool.LOOKUPS, context.caller());
          CallScope scope = scope(rpc, WorkerPool.LOOKUPS, clock.millis(), context, access, memory);
          try {
            memory.reserve(RequestSize.of(request));
            return operation.handler().apply(request, scope).onTermination().invoke(memory::close);
          } catch (RuntimeException e) {
            memory.close();
            throw e;
          }
        };
    return Multi.createFrom()
        .<R>deferred(() -> gate(context.caller()).stream(call, context, start))
        .onFailure()
        .transform(failure -> CallErrors.report(rpc, failure, listener));
  }

  /**
   * Counts a request as in flight, and returns a ticket with which to run it. For a client stream,
   * the transport calls this method when each message arrives, and runs the message later.
   */
  public <Q, R> Ticket<Q, R> admit(Operation<Q, R> operation, Caller caller) {
    return new Ticket<>(operation, caller);
  }

  /**
   * Counts a client stream against its connection's call limit, and returns the rejection, if any.
   * The caller must call {@link #closeStream} even after a rejection.
   */
  public Optional<WhenceException> openStream(Operation<?, ?> operation, Caller caller) {
    return admission
        .enterStream(caller.connection())
        .map(reason -> overloaded(operation, caller, reason));
  }

  /**
   * Authorizes a client stream immediately, and then periodically while it is open. Its messages
   * are also authorized individually. Each callback runs at most once, on the calling event loop.
   *
   * @return an action that stops the checks
   */
  public Runnable superviseStream(
      Operation<?, ?> operation,
      Caller caller,
      Runnable onAllowed,
      Consumer<WhenceException> onDenied) {
    return gate.supervise(
        accessRequest(operation, caller),
        onAllowed,
        failure -> onDenied.accept(CallErrors.report(operation.name(), failure, listener)));
  }

  public void closeStream(Caller caller) {
    admission.leaveStream(caller.connection());
  }

  /** Counts a response that the transport could not deliver. */
  public void recordUndeliveredResponse(Operation<?, ?> operation) {
    listener.onAbandoned(operation.name());
  }

  public int callsInFlight() {
    return admission.callsInFlight();
  }

  public int callsInFlight(WorkerPool pool) {
    return admission.callsInFlight(pool);
  }

  /** Returns the estimated heap that the calls in progress hold. */
  public long memoryBytes() {
    return memoryPool.usedBytes();
  }

  public CallThreads threads() {
    return threads;
  }

  public CallLimits limits() {
    return limits;
  }

  private static AccessRequest accessRequest(Operation<?, ?> operation, Caller caller) {
    boolean mutates = operation.pool() == WorkerPool.WRITES;
    return caller.accessRequest(
        operation.name(),
        operation.permission(),
        mutates ? AccessRequest.Kind.MUTATION : AccessRequest.Kind.QUERY);
  }

  private <Q, R> Uni<R> execute(
      Operation<Q, R> operation,
      Q request,
      long arrivalMs,
      RequestContext context,
      CallAccess access,
      CallMemoryPool.Account memory) {
    CallScope scope = scope(operation.name(), operation.pool(), arrivalMs, context, access, memory);
    if (operation instanceof Operation.Sliced<Q, R> sliced) {
      return (context.caller().isPeer() ? peerScheduler : clientScheduler)
          .run(sliced.handler().apply(request, scope), context, memory);
    }
    memory.reserve(RequestSize.of(request));
    return Uni.createFrom()
        .<R>deferred(() -> runOnWorker((Operation.Pooled<Q, R>) operation, request, scope, memory))
        .runSubscriptionOn(task -> threads.submit(operation.pool(), context, task));
  }

  private CallScope scope(
      String rpc,
      WorkerPool pool,
      long arrivalMs,
      RequestContext context,
      CallAccess access,
      CallMemory memory) {
    Executor workers = task -> threads.resume(pool, context, task);
    Semaphore permits =
        pool == WorkerPool.WRITES ? writeBrokerWaitPermits : lookupBrokerWaitPermits;
    BrokerWait wait = new BrokerWait(context, workers, permits, workers, true, memory);
    PeerIdentity peer = context.caller().peer();
    return new CallScope(
        rpc,
        arrivalMs,
        context,
        peer == null ? sources.get() : sources.get().restrictedTo(peer.source()),
        wait,
        limits,
        peer == null ? context.caller().trace().decorate(listener) : listener.internalErrorsOnly(),
        access,
        peer == null ? peers : Peers.NONE,
        threads);
  }

  private static <Q, R> Uni<R> runOnWorker(
      Operation.Pooled<Q, R> operation, Q request, CallScope scope, CallMemoryPool.Account memory) {
    scope.context().check();
    CompletableFuture<R> result =
        operation.handler().apply(request, scope).subscribeAsCompletionStage();
    if (result.isDone()) {
      return Uni.createFrom().completionStage(result);
    }
    if (operation.pool() == WorkerPool.WRITES) {
      memory.holdUntil(result);
    }
    // Apply the timeout to a copy of the future, so that a write that has started still completes
    // and is counted in the metrics.
    long remainingNanos = scope.context().remainingNanos();
    return Uni.createFrom()
        .completionStage(result.copy().orTimeout(remainingNanos, TimeUnit.NANOSECONDS))
        .call(
            response ->
                operation.resultCount().applyAsInt(response) > MAX_INLINE_RESULTS
                    ? moveToWorker(scope)
                    : Uni.createFrom().voidItem());
  }

  /**
   * Moves the rest of the call to a worker thread. If the pool is full, the call continues on the
   * current thread instead, because a completed write must be acknowledged.
   */
  private static Uni<Void> moveToWorker(CallScope scope) {
    return Uni.createFrom()
        .voidItem()
        .runSubscriptionOn(scope.brokerWait().executor())
        .onFailure()
        .recoverWithNull();
  }

  private CallMemoryPool.Account openAccount(String rpc, WorkerPool pool, Caller caller) {
    return memoryPool.open(caller.connection(), reason -> overloaded(rpc, pool, caller, reason));
  }

  private WhenceException overloaded(Operation<?, ?> operation, Caller caller, String reason) {
    return overloaded(operation.name(), operation.pool(), caller, reason);
  }

  private WhenceException overloaded(String rpc, WorkerPool pool, Caller caller, String reason) {
    listener.onOverload(rpc);
    return Overload.error(reason, threads.workers().expectedWaitNanos(pool, caller.connection()));
  }

  /**
   * A request that counts against the in-flight limits. The caller must either subscribe to {@link
   * #run} or call {@link #release}, exactly once.
   */
  public final class Ticket<Q, R> {
    private final Operation<Q, R> operation;
    private final Caller caller;
    private final CallMemoryPool.Account memory;
    private final long arrivalMs = clock.millis();
    private @Nullable WhenceException rejection;

    private Ticket(Operation<Q, R> operation, Caller caller) {
      this.operation = operation;
      this.caller = caller;
      memory = openAccount(operation.name(), operation.pool(), caller);
      admission.enter(operation.pool(), caller.connection()).ifPresent(this::reject);
    }

    /** Causes {@link #run} to fail with {@code OVERLOADED}. */
    public void reject(String reason) {
      rejection = overloaded(operation, caller, reason);
    }

    /** Counts a request that is queued in its stream, or rejects it. */
    public void reserveMemory(long bytes) {
      try {
        memory.reserve(bytes);
      } catch (WhenceException e) {
        rejection = e;
      }
    }

    public void releaseMemory(long bytes) {
      memory.release(bytes);
    }

    public boolean isRejected() {
      return rejection != null;
    }

    public Uni<R> run(Q request, RequestContext context) {
      RequestContext contextWithDeadline =
          context.deadlineNanos().isPresent()
              ? context
              : context.withTimeout(limits.defaultDeadline());
      Uni<R> response =
          rejection != null
              ? Uni.createFrom().failure(rejection)
              : Uni.createFrom().deferred(() -> authorizeAndExecute(request, contextWithDeadline));
      return (operation.pool() == WorkerPool.WRITES
              ? response
              : response.invoke(memory::requireNoRejection))
          .onFailure()
          .transform(this::clientError)
          .onTermination()
          .invoke(this::release);
    }

    private Uni<R> authorizeAndExecute(Q request, RequestContext context) {
      return gate(caller)
          .call(
              accessRequest(operation, caller),
              context,
              access -> execute(operation, request, arrivalMs, context, access, memory));
    }

    public void release() {
      memory.close();
      admission.leave(operation.pool(), caller.connection());
    }

    private WhenceException clientError(Throwable failure) {
      return failure instanceof Overload.Rejection
          ? overloaded(operation, caller, String.valueOf(failure.getMessage()))
          : CallErrors.report(operation.name(), failure, listener);
    }
  }
}
