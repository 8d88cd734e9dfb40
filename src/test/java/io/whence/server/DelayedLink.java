package io.whence.server;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.DelayQueue;
import java.util.concurrent.Delayed;
import java.util.concurrent.TimeUnit;

/** A loopback TCP relay that adds latency. Thread-safe. */
final class DelayedLink implements AutoCloseable {
  private static final int CHUNK = 64 << 10;

  private final ServerSocket listener;
  private final int target;
  private final long delayNanos;

  /** Starts relaying to the target port. */
  DelayedLink(int target, int roundTripMs) throws IOException {
    this.listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    this.target = target;
    this.delayNanos = TimeUnit.MILLISECONDS.toNanos(roundTripMs) / 2;
    daemon(this::accept);
  }

  int port() {
    return listener.getLocalPort();
  }

  private void accept() throws IOException {
    while (!listener.isClosed()) {
      Socket clientSocket = listener.accept();
      Socket serverSocket = new Socket(InetAddress.getLoopbackAddress(), target);
      clientSocket.setTcpNoDelay(true);
      serverSocket.setTcpNoDelay(true);
      relay(clientSocket, serverSocket);
      relay(serverSocket, clientSocket);
    }
  }

  private void relay(Socket from, Socket to) {
    DelayQueue<Chunk> inTransit = new DelayQueue<>();
    daemon(() -> read(from.getInputStream(), inTransit));
    daemon(() -> write(inTransit, to));
  }

  private void read(InputStream from, DelayQueue<Chunk> inTransit) throws IOException {
    byte[] buffer = new byte[CHUNK];
    int read = 0;
    while (read >= 0) {
      read = from.read(buffer);
      byte[] bytes = Arrays.copyOf(buffer, Math.max(read, 0));
      inTransit.add(new Chunk(bytes, System.nanoTime() + delayNanos));
    }
  }

  /** Writes each chunk when it is due, until an empty chunk signals EOF. */
  private static void write(DelayQueue<Chunk> inTransit, Socket to)
      throws IOException, InterruptedException {
    try (to) {
      OutputStream out = to.getOutputStream();
      for (Chunk chunk = inTransit.take(); chunk.bytes().length > 0; chunk = inTransit.take()) {
        out.write(chunk.bytes());
      }
    }
  }

  private static void daemon(Work work) {
    Thread thread =
        new Thread(
            () -> {
              try {
                work.run();
              } catch (IOException | InterruptedException e) {
                Thread.currentThread().interrupt(); // The link is closed; the thread ends.
              }
            });
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }

  @FunctionalInterface
  private interface Work {
    void run() throws IOException, InterruptedException;
  }

  /** Bytes in transit. Chunks in one direction have distinct due times, so they stay in order. */
  private record Chunk(byte[] bytes, long dueNanos) implements Delayed {
    @Override
    public long getDelay(TimeUnit unit) {
      return unit.convert(dueNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    @Override
    public int compareTo(Delayed other) {
      return Long.signum(dueNanos - ((Chunk) other).dueNanos);
    }
  }
}
