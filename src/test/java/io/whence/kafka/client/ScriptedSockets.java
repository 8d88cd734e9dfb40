package io.whence.kafka.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.network.ChannelState;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.NetworkSend;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.network.Send;
import org.apache.kafka.common.network.TransferableChannel;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;
import org.jspecify.annotations.Nullable;

/**
 * One client's simulated connections to scripted brokers. Requests and responses are serialized in
 * Kafka's wire format.
 */
final class ScriptedSockets implements Selectable {
  private final ManualClock clock;
  private final Function<InetSocketAddress, Optional<ScriptedBroker>> brokers;
  private final Map<String, Connection> connections = new LinkedHashMap<>();
  private final List<String> connected = new ArrayList<>();
  private final Map<String, ChannelState> disconnected = new HashMap<>();
  private final List<NetworkReceive> received = new ArrayList<>();
  private boolean wakeupRequested;
  private boolean lastPollWasEmpty;

  private static final class Connection {
    private final @Nullable ScriptedBroker broker;
    private final Queue<ScriptedRequest> requests = new ArrayDeque<>();
    private boolean established;
    private boolean dropped;
    private @Nullable ByteBuffer response;
    private long responseDueMs;

    Connection(@Nullable ScriptedBroker broker) {
      this.broker = broker;
    }
  }

  ScriptedSockets(
      ManualClock clock, Function<InetSocketAddress, Optional<ScriptedBroker>> brokers) {
    this.clock = clock;
    this.brokers = brokers;
  }

  @Override
  public void connect(String id, InetSocketAddress address, int sendBytes, int receiveBytes) {
    synchronized (clock) {
      connections.put(id, new Connection(brokers.apply(address).orElse(null)));
    }
  }

  /**
   * Makes the open connections discard all requests, as when a load balancer drops a connection
   * without closing it.
   */
  void dropSilently() {
    connections.values().forEach(connection -> connection.dropped = true);
  }

  @Override
  public void send(NetworkSend send) {
    ByteBuffer bytes = bytes(send);
    int size = bytes.getInt();
    RequestHeader header = RequestHeader.parse(bytes);
    ApiMessage body = header.apiKey().messageType.newRequest();
    body.read(new ByteBufferAccessor(bytes), header.apiVersion());
    synchronized (clock) {
      Connection connection = connections.get(send.destinationId());
      var request = new ScriptedRequest(header, body, size, clock.milliseconds());
      if (!connection.dropped) {
        connection.requests.add(request);
        connection.broker.record(request);
      }
    }
  }

  private static ByteBuffer bytes(Send send) {
    ByteBuffer bytes = ByteBuffer.allocate((int) send.size());
    InvocationHandler sink =
        (proxy, method, arguments) -> {
          if (!method.getName().equals("write")) {
            return false; // The only other method called is hasPendingWrites.
          }
          int before = bytes.position();
          Stream.of((ByteBuffer[]) arguments[0]).forEach(bytes::put);
          return (long) bytes.position() - before;
        };
    Class<?>[] type = {TransferableChannel.class};
    try {
      send.writeTo(
          (TransferableChannel) Proxy.newProxyInstance(Send.class.getClassLoader(), type, sink));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.flip();
  }

  @Override
  public void poll(long timeoutMs) {
    synchronized (clock) {
      connected.clear();
      disconnected.clear();
      received.clear();
      // After an empty poll with no timeout, wait 1 ms so that a busy-polling client lets the clock
      // advance.
      long deadlineMs = clock.milliseconds() + Math.max(timeoutMs, lastPollWasEmpty ? 1 : 0);
      clock.await(this::exchange, () -> Math.min(deadlineMs, nextEventMs()));
      lastPollWasEmpty = timeoutMs == 0 && !exchange();
      wakeupRequested = false;
    }
  }

  private long nextEventMs() {
    long nextMs = Long.MAX_VALUE;
    for (Connection connection : connections.values()) {
      ScriptedRequest request = connection.requests.peek();
      long dueMs =
          connection.response != null
              ? connection.responseDueMs
              : request == null ? 0 : request.maxWaitEndMs();
      nextMs = dueMs > clock.milliseconds() ? Math.min(nextMs, dueMs) : nextMs;
    }
    return nextMs;
  }

  /** Lets the brokers process requests, and returns whether the client has an event to handle. */
  private boolean exchange() {
    if (hasEvents() || !clock.isRunning()) {
      return hasEvents();
    }
    connections.forEach(this::exchange);
    connections.keySet().removeAll(disconnected.keySet());
    return hasEvents();
  }

  private void exchange(String id, Connection connection) {
    ScriptedBroker broker = connection.broker;
    if (broker == null || broker.isStopped()) {
      disconnected.put(
          id, connection.established ? ChannelState.READY : ChannelState.NOT_CONNECTED);
    } else if (connection.established) {
      respond(id, connection, broker);
    } else if (broker.logIn()) {
      connection.established = true;
      connected.add(id);
    } else {
      var failure = new SaslAuthenticationException("invalid credentials");
      disconnected.put(id, new ChannelState(ChannelState.State.AUTHENTICATION_FAILED, failure, id));
    }
  }

  private boolean hasEvents() {
    return wakeupRequested
        || !connected.isEmpty()
        || !disconnected.isEmpty()
        || !received.isEmpty();
  }

  private void respond(String id, Connection connection, ScriptedBroker broker) {
    ScriptedRequest request = connection.requests.peek();
    if (request != null && broker.rejectsSize(request)) {
      disconnected.put(id, ChannelState.READY);
      return;
    }
    if (request != null && connection.response == null) {
      ApiMessage body = broker.handle(request);
      if (body != null) {
        ResponseHeader header = request.header().toResponseHeader();
        connection.response =
            RequestUtils.serialize(header.data(), header.headerVersion(), body, request.version());
        connection.responseDueMs = clock.milliseconds() + broker.latencyMs();
      }
    }
    if (connection.response != null && clock.milliseconds() >= connection.responseDueMs) {
      received.add(new NetworkReceive(id, connection.response));
      connection.requests.remove();
      connection.response = null;
    }
  }

  @Override
  public void wakeup() {
    synchronized (clock) {
      wakeupRequested = true;
      clock.notifyAll();
    }
  }

  @Override
  public void close() {
    synchronized (clock) {
      connections.clear();
    }
  }

  @Override
  public void close(String id) {
    synchronized (clock) {
      connections.remove(id);
    }
  }

  @Override
  public boolean isChannelReady(String id) {
    synchronized (clock) {
      return connections.containsKey(id) && connections.get(id).established;
    }
  }

  @Override
  public List<NetworkSend> completedSends() {
    return List.of(); // NetworkClient needs these only for requests without a response.
  }

  @Override
  public Collection<NetworkReceive> completedReceives() {
    return received;
  }

  @Override
  public Map<String, ChannelState> disconnected() {
    return disconnected;
  }

  @Override
  public List<String> connected() {
    return connected;
  }

  @Override
  public void mute(String id) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void unmute(String id) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void muteAll() {
    throw new UnsupportedOperationException();
  }

  @Override
  public void unmuteAll() {
    throw new UnsupportedOperationException();
  }
}
