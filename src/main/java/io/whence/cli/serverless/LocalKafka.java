package io.whence.cli.serverless;

import com.google.common.base.Suppliers;
import com.google.common.collect.Comparators;
import com.google.common.net.HostAndPort;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.BrokerUnreachableException;
import io.whence.commit.kafka.KafkaGroupOffsets;
import io.whence.commit.kafka.KafkaGroupOptions;
import io.whence.kafka.ClientSecurity;
import io.whence.kafka.Deadline;
import io.whence.kafka.connection.ReconnectingAdmin;
import io.whence.kafka.protocol.probe.BootstrapProbe;
import io.whence.log.file.LogEvents;
import io.whence.log.index.LogMemory;
import io.whence.service.call.OpenSources;
import io.whence.source.SourceCatalog;
import io.whence.source.TopicInfo;
import io.whence.source.kafka.BrokerUse;
import io.whence.source.kafka.KafkaEvents;
import io.whence.source.kafka.KafkaOptions;
import io.whence.source.kafka.KafkaSource;
import io.whence.source.kafka.index.IndexLimits;
import io.whence.source.kafka.replica.StartPoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The Kafka source of a command that runs without a Whence server. It builds no index and stores
 * nothing on disk. Not thread-safe.
 */
final class LocalKafka implements LocalSource {
  /** Long enough to be effectively unlimited for a CLI command. */
  private static final Duration UNLIMITED = Duration.ofDays(1);

  /**
   * The silence after which the connection is probed. A TLS or SASL handshake gets three times
   * this.
   */
  private static final long CONNECTION_PROBE_DELAY_MS = 1000;

  /** The most responses that precede the last one of a healthy listing. More indicate a loop. */
  private static final int LISTING_RESPONSES = 6;

  private static final long PROGRESS_CHECK_MS = 50;

  /** Finding a hung broker takes four seconds, and Kafka stops advertising it after 9 to 18. */
  private static final int MAX_LISTING_ATTEMPTS = 5;

  private static final int MAX_REQUEST_IDS = 100;

  private final String name;
  private final Consumer<String> warnings;

  private final Duration requestTimeout;

  /** Computed once, so that reopening the source does not repeat the warnings. */
  private final Supplier<Map<String, Object>> settings;

  private @Nullable ScheduledExecutorService scheduler;
  private @Nullable KafkaSource source;
  private @Nullable KafkaGroupOffsets groups;
  private boolean writable;
  private Set<BrokerUse> uses = Set.of();

  /** The bootstrap servers that have not been found to hang. */
  private BootstrapServers bootstrap;

  LocalKafka(
      String name,
      BootstrapServers bootstrap,
      Map<String, String> fileSettings,
      Duration timeout,
      Consumer<String> warnings) {
    this.name = name;
    this.bootstrap = bootstrap;
    this.warnings = warnings;
    settings = Suppliers.memoize(() -> CommandSettings.of(fileSettings, bootstrap, warnings));
    // One gRPC call can require several broker requests, so each broker request gets a third of
    // the call's timeout.
    requestTimeout = Duration.ofMillis(Math.min(60_000, Math.max(1000, timeout.toMillis() / 3)));
  }

  @Override
  public OpenSources open(Pattern topics, boolean withGroups, LocalThreads threads)
      throws InterruptedException {
    KafkaClassLoading.await();

    try {
      KafkaSource opened = openSource(topics, threads, 1);
      opened.connect(
          opened.topicCount() == 0 ? Set.of() : uses,
          withGroups ? List.of() : opened.topics().stream().map(TopicInfo::name).toList());
      if (withGroups) {
        groups =
            KafkaGroupOffsets.openWith(
                opened.admin(), groupOptions(opened, threads), opened.clients(), threads);
        if (uses.contains(BrokerUse.COMMITS)) {
          groups.connect();
        }
      }

      return new OpenSources(
          new SourceCatalog(List.of(opened)), groups == null ? Map.of() : Map.of(name, groups));
    } catch (IllegalArgumentException | IOException e) {
      throw new BadInputException(
          ClientFile.OPTION,
          "cannot create a Kafka client: "
              + e.getMessage()
              + ClientSecurity.loginAdvice(settings.get())
                  .map(advice -> ". In " + ClientFile.OPTION + ", " + advice)
                  .orElse(""));
    }
  }

  /**
   * Opens the source and waits for its topics. The admin client does not leave a broker that hangs,
   * so the source is then opened again, without that broker if it is a bootstrap server.
   */
  private KafkaSource openSource(Pattern topics, LocalThreads threads, int attempt)
      throws IOException, InterruptedException {
    FirstTopicListing listing = new FirstTopicListing();
    KafkaSource opened = KafkaSource.open(name, options(topics, threads, listing));
    source = opened;
    List<HostAndPort> hung = listing.findHungServers(opened.admin());
    if (!hung.isEmpty()) {
      bootstrap = bootstrap.without(hung);
      warnings.accept(
          "Kafka at " + new BootstrapServers(hung) + " does not respond; using " + bootstrap);
      close();
      return openSource(topics, threads, attempt);
    }
    Optional<String> problem = listing.findHungBroker().map(broker -> broker + " does not respond");
    if (problem.isEmpty() || attempt == MAX_LISTING_ATTEMPTS) {
      listing.await(opened, problem);
      return opened;
    }
    if (attempt == 1) {
      warnings.accept(problem.get() + "; trying another broker");
    }
    close();
    return openSource(topics, threads, attempt + 1);
  }

