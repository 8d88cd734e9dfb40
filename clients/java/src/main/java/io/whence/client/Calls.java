package io.whence.client;

import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import io.whence.v1.ClusterServiceGrpc;
import io.whence.v1.ListNodesRequest;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Runs calls with a deadline, and names the server in their failures. Thread-safe.
 *
 * @param connected whether the channel has ever been ready
 */
record Calls(
    ManagedChannel channel, AtomicBoolean connected, Duration connectTimeout, Duration timeout) {
  interface Call<S, T> {
    T send(S stub) throws InterruptedException;
  }

  <S extends AbstractStub<S>, T> T lookup(Function<Channel, S> stubs, Function<S, T> call) {
    return send(stubs, stub -> Retry.lookup(stub, call));
  }

  <S extends AbstractStub<S>, T> T send(Function<Channel, S> stubs, Call<S, T> call) {
    try {
      Deadline deadline = deadline();
      if (!connected.get()) {
        connect(deadline.minimum(Deadline.after(connectTimeout.toMillis(), TimeUnit.MILLISECONDS)));
      }
      return call.send(stubs.apply(channel).withDeadline(deadline).withWaitForReady());
    } catch (StatusRuntimeException e) {
      throw failed(e);
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  /**
   * Waits briefly for the first connection, so that a wrong address fails before the call's
   * timeout.
   */
  private void connect(Deadline deadline) throws InterruptedException {
    for (ConnectivityState state; (state = channel.getState(true)) != ConnectivityState.READY; ) {
      CountDownLatch changed = new CountDownLatch(1);
      channel.notifyWhenStateChanged(state, changed::countDown);
      if (state == ConnectivityState.SHUTDOWN
          || !changed.await(deadline.timeRemaining(TimeUnit.NANOSECONDS), TimeUnit.NANOSECONDS)) {
        probe();
        break;
      }
    }
    connected.set(true);
  }

  /** Only a failed call reveals why the channel cannot connect. This one does not wait for it. */
  private void probe() {
    try {
      ClusterServiceGrpc.newBlockingStub(channel)
          .withDeadlineAfter(1, TimeUnit.SECONDS)
          .listNodes(ListNodesRequest.getDefaultInstance());
    } catch (StatusRuntimeException e) {
      if (Failure.of(e).reason().isEmpty()) {
        throw e;
      }
    }
  }

  Deadline deadline() {
    return Deadline.after(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  CallException failed(StatusRuntimeException error) {
    return new CallException(channel.authority(), error);
  }

  CallException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return failed(
        Status.CANCELLED.withDescription("interrupted").withCause(cause).asRuntimeException());
  }
}
