package io.whence.bench.lookup;

import io.whence.bench.Channels;
import io.whence.bench.Load;
import io.whence.bench.Machine;
import io.whence.bench.PageCache;
import io.whence.bench.WhenceServer;
import io.whence.bench.data.DataSet;
import io.whence.bench.data.LogPlan;
import io.whence.bench.data.Shape;
import io.whence.record.CompressionCodec;
import io.whence.testkit.BrokerOnCopiedLogs;
import io.whence.testkit.Directories;
import io.whence.testkit.KafkaBroker;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.internals.AppInfoParser;

/**
 * Manages the Whence server and Kafka broker under comparison, which hold the same records. Each is
 * started on first use and stopped when no longer needed, so that an idle server does not distort a
 * measurement. Thread safety: single-writer.
 */
final class Lab implements AutoCloseable {
  private static final int BATCH_RECORDS = 100;
  private static final int BATCHES_PER_SEGMENT = 50;
  private static final int VALUE_BYTES = 30;
  private static final int DISTINCT_LOOKUPS = 64;
  private static final int WARM_UP_CALLERS = 2;
  private static final int WARM_UP_TIMES = 3;
  private static final int LEADER_LIMIT_MS = 120_000;

  private final Settings settings;
  private final Path directory;
  private final Path data;
  private Optional<PageCache> pageCache = Optional.empty();
  private boolean isWritten;
  private boolean isWarm;
  private Optional<WhenceServer> whence = Optional.empty();
  private Optional<KafkaBroker> kafka = Optional.empty();

  Lab(Settings settings) {
    this.settings = settings;
    directory = Directories.temporary("whence-load");
    data = directory.resolve("compared");
  }

  Settings settings() {
    return settings;
  }

  /**
   * Returns the method for dropping the page cache. The first call tests the method, which drops
   * the cache.
   */
  PageCache pageCache() {
    if (pageCache.isEmpty()) {
      pageCache = Optional.of(PageCache.find(directory));
    }
    return pageCache.get();
  }

  /** Describes the current machine, server and client configuration for the report. */
  Map<String, String> conditions() throws IOException {
    Map<String, String> conditions = Machine.conditions();
    conditions.put(
        "servers",
        "Kafka %s and Whence, each with %s"
            .formatted(AppInfoParser.getVersion(), String.join(" ", Machine.SERVER_OPTIONS)));
    conditions.put("clients", "in one JVM, Java " + Runtime.version().feature());
    conditions.put(
        "rounds",
        "median of %d interleaved rounds of %s s".formatted(settings.rounds(), settings.seconds()));
    return conditions;
  }

  /** Returns the topics that both servers have. */
  List<LogPlan> plans() {
    List<LogPlan> plans = new ArrayList<>();
    for (Shape shape : List.of(Shape.ABOUT_EVERY_MS, Shape.DISORDERED)) {
      for (CompressionCodec codec : List.of(CompressionCodec.NONE, CompressionCodec.LZ4)) {
        String name =
            (shape == Shape.ABOUT_EVERY_MS ? "ordered" : "disordered")
                + (codec == CompressionCodec.NONE ? "" : "-lz4");
        plans.add(
            new LogPlan(
                name,
                settings.maxPartitions(),
                settings.topicRecords(),
                shape,
                new LogPlan.Batches(codec, BATCH_RECORDS, BATCHES_PER_SEGMENT, VALUE_BYTES)));
      }
    }
    return plans;
  }

  /** Returns the lookup requests for one topic and partition count. */
  List<LookupRequest> lookups(LogPlan plan, int partitions) {
    return LookupRequest.of(plan, partitions, DISTINCT_LOOKUPS);
  }

  /** Returns the Whence server, starting it if necessary. */
  WhenceServer whence() throws Exception {
    if (whence.isEmpty()) {
      whence = Optional.of(WhenceServer.start(data()));
    }
    return whence.get();
  }

  /** Shuts the Whence server down gracefully if it is running. */
  void stopWhence() {
    isWarm = false;
    whence.ifPresent(WhenceServer::stop);
    whence = Optional.empty();
  }

  /** Returns the Kafka broker, starting it on a copy of the same logs if necessary. */
  KafkaBroker kafka() throws Exception {
    if (kafka.isEmpty()) {
      stopWhence();
      Machine.progress("Kafka opens a copy of the same logs");
      kafka = Optional.of(BrokerOnCopiedLogs.start(data(), Map.of(), Machine.SERVER_OPTIONS));
      awaitLeaders(kafka.get());
    }
    return kafka.get();
  }

  /**
   * Warms up the JIT compilers of both servers and all clients with the largest and smallest
   * requests. Runs once per server start.
   */
  void warmUp() throws Exception {
    kafka();
    if (isWarm) {
      return;
    }
    Machine.progress("warming up");
    LogPlan plan = plans().get(plans().size() - 1);
    for (int partitions : List.of(settings.maxPartitions(), 1)) {
      for (PeerKind kind : PeerKind.values()) {
        try (LookupSession session = session(kind, lookups(plan, partitions), WARM_UP_CALLERS)) {
          Load.run(session.callers(), settings.nanos() * WARM_UP_TIMES);
        }
      }
    }
    isWarm = true;
  }

