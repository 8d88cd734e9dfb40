package io.whence.cli.serverless;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.smallrye.mutiny.Multi;
import io.whence.cli.output.BadInputException;
import io.whence.decode.RecordDecoder;
import io.whence.decode.RegistrySettings;
import io.whence.model.FailureText;
import io.whence.reset.PlanLimits;
import io.whence.reset.ResetPlans;
import io.whence.resolve.LogResolver;
import io.whence.service.Operations;
import io.whence.service.call.CallErrors;
import io.whence.service.call.CallLimits;
import io.whence.service.call.CallListener;
import io.whence.service.call.CallThreads;
import io.whence.service.call.Caller;
import io.whence.service.call.Connection;
import io.whence.service.call.Dispatcher;
import io.whence.service.call.Operation;
import io.whence.service.call.RequestContext;
import io.whence.service.encoding.EncodedMessage;
import io.whence.service.watch.WatchLimits;
import io.whence.service.watch.Watches;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/**
 * An in-process gRPC channel that passes the calls of blocking stubs directly to the service layer.
 * The underlying source (a Kafka cluster or log directories) is opened only for the topics
 * requested so far. A call for any other topic may reopen the source, and therefore must not run
 * concurrently with other calls.
 */
public final class LocalChannel extends Channel implements AutoCloseable {
  private static final int MAX_PARTITIONS = 100_000;
  private static final int MAX_RECORDS = 100_000;
  private static final int MAX_CALLS = 100;

  /**
   * The limits of the cache of offset reset plans. Its size is unlimited, because the reset command
   * computes the plans for all consumer groups before it applies any of them.
   */
  private static final PlanLimits PLAN_LIMITS =
      new PlanLimits(Duration.ofMinutes(10), Integer.MAX_VALUE, Long.MAX_VALUE);

  private final LocalThreads threads = new LocalThreads();
  private final Caller caller = new Caller(null, new Connection());
  private final Map<String, String> clientSettings;
  private final SourceOpener sources;
  private final Operations operations;
  private final Dispatcher dispatcher;
  private final Duration timeout;
  private volatile @Nullable LocalCall<?, ?> lastCall;

  private LocalChannel(LocalSource source, Map<String, String> clientSettings, Duration timeout) {
    this.clientSettings = clientSettings;
    this.timeout = timeout;
    CallErrors.setLateFailureHandler(
        failure -> System.err.println("whence: " + FailureText.of(failure)));
    Clock clock = Clock.systemUTC();
    LogResolver resolver = new LogResolver();
    sources = new SourceOpener(source, threads);
    operations =
        new Operations(
            resolver,
            new Watches(threads.workers, resolver, clock, new WatchLimits(1, 1, timeout)),
            new ResetPlans(PLAN_LIMITS, clock, new SecureRandom()),
            clock);
    dispatcher =
        new Dispatcher(
            new CallThreads(threads, () -> threads, System::nanoTime),
            clock,
            new CallLimits(
                MAX_PARTITIONS, MAX_PARTITIONS, MAX_RECORDS, MAX_CALLS, MAX_CALLS, timeout),
            sources,
            CallListener.NOOP);
  }

  /** Returns a channel to a Kafka cluster. It connects on the first call. */
  public static LocalChannel toCluster(
      String source,
      String bootstrap,
      Map<String, String> clientSettings,
      Duration timeout,
      Consumer<String> warnings) {
    return new LocalChannel(
        new LocalKafka(
            source,
            BootstrapServers.parse(bootstrap),
            Maps.filterKeys(clientSettings, key -> !RegistrySettings.isRegistryProperty(key)),
            timeout,
            warnings),
        clientSettings,
        timeout);
  }

  /** Returns a channel to a broker's log directories, which it reads on the first call. */
  public static LocalChannel toDirectories(
      String source, List<Path> directories, Duration timeout) {
    return new LocalChannel(new LocalArchive(source, directories), Map.of(), timeout);
  }

  /**
   * Enables record decoding with the schema registry at {@code url}. If {@code url} is empty, the
   * registry configured in the client settings is used. Must be called before the first request.
   *
   * @return false if no schema registry is configured
   */
  public boolean useRegistry(Optional<String> url) {
    try {
      Optional<RegistrySettings> registry = RegistrySettings.of(url, clientSettings);
      registry.map(RecordDecoder::new).ifPresent(sources::decodeWith);
      return registry.isPresent();
    } catch (IllegalArgumentException e) {
      throw new BadInputException(
          url.isPresent() ? "--schema-registry" : ClientFile.OPTION,
          String.valueOf(e.getMessage()));
    }
  }

  /**
   * Allows the replay command to produce records to Kafka. Must be called before the first request.
   */
  public void allowAppends() {
    sources.allowAppends();
  }

  /** Makes the first request open all connections of a command at the same time. */
  public void connectFor(CommandSpec command) {
    sources.connectFor(BrokerUses.of(command));
  }

  /** Names the topics of later requests, so that the first request opens them too. */
  public void expect(Collection<String> topics) {
    sources.expect(topics);
  }

  @Override
  public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
    LocalCall<Q, R> call =
        new LocalCall<>(
            (request, signal) -> dispatch(method, request, signal, timeoutOf(options)),
            Objects.requireNonNullElse(options.getExecutor(), Runnable::run));
    lastCall = call;
    return call;
  }

  /** Returns the channel's timeout, unless the call has a later deadline. */
  private Duration timeoutOf(CallOptions options) {
    Deadline deadline = options.getDeadline();
    long nanos = deadline == null ? 0 : deadline.timeRemaining(TimeUnit.NANOSECONDS);
    return Duration.ofNanos(Math.max(nanos, timeout.toNanos()));
  }

  @SuppressWarnings("unchecked") // An RPC and its operation have the same message types.
  private <Q, R> Multi<R> dispatch(
      MethodDescriptor<Q, R> method,
      Q request,
      RequestContext.Signal signal,
      Duration callTimeout) {
    Object operation = operation(Objects.requireNonNull(method.getBareMethodName()));
    if (operation == operations.watchTimestamp) {
      throw new BadInputException(
          "--server",
          "watch needs a server; start one with 'whence serve' and select it with --server");
    }

    sources.openFor(request);
    // The timeout starts here, because scanning a large directory can take minutes.
    RequestContext context =
        new RequestContext(caller, OptionalLong.empty(), signal).withTimeout(callTimeout);
    if (operation instanceof Operation.Streaming<?, ?> stream) {
      return dispatcher.stream((Operation.Streaming<Q, R>) stream, request, context);
    }
    return dispatcher
        .call((Operation<Q, Object>) operation, request, context)
        .map(
            response ->
                response instanceof EncodedMessage encoded ? decode(method, encoded) : (R) response)
        .toMulti();
  }

  private Object operation(String rpc) {
    try {
      return Operations.class
          .getField(Character.toLowerCase(rpc.charAt(0)) + rpc.substring(1))
          .get(operations);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Operations has no field for " + rpc, e);
    }
  }

  private static <R> R decode(MethodDescriptor<?, R> method, EncodedMessage encoded) {
    try (encoded) {
      return method.parseResponse(ByteString.copyFrom(encoded.buffer()).newInput());
    }
  }

  @Override
  public String authority() {
    return "local";
  }

  @Override
  public void close() {
    if (lastCall != null) {
      lastCall.cancel("the command ended", null);
    }
    sources.close();
    threads.close();
  }
}
