package io.whence.commit;

import io.whence.commit.RecordedOp.Request;
import io.whence.commit.RecordedOp.Response;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Calls {@link GroupOffsets} and records each call's start, end, request and response. Thread
 * safety: thread-safe.
 */
public final class CommitTraffic implements InstantSource {
  private static final int REMEMBERED_REQUESTS = 40;

  private final long startMs;
  private final List<String> groups;
  private final AtomicLong sequence = new AtomicLong();
  private final AtomicLong ids = new AtomicLong();
  private final AtomicLong writerEpoch = new AtomicLong();
  private final ThreadLocal<Long> callId = ThreadLocal.withInitial(() -> 0L);
  private final ConcurrentLinkedQueue<RecordedOp> recorded = new ConcurrentLinkedQueue<>();
  private final AtomicReferenceArray<CommitRequest> requests =
      new AtomicReferenceArray<>(REMEMBERED_REQUESTS);

  CommitTraffic(long startMs, List<String> groups) {
    this.startMs = startMs;
    this.groups = groups;
  }

  /** Each call gets a unique clock time, which identifies its records in the log. */
  @Override
  public long millis() {
    return startMs + callId.get();
  }

  @Override
  public Instant instant() {
    return Instant.ofEpochMilli(millis());
  }

  List<RecordedOp> recorded() {
    return List.copyOf(recorded);
  }

  /** A call in flight. */
  private record PendingCall(
      long id, long call, Request request, CompletionStage<Response> response) {}

  /** Runs a call and waits for its response. */
  Response call(GroupOffsets offsets, Request request) {
    return end(begin(offsets, request));
  }

  private PendingCall begin(GroupOffsets offsets, Request request) {
    long id = ids.incrementAndGet();
    callId.set(id);
    long call = sequence.incrementAndGet();
    CompletionStage<Response> response;
    try {
      response = response(offsets, request);
    } catch (WhenceException e) {
      response = CompletableFuture.failedStage(e);
    }
    return new PendingCall(id, call, request, response);
  }

  private static CompletionStage<Response> response(GroupOffsets offsets, Request request) {
    if (request instanceof RecordedOp.Commit commit) {
      CommitReply reply = offsets.commit(commit.request(), Cancellation.NONE);
      Response results =
          new RecordedOp.Results(
              reply.results().stream().map(RecordedOp.Verdict::of).toList(), reply.replayed());
      return reply.durable().thenApply(done -> results);
    }
    if (request instanceof RecordedOp.Delete delete) {
      return offsets
          .deleteOffsets(delete.group(), delete.partitions(), Cancellation.NONE)
          .thenApply(
              all ->
                  new RecordedOp.Deleted(all.stream().map(DeletedOffset::previousOffset).toList()));
    }
    if (request instanceof RecordedOp.DeleteGroup delete) {
      return offsets
          .deleteGroup(delete.group(), Cancellation.NONE)
          .thenApply(RecordedOp.DeletedAll::new);
    }
    return CompletableFuture.completedStage(
        new RecordedOp.Seen(offsetsOf(offsets, request.group())));
  }

  /** Returns a group's committed offsets. */
  public static Map<TopicPartition, CommittedOffset> offsetsOf(GroupOffsets offsets, String group) {
    Map<TopicPartition, CommittedOffset> seen = new HashMap<>();
    offsets
        .group(group)
        .ifPresent(
            found ->
                found.forEach(
                    (topic, partition, offset) ->
                        seen.put(new TopicPartition(topic, partition), offset)));
    return seen;
  }

  private Response end(PendingCall pending) {
    Response response;
    try {
      response = pending.response().toCompletableFuture().join();
    } catch (CompletionException e) {
      ErrorReason reason = ((WhenceException) e.getCause()).reason();
      response =
          reason == ErrorReason.STORAGE_ERROR
              ? new RecordedOp.DiskFailed()
              : new RecordedOp.Rejected(reason);
    }
    recorded.add(
        new RecordedOp(
            pending.id(), pending.call(), sequence.incrementAndGet(), pending.request(), response));
    return response;
  }

  /** Issues random calls until the history is long enough. */
  void run(GroupOffsets offsets, Random random, int callCount) {
    Map<TopicPartition, CommittedOffset> seen = Map.of();
    while (ids.get() < callCount) {
      String group = groups.get(random.nextInt(groups.size()));
      List<Request> nextRequests = nextRequests(group, seen, random);
      List<PendingCall> pending = new ArrayList<>();
      nextRequests.forEach(request -> pending.add(begin(offsets, request)));
      pending.forEach(this::end);
      if (random.nextInt(3) == 0) {
        Response response = call(offsets, new RecordedOp.Read(group));
        seen = ((RecordedOp.Seen) response).offsets();
      }
    }
  }

  /** Returns the next concurrent calls: usually one, sometimes several copies of a request. */
  private List<Request> nextRequests(
      String group, Map<TopicPartition, CommittedOffset> seen, Random random) {
    int kind = random.nextInt(100);
    if (kind < 3) {
      return List.of(new RecordedOp.DeleteGroup(group));
    }
    if (kind < 7) {
      int partition = random.nextInt(4);
      return List.of(
          new RecordedOp.Delete(
              group, List.of(partition(partition), partition((partition + 1) % 4))));
    }
    if (kind < 17) {
      CommitRequest earlier = requests.get(random.nextInt(REMEMBERED_REQUESTS));
      return earlier == null ? List.of() : List.of(new RecordedOp.Commit(earlier));
    }
    CommitRequest request = new RandomCommits(random, seen, writerEpoch).request(group, "");
    if (kind < 50) {
      return List.of(new RecordedOp.Commit(request));
    }
    request = withRequestId(request, "request-" + ids.get() + "-" + random.nextInt(1_000));
    requests.set(random.nextInt(REMEMBERED_REQUESTS), request);
    List<Request> nextRequests = new ArrayList<>();
    for (int i = 0; i < (kind < 80 ? 1 : 3); i++) {
      nextRequests.add(new RecordedOp.Commit(request));
    }
    if (kind >= 98) {
      CommitRequest conflicting = new RandomCommits(random, seen, writerEpoch).request(group, "");
      nextRequests.add(new RecordedOp.Commit(withRequestId(conflicting, request.requestId())));
    }
    return nextRequests;
  }

  private static CommitRequest withRequestId(CommitRequest request, String requestId) {
    return new CommitRequest(
        request.group(),
        request.entries(),
        requestId,
        request.atomic(),
        request.dryRun(),
        request.writer(),
        request.cause());
  }

  private static TopicPartition partition(int number) {
    return new TopicPartition(GroupsDir.TOPIC, number);
  }
}