  /**
   * Waits until the broker leads all partitions, which happens after it logs that it has started.
   */
  void awaitLeaders(KafkaBroker broker) throws Exception {
    Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
    for (LogPlan plan : plans()) {
      for (int i = 0; i < plan.partitions(); i++) {
        ends.put(new TopicPartition(plan.topic(), i), OffsetSpec.latest());
      }
    }
    try (Admin admin = broker.admin()) {
      ListOffsetsOptions options = new ListOffsetsOptions().timeoutMs(LEADER_LIMIT_MS);
      admin.listOffsets(ends, options).all().get(LEADER_LIMIT_MS, TimeUnit.MILLISECONDS);
    }
  }

  private Path data() throws Exception {
    if (!isWritten) {
      Machine.progress("writing " + plans().size() + " topics");
      DataSet.write(data, plans());
      isWritten = true;
    }
    return data;
  }

  /** Drops both servers' files from the page cache. */
  void dropPageCache() throws Exception {
    List<Path> directories = new ArrayList<>(List.of(directory));
    kafka.ifPresent(broker -> directories.add(broker.logDir()));
    pageCache().dropAll(directories);
  }

  /** Returns whether a file is one of the logs or their indexes. */
  boolean isLogOrIndexFile(String file) {
    return Path.of(file).startsWith(directory);
  }

  /** Writes a separate data directory for one measurement. */
  Path write(String name, LogPlan plan) throws Exception {
    Path dataDirectory = directory.resolve(name);
    DataSet.write(dataDirectory, List.of(plan));
    return dataDirectory;
  }

  /** Removes logs that are no longer needed. */
  void remove(Path dataDirectory) {
    Directories.delete(dataDirectory);
  }

  /** Creates concurrent callers for a system under test. */
  LookupSession session(PeerKind kind, List<LookupRequest> lookups, int callers) throws Exception {
    return switch (kind) {
      case KAFKA -> adminSession(lookups, callers);
      case KAFKA_BYTES -> socketSession(lookups, callers);
      case WHENCE, WHENCE_BYTES, NO_OP, NO_OP_BYTES ->
          session(kind, whence(), lookups, callers, Channels.CALLERS_PER_CHANNEL);
    };
  }

  /** Creates concurrent callers for the given Whence server. */
  static LookupSession session(
      PeerKind kind,
      WhenceServer server,
      List<LookupRequest> lookups,
      int callers,
      int callersPerChannel)
      throws Exception {
    Channels channels = Channels.open(server.port(), callers, callersPerChannel);
    if (kind == PeerKind.NO_OP || kind == PeerKind.NO_OP_BYTES) {
      BytesClient.primeNoOp(channels.of(0), lookups);
    }
    return session(
        kind,
        lookups,
        IntStream.range(0, callers)
            .mapToObj(
                i ->
                    switch (kind) {
                      case WHENCE -> WhenceClient.ofWhence(channels.of(i), lookups);
                      case NO_OP -> WhenceClient.ofNoOp(channels.of(i), lookups);
                      case NO_OP_BYTES -> BytesClient.ofNoOp(channels.of(i), lookups);
                      default -> BytesClient.ofWhence(channels.of(i), lookups);
                    })
            .toList(),
        channels::close);
  }

  private LookupSession adminSession(List<LookupRequest> lookups, int callers) throws Exception {
    KafkaBroker broker = kafka();
    List<Admin> admins = IntStream.range(0, callers).mapToObj(i -> broker.admin()).toList();
    return session(
        PeerKind.KAFKA,
        lookups,
        admins.stream().map(admin -> new AdminClient(admin, lookups)).toList(),
        () -> admins.forEach(Admin::close));
  }

  private LookupSession socketSession(List<LookupRequest> lookups, int callers) throws Exception {
    String address = kafka().bootstrapServers();
    int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
    List<KafkaSocket> sockets =
        IntStream.range(0, callers).mapToObj(i -> new KafkaSocket(port, lookups)).toList();
    return session(
        PeerKind.KAFKA_BYTES, lookups, sockets, () -> sockets.forEach(KafkaSocket::close));
  }

  private static LookupSession session(
      PeerKind kind,
      List<LookupRequest> lookups,
      List<? extends LookupClient> clients,
      Runnable release) {
    return new LookupSession(
        IntStream.range(0, clients.size())
            .mapToObj(
                i ->
                    new LookupCaller(
                        clients.get(i),
                        lookups,
                        kind.title(),
                        i * DISTINCT_LOOKUPS / clients.size()))
            .toList(),
        release);
  }

  /** Stops both servers. They restart on next use. */
  void closeServers() {
    isWarm = false;
    whence.ifPresent(WhenceServer::close);
    whence = Optional.empty();
    kafka.ifPresent(KafkaBroker::close);
    kafka = Optional.empty();
  }

  @Override
  public void close() throws IOException {
    closeServers();
    Directories.delete(directory);
  }
}
