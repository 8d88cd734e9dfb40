package io.whence.cli.serverless;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.smallrye.mutiny.Multi;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LocalCallTest {
  private final List<Object> events = new ArrayList<>();

  @Test
  void longStream_readsAheadByABoundedAmountAndDeliversOnlyRequestedResponses() {
    AtomicInteger produced = new AtomicInteger();
    LocalCall<String, Integer> call =
        start(Multi.createFrom().range(0, 1_000).invoke(produced::incrementAndGet));

    call.request(2);

    assertThat(events).containsExactly(0, 1);
    assertThat(produced.get()).isBetween(3, 10);
  }

  @Test
  void streamFailsWhileReadingAhead_earlierResponsesAreDeliveredBeforeTheStatus() {
    LocalCall<String, Integer> call =
        start(
            Multi.createFrom()
                .range(0, 3)
                .onCompletion()
                .failWith(Status.UNAVAILABLE.asRuntimeException()));

    call.request(2);
    assertThat(events).containsExactly(0, 1);
    call.request(1);

    assertThat(events).containsExactly(0, 1, 2, Status.Code.UNAVAILABLE);
  }

  @Test
  void cancelWithUndeliveredResponses_closesAsCancelledEvenIfTheStreamHadEnded() {
    LocalCall<String, Integer> call = start(Multi.createFrom().range(0, 3));

    call.request(1);
    call.cancel("no longer needed", null);
    call.request(5);

    assertThat(events).containsExactly(0, Status.Code.CANCELLED);
  }

  @Test
  void largeResponses_areReadAheadOneAtATime() {
    AtomicInteger produced = new AtomicInteger();
    BytesValue large = BytesValue.of(ByteString.copyFrom(new byte[3 << 20]));
    LocalCall<String, BytesValue> call =
        start(Multi.createFrom().range(0, 100).invoke(produced::incrementAndGet).map(i -> large));

    call.request(1);

    assertThat(events).hasSize(1);
    assertThat(produced).hasValue(2);
  }

  private <R> LocalCall<String, R> start(Multi<R> responses) {
    LocalCall<String, R> call = new LocalCall<>((request, signal) -> responses, Runnable::run);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(R response) {
            events.add(response);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            events.add(status.getCode());
          }
        },
        new Metadata());
    call.sendMessage("request");
    return call;
  }
}
