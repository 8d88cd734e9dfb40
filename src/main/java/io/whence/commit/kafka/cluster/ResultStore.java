package io.whence.commit.kafka.cluster;

import io.whence.commit.ChangeCause;
import io.whence.commit.CommitRequest;
import io.whence.commit.CommitResult;
import io.whence.commit.format.BytesReader;
import io.whence.commit.format.BytesWriter;
import io.whence.commit.format.CommitCodec;
import io.whence.commit.format.RequestKey;
import io.whence.commit.rules.CommitFailures;
import io.whence.commit.rules.CommitRules;
import io.whence.kafka.Deadline;
import io.whence.kafka.protocol.commit.GroupProducer;
import io.whence.kafka.protocol.commit.KeyValue;
import io.whence.model.WhenceException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Stores commit results in the state topic, a Kafka topic that all Whence nodes share. A result is
 * written in the same transaction as its offsets, so it exists if and only if the commit took
 * effect. Thread-safe; the methods may block.
 *
 * <p>A <i>call</i> is one client RPC. A client that retries a request makes several calls with the
 * same request ID.
 */
public final class ResultStore {
  private static final String REQUEST = "request";
  private static final String CALL = "call";

  private final StateTopic topic;
  private final InstantSource clock;
  private final Limits limits;

  /**
   * The stored result of the most recent call for a request. {@code fingerprint} is a hash of the
   * request's contents.
   */
  public record StoredCommitResult(UUID callId, long fingerprint, List<CommitResult> entries) {}

  /**
   * The settings that determine how many results are kept, and for how long.
   *
   * @param requestWindow how long a request ID is retained for deduplication
   * @param planTtl how long an offset reset plan stays valid
   */
  public record Limits(
      Duration requestWindow, int maxRequests, Duration planTtl, Duration commitTimeout) {
    /**
     * Returns how long a call's result is kept. The result must remain available for as long as
     * another node could still run the forwarded call. The duration includes a margin for clock
     * skew.
     */
    private Duration callResultTtl() {
      return CommitForwarder.MAX_AGE.multipliedBy(2).plus(commitTimeout.multipliedBy(3));
    }

    public Duration longestTtl() {
      return Collections.max(List.of(callResultTtl(), requestWindow, planTtl));
    }

    private Duration ttlFor(CommitRequest request) {
      if (request.cause() == ChangeCause.RESET) {
        return longestTtl();
      }
      return request.requestId().isEmpty()
          ? callResultTtl()
          : Collections.max(List.of(callResultTtl(), requestWindow));
    }
  }

  public ResultStore(StateTopic topic, InstantSource clock, Limits limits) {
    this.topic = topic;
    this.clock = clock;
    this.limits = limits;
  }

  /** Reads the state topic to its end and starts a session. */
  public Session open(Deadline deadline) {
    return new Session(topic.catchUp(deadline), deadline);
  }

  private static String key(CommitCall call) {
    CommitRequest request = call.request();
    if (request.requestId().isEmpty()) {
      return StateFormat.key(CALL, call.id().toString());
    }
    RequestKey hash = RequestKey.of(request.group(), request.requestId());
    return StateFormat.key(REQUEST, new UUID(hash.high(), hash.low()).toString());
  }

  /** The reads and writes of one transaction. Not thread-safe. */
  public final class Session {
    private final StateTopic.View view;
    private final Deadline deadline;
    private final List<KeyValue> records = new ArrayList<>();

    private Session(StateTopic.View view, Deadline deadline) {
      this.view = view;
      this.deadline = deadline;
    }

    /**
     * Returns whether a transaction that is still open has written a result for the call. Check
     * this before {@link #find}.
     */
    public boolean isPending(CommitCall call) {
      return view.index().isPending(key(call));
    }

    public Optional<StoredCommitResult> find(CommitCall call) {
      return topic
          .read(view, key(call), deadline)
          .map(bytes -> new BytesReader(bytes, "commit result"))
          .map(
              in ->
                  new StoredCommitResult(
                      in.readUuid(), in.readLong(), in.readList(CommitCodec::readResult)));
    }

    /**
     * Returns an error if the call has a request ID and the store has reached its limit of request
     * IDs.
     */
    public Optional<WhenceException> capacityError(CommitCall call) {
      return call.request().requestId().isEmpty()
              || view.index().count(REQUEST) < limits.maxRequests()
          ? Optional.empty()
          : Optional.of(CommitFailures.tooManyRequests(limits.maxRequests()));
    }

    public void add(CommitCall call, List<CommitResult> entries) {
      byte[] payload =
          new BytesWriter(64)
              .writeUuid(call.id())
              .writeLong(CommitRules.fingerprint(call.request()))
              .writeList(entries, CommitCodec::writeResult)
              .toBytes();
      long nowMs = clock.millis();
      records.addAll(
          StateFormat.encode(
              key(call), payload, nowMs, nowMs + limits.ttlFor(call.request()).toMillis()));
    }

    public void writeTo(GroupProducer producer) {
      topic.write(producer, view, records, deadline);
    }
  }
}