  private KafkaGroupOptions groupOptions(KafkaSource opened, LocalThreads threads) {
    return new KafkaGroupOptions(
        name,
        settingsFor(opened.clients().knownServers().orElse(bootstrap.toString())),
        requestTimeout,
        Clock.systemUTC(),
        threads.workers,
        KafkaGroupOptions.defaultTransactionPrefix(name),
        new KafkaGroupOptions.RequestCacheLimits(UNLIMITED, MAX_REQUEST_IDS));
  }

  private Map<String, Object> settingsFor(String bootstrapServers) {
    Map<String, Object> result = new HashMap<>(settings.get());
    result.put("bootstrap.servers", bootstrapServers);
    return result;
  }

  private KafkaOptions options(Pattern topics, LocalThreads threads, KafkaEvents events) {
    scheduler = Executors.newSingleThreadScheduledExecutor(threads);
    return new KafkaOptions(
        Path.of("unused"),
        settingsFor(bootstrap.toString()),
        new KafkaOptions.Topics(topics, Pattern.compile("(?!)")), // Excludes no topics.
        new StartPoint.Never(), // Disables replication.
        new KafkaOptions.Timing(Duration.ZERO, requestTimeout, UNLIMITED, UNLIMITED, Duration.ZERO),
        1,
        new KafkaOptions.Resources(
            Clock.systemUTC(), scheduler, threads, events, LogEvents.NOOP, LogMemory.defaults()),
        IndexLimits.DEFAULT,
        writable);
  }

  @Override
  public void allowAppends() {
    writable = true;
  }

  @Override
  public void connectFor(Set<BrokerUse> newUses) {
    uses = newUses;
  }

  private Optional<BrokerUnreachableException> diagnose(boolean timedOut) {
    return new ConnectionDiagnosis(bootstrap, settings.get()).run(timedOut, () -> false).failure();
  }

  @Override
  public void close() {
    try (KafkaSource closing = source;
        KafkaGroupOffsets closingGroups = groups) {
      source = null;
      groups = null;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      if (scheduler != null) {
        scheduler.shutdownNow();
      }
    }
  }

  /**
   * Waits for the source's first attempt to list the topics. Unlike a Whence server, which keeps
   * retrying, a CLI command fails if the first attempt fails.
   */
  private final class FirstTopicListing implements KafkaEvents {
    private final CountDownLatch finished = new CountDownLatch(1);
    private volatile boolean succeeded;
    private volatile String problem = "no response from " + bootstrap;

    /** The cluster's brokers, if the listing was slow. */
    private List<BootstrapProbe.Broker> advertised = List.of();

    @Override
    public void topicRefreshFinished(String sourceName, boolean complete) {
      if (complete) {
        succeeded = true;
        finished.countDown();
      }
    }

    @Override
    public void refreshFailed(String sourceName, String cause) {
      problem = cause;
      finished.countDown();
    }

    /** Waits while a distant broker keeps responding, and returns whether the listing finished. */
    private boolean awaitWhileProgressing(ReconnectingAdmin admin) throws InterruptedException {
      boolean plain = ClientSecurity.protocol(settings.get()).equals("PLAINTEXT");
      Duration patience =
          Comparators.min(
              requestTimeout, Duration.ofMillis(CONNECTION_PROBE_DELAY_MS * (plain ? 1 : 3)));
      Deadline silence = Deadline.in(patience);
      long seen = 0;
      while (!finished.await(PROGRESS_CHECK_MS, TimeUnit.MILLISECONDS) && !silence.isExpired()) {
        long responses = admin.responseCount();
        if (responses > seen && responses <= LISTING_RESPONSES) {
          seen = responses;
          silence = Deadline.in(patience);
        }
      }
      return finished.getCount() == 0;
    }

    /** Probes the bootstrap servers if the listing stalls. Throws if none of them is usable. */
    List<HostAndPort> findHungServers(ReconnectingAdmin admin) throws InterruptedException {
      if (awaitWhileProgressing(admin)) {
        return List.of();
      }
      ConnectionDiagnosis.Result result =
          new ConnectionDiagnosis(bootstrap, settings.get())
              .run(false, () -> finished.getCount() > 0);
      // The client may have reported a more specific error meanwhile, or have succeeded.
      if (result.failure().isPresent() && finished.getCount() > 0) {
        throw result.failure().get();
      }
      advertised = result.advertised();
      return succeeded ? List.of() : result.hung();
    }

    /** Probes the cluster's brokers while the listing is still pending. */
    Optional<String> findHungBroker() {
      return new ConnectionDiagnosis(bootstrap, settings.get())
          .findHungBroker(advertised, () -> finished.getCount() > 0)
          .filter(unused -> !succeeded);
    }

    /** Throws if the listing fails. {@code knownProblem} explains a timeout. */
    void await(KafkaSource opened, Optional<String> knownProblem) throws InterruptedException {
      boolean listingFinished =
          finished.await(3 * requestTimeout.toMillis(), TimeUnit.MILLISECONDS);
      if (listingFinished && opened.isReady()) {
        return;
      }
      // The security settings do not explain a timeout if the probes find no fault with them.
      boolean timedOut = !listingFinished || problem.contains("timed out");
      BrokerUnreachableException failure =
          timedOut
              ? new BrokerUnreachableException(
                  knownProblem.orElse("Kafka at " + bootstrap + " did not list its topics in time"),
                  "Check the brokers and the network path to them.")
              : new BrokerUnreachableException(
                  problem,
                  problem.contains("Authentication failed")
                      ? "Check the credentials in --command-config, and any variables that it refers to."
                      : "Check --bootstrap-server. A TLS or SASL listener also needs --command-config FILE.");
      // Do not probe after an authentication error: another login could lock the account.
      throw timedOut || problem.contains("does not support")
          ? diagnose(true).orElse(failure)
          : failure;
    }
  }
}
