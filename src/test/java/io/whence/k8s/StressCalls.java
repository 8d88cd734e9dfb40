package io.whence.k8s;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.rpc.ErrorInfo;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.whence.testkit.TextCalls;
import io.whence.v1.PartitionError;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Sends requests in protobuf's text format, retries retriable errors and counts outcomes.
 * Thread-safe.
 */
final class StressCalls {
  private static final String OK = "OK";
  private static final Set<String> RETRIABLE =
      Set.of(
          "DEADLINE_EXCEEDED",
          "OVERLOADED",
          "STORAGE_FULL",
          "STORAGE_ERROR",
          "NOT_READY",
          "DRAINING",
          "LEADER_UNAVAILABLE",
          "REGISTRY_UNAVAILABLE");

  private final Channel channel;
  private final BooleanSupplier finished;
  private final Map<String, Map<String, Long>> outcomes = new ConcurrentSkipListMap<>();

  /**
   * Once {@code finished} is true, a call throws {@link CancellationException} instead of retrying.
   */
  StressCalls(Channel channel, BooleanSupplier finished) {
    this.channel = channel;
    this.finished = finished;
  }

  /** Prepares a call, whose outcomes are counted under the RPC's name and {@code subject}. */
  <Q, R extends Message> Call<Q, R> of(
      MethodDescriptor<Q, R> method, Object subject, String... requests) {
    return new Call<>(method, subject, List.of(requests));
  }

  List<String> calledRpcs() {
    return outcomes.keySet().stream().map(kind -> kind.split(" ", -1)[0]).distinct().toList();
  }

  void printOutcomes() {
    outcomes.forEach((kind, counts) -> System.out.printf("  %-34s %s%n", kind, counts));
  }

  /** One call with its retries. Not thread-safe. */
  final class Call<Q, R extends Message> {
    private final MethodDescriptor<Q, R> method;
    private final String kind;
    private final List<String> requests;
    private String expected = OK;
    private String acceptedOnRetry = "";

    private Call(MethodDescriptor<Q, R> method, Object subject, List<String> requests) {
      this.method = method;
      this.kind = method.getBareMethodName() + " " + subject;
      this.requests = requests;
    }

    /** Accepts the error that a retry gets if an earlier attempt took effect. */
    Call<Q, R> acceptingOnRetry(String reason) {
      acceptedOnRetry = reason;
      return this;
    }

    void assertRejected(String reason) {
      expected = reason;
      responses();
    }

    R response() {
      return responses().get(0);
    }

    List<R> responses() {
      return checkEach(response -> {});
    }

    /**
     * Returns the responses of the successful attempt. Also checks those of partly failed attempts.
     */
    List<R> checkEach(Consumer<R> check) {
      for (int attempt = 0; ; attempt++) {
        List<R> responses = new ArrayList<>();
        Map<String, String> reasons = send(responses);
        Map<String, Long> counts =
            outcomes.computeIfAbsent(kind, key -> new ConcurrentSkipListMap<>());
        reasons.keySet().forEach(reason -> counts.merge(reason, 1L, Long::sum));
        responses.forEach(check);
        if (reasons.containsKey(expected)
            || (attempt > 0 && reasons.containsKey(acceptedOnRetry))) {
          return responses;
        }
        reasons.keySet().removeAll(RETRIABLE);
        assertThat(reasons).as("non-retriable outcomes of %s", kind).isEmpty();
        if (finished.getAsBoolean()) {
          throw new CancellationException();
        }
        Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(100L << Math.min(attempt, 4)));
      }
    }

    /** Returns a message for each error reason at any level of the result, or else OK. */
    private Map<String, String> send(List<R> responses) {
      CompletableFuture<com.google.rpc.Status> closed = new CompletableFuture<>();
      ClientCall<Q, R> call =
          channel.newCall(method, CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS));
      call.start(
          new ClientCall.Listener<>() {
            @Override
            public void onMessage(R response) {
              responses.add(response);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
              closed.completeAsync(
                  () -> StatusProto.fromStatusAndTrailers(status, trailers), Runnable::run);
            }
          },
          new Metadata());
      call.request(Integer.MAX_VALUE);
      for (String request : requests) {
        byte[] bytes = TextCalls.encode(method.getBareMethodName(), request);
        call.sendMessage(method.parseRequest(new ByteArrayInputStream(bytes)));
      }
      call.halfClose();
      com.google.rpc.Status status = closed.join();
      Map<String, String> reasons = new HashMap<>();
      collectErrors(responses, reasons);
      if (status.getCode() != 0 || reasons.isEmpty()) {
        reasons.put(reason(status), status.getMessage());
      }
      return reasons;
    }
  }

  private static String reason(com.google.rpc.Status status) {
    try {
      for (var detail : status.getDetailsList()) {
        if (detail.is(ErrorInfo.class)) {
          return detail.unpack(ErrorInfo.class).getReason();
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Status.fromCodeValue(status.getCode()).getCode().name();
  }

  private static void collectErrors(Object value, Map<String, String> reasons) {
    if (value instanceof PartitionError error) {
      String reason = error.getReason().name().replace("ERROR_REASON_", "");
      assertThat(error.getRetriable()).as(reason).isEqualTo(RETRIABLE.contains(reason));
      reasons.put(reason, error.getMessage());
    } else if (value instanceof List<?> list) {
      list.forEach(element -> collectErrors(element, reasons));
    } else if (value instanceof Message message) {
      for (var field : message.getDescriptorForType().getFields()) {
        if (field.getType() == FieldDescriptor.Type.MESSAGE
            && (field.isRepeated() || message.hasField(field))) {
          collectErrors(message.getField(field), reasons);
        }
      }
    }
  }
}
