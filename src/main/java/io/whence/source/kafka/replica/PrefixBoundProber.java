package io.whence.source.kafka.replica;

import io.whence.log.LogSnapshot;
import io.whence.log.StoredRecord;
import io.whence.log.UnreplicatedPrefix;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Finds an upper bound for the timestamps in each replica's {@link UnreplicatedPrefix}, that is,
 * the leader's records before the replica's first offset. A lookup of a timestamp at or above the
 * bound can ignore those records.
 *
 * <p>Each call to {@link #check} starts a <em>pass</em>, which advances the {@link
 * PrefixBoundSearch} of every replica as far as possible. A pass consists of <em>rounds</em>. Each
 * round sends one ListOffsets request per leader, with one timestamp to probe for each partition.
 * Confined to the executor's single thread.
 */
public final class PrefixBoundProber {
  /**
   * The maximum number of rounds in one pass. No search needs this many, provided that the replica
   * does not grow.
   */
  private static final int MAX_ROUNDS = 150;

  private final Leaders leaders;
  private final Supplier<List<FollowedPartition>> partitions;
  private final Executor executor;
  private final Duration timeout;

  /** The searches of the replicas that have an unreplicated prefix. */
  private Map<FollowedPartition, Pass> searches = new IdentityHashMap<>();

  /** The partitions whose request failed in this pass. They are retried in the next pass. */
  private final Set<FollowedPartition> failed = new HashSet<>();

  private boolean inFlight;

  private int remainingRounds;

  /** {@code executor} handles the responses, on the same thread that calls {@link #check}. */
  public PrefixBoundProber(
      Leaders leaders,
      Supplier<List<FollowedPartition>> partitions,
      Executor executor,
      Duration timeout) {
    this.leaders = leaders;
    this.partitions = partitions;
    this.executor = executor;
    this.timeout = timeout;
  }

  /**
   * One replica's search, and the replica's state at the start of the current pass. Records that
   * arrive during the pass are ignored until the next pass, because a pass over a busy topic would
   * otherwise never end.
   *
   * @param largestMs the replica's largest timestamp when the pass began
   * @param truncations the replica's truncation count; results are discarded if it changes
   */
  private record Pass(PrefixBoundSearch search, long largestMs, int truncations) {}

  /** The timestamp to look up for one partition in a round. */
  private record Probe(FollowedPartition partition, Pass pass, long ms) {}

  /**
   * Starts a pass over the incomplete searches, unless a pass is already running. Does not block.
   */
  public void check() {
    if (inFlight) {
      return;
    }
    failed.clear();
    remainingRounds = MAX_ROUNDS;
    Map<FollowedPartition, Pass> current = new IdentityHashMap<>();
    for (FollowedPartition partition : partitions.get()) {
      int truncations = partition.truncationCount();
      LogSnapshot log = partition.log().snapshot();
      UnreplicatedPrefix prefix = log.unreplicatedPrefix();
      if (prefix != null && partition.isCaughtUp()) {
        long largestMs = log.largestTimestampMs(prefix.endOffset());
        searchOf(partition, log, prefix, largestMs)
            .ifPresent(search -> current.put(partition, new Pass(search, largestMs, truncations)));
      }
    }
    searches = current;
    sendRound();
  }

  /** Continues or starts a search. Returns empty if no replicated record has a timestamp yet. */
  private Optional<PrefixBoundSearch> searchOf(
      FollowedPartition partition, LogSnapshot log, UnreplicatedPrefix prefix, long largestMs) {
    Pass previous = searches.get(partition);
    if (previous != null
        && previous.truncations() == partition.truncationCount()
        && previous.search().endOffset() == prefix.endOffset()) {
      PrefixBoundSearch search = previous.search();
      search.nextPass();
      search.adoptBound(prefix.timestampBoundMs());
      if (search.timestampBoundMs() < prefix.timestampBoundMs()) {
        partition.log().setPrefixTimestampBound(search.endOffset(), search.timestampBoundMs());
      }
      return Optional.of(search);
    }
    return largestMs < 0
        ? Optional.empty()
        : Optional.of(
            new PrefixBoundSearch(
                prefix.endOffset(), prefix.timestampBoundMs(), firstTimestampMs(log, largestMs)));
  }

  /**
   * Returns the timestamp of the replica's first record, or {@code defaultMs} if it is unreadable.
   */
  private static long firstTimestampMs(LogSnapshot log, long defaultMs) {
    try {
      List<StoredRecord> first =
          log.read(log.firstOffset(), 1, 1, IsolationLevel.READ_UNCOMMITTED, Cancellation.NONE);
      return first.isEmpty() ? defaultMs : first.get(0).stamp().timestampMs();
    } catch (WhenceException e) {
      return defaultMs;
    }
  }

  private void sendRound() {
    List<Probe> probes = probes();
    if (probes.isEmpty() || remainingRounds == 0) {
      return;
    }
    remainingRounds--;
    Map<TopicPartition, Position> positions = new HashMap<>();
    probes.forEach(
        probe -> positions.put(probe.partition().partition(), new Position.AtOrAfter(probe.ms())));
    Map<TopicPartition, CompletableFuture<LeaderOffset>> responses =
        leaders.listOffsets(positions, IsolationLevel.READ_UNCOMMITTED, timeout);
    inFlight = true;
    StartOffsets.whenAllDone(responses.values())
        .thenRun(() -> executor.execute(() -> apply(probes, responses)));
  }

  private List<Probe> probes() {
    List<Probe> probes = new ArrayList<>();
    searches.forEach(
        (partition, pass) -> {
          PrefixBoundSearch search = pass.search();
          if (partition.fault().isEmpty() && !search.isComplete() && !failed.contains(partition)) {
            OptionalLong next = search.next(pass.largestMs());
            next.ifPresent(ms -> probes.add(new Probe(partition, pass, ms)));
          }
        });
    return probes;
  }

  private void apply(
      List<Probe> probes, Map<TopicPartition, CompletableFuture<LeaderOffset>> responses) {
    inFlight = false;
    for (Probe probe : probes) {
      CompletableFuture<LeaderOffset> response =
          Objects.requireNonNull(responses.get(probe.partition().partition()), "a response");
      if (response.isCompletedExceptionally()) {
        failed.add(probe.partition());
      } else {
        apply(probe, response.join());
      }
    }
    sendRound();
  }

  private static void apply(Probe probe, LeaderOffset response) {
    PrefixBoundSearch search = probe.pass().search();
    search.record(probe.ms(), response, probe.pass().largestMs());
    UnreplicatedPrefix prefix = probe.partition().log().snapshot().unreplicatedPrefix();
    if (prefix != null
        && probe.pass().truncations() == probe.partition().truncationCount()
        && prefix.endOffset() == search.endOffset()
        && search.timestampBoundMs() < prefix.timestampBoundMs()) {
      probe
          .partition()
          .log()
          .setPrefixTimestampBound(search.endOffset(), search.timestampBoundMs());
    }
  }
}
