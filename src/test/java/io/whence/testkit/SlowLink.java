package io.whence.testkit;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * A loopback relay that can delay traffic and limit the download rate of each connection. It counts
 * downloads and connections, and can report plaintext Kafka requests. Thread-safe.
 */
public final class SlowLink implements AutoCloseable {
  private final ServerSocket listener;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final CountDownLatch closed = new CountDownLatch(1);
  private final AtomicLong downloaded = new AtomicLong();
  private final AtomicInteger connections = new AtomicInteger();
  private volatile Distance distance = new Distance();
  private volatile Consumer<Request> observer;
  private volatile long bytesPerSecond = Long.MAX_VALUE;
  private volatile CountDownLatch restored = new CountDownLatch(0);

  /** A Kafka request on the link's nth connection. */
  public record Request(int connection, RequestHeader header) {}

  /** The round-trip time and the download rate of a network path that several links share. */
  public static final class Distance {
    private long oneWayNanos;
    private long bytesPerSecond = Long.MAX_VALUE;
    private long busyUntilNanos = System.nanoTime();

    public synchronized void set(Duration roundTrip, long rate) {
      oneWayNanos = roundTrip.toNanos() / 2;
      bytesPerSecond = rate;
    }

    synchronized long oneWayNanos() {
      return oneWayNanos;
    }

    /** Returns how long the bytes take to enter the path, after those of other connections. */
    synchronized long transferNanos(int bytes) {
      long now = System.nanoTime();
      busyUntilNanos =
          Math.max(now, busyUntilNanos) + TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond;
      return busyUntilNanos - now;
    }
  }

  public SlowLink() throws IOException {
    listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  }

  public int port() {
    return listener.getLocalPort();
  }

  public long downloadedBytes() {
    return downloaded.get();
  }

  public int connections() {
    return connections.get();
  }

  /** Applies a distance to new connections. */
  public void place(Distance newDistance) {
    distance = newDistance;
  }

  /** Reports the requests of new connections, before the broker receives them. */
  public void observe(Consumer<Request> newObserver) {
    observer = newObserver;
  }

  public void limit(long rate) {
    bytesPerSecond = rate;
  }

  /** Holds back all traffic without closing connections, as a network partition does. */
  public void cut() {
    restored = new CountDownLatch(1);
  }

  public void restore() {
    restored.countDown();
  }

  /** Starts relaying to a loopback port. */
  public void forwardTo(int port) {
    threads.submit(() -> accept(port));
  }

  private Void accept(int port) throws IOException {
    while (true) {
      Socket client = listener.accept();
      try {
        Socket server = new Socket(InetAddress.getLoopbackAddress(), port);
        int number = connections.incrementAndGet();
        threads.submit(() -> copy(client, server, false, number));
        threads.submit(() -> copy(server, client, true, number));
      } catch (IOException targetIsDown) {
        client.close();
      }
    }
  }

  private Void copy(Socket from, Socket to, boolean download, int connection)
      throws IOException, InterruptedException {
    Distance path = distance;
    Consumer<Request> requests = download ? null : observer;
    ExecutorService delayed = Executors.newSingleThreadExecutor();
    try (from;
        to) {
      to.setTcpNoDelay(true);
      // The TCP handshake takes a round trip.
      if (closed.await(2 * path.oneWayNanos(), TimeUnit.NANOSECONDS)) {
        return null;
      }
      InputStream in = from.getInputStream();
      Future<?> lastWrite = CompletableFuture.completedFuture(null);
      while (true) {
        byte[] bytes = requests == null ? readSome(in) : readRequest(in, connection, requests);
        if (bytes.length == 0) {
          break;
        }
        restored.await();
        if (download && !awaitTransfer(path, bytes.length)) {
          break;
        }
        if (path.oneWayNanos() == 0 && lastWrite.isDone()) {
          to.getOutputStream().write(bytes);
        } else {
          long dueNanos = System.nanoTime() + path.oneWayNanos();
          lastWrite = delayed.submit(() -> writeAt(dueNanos, to, bytes));
        }
      }
      delayed.shutdown();
      delayed.awaitTermination(1, TimeUnit.MINUTES);
      return null;
    } finally {
      delayed.shutdownNow();
    }
  }

  private boolean awaitTransfer(Distance path, int bytes) throws InterruptedException {
    long nanos = TimeUnit.MILLISECONDS.toNanos(1000L * bytes / bytesPerSecond);
    boolean isOpen = !closed.await(nanos + path.transferNanos(bytes), TimeUnit.NANOSECONDS);
    downloaded.addAndGet(isOpen ? bytes : 0);
    return isOpen;
  }

  private Void writeAt(long dueNanos, Socket to, byte[] bytes)
      throws IOException, InterruptedException {
    if (!closed.await(dueNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
      to.getOutputStream().write(bytes);
    }
    return null;
  }

  private static byte[] readSome(InputStream in) throws IOException {
    byte[] buffer = new byte[32 << 10];
    return Arrays.copyOf(buffer, Math.max(0, in.read(buffer)));
  }

  private static byte[] readRequest(InputStream in, int connection, Consumer<Request> requests)
      throws IOException {
    byte[] size = in.readNBytes(Integer.BYTES);
    if (size.length < Integer.BYTES) {
      return size;
    }
    byte[] request = in.readNBytes(ByteBuffer.wrap(size).getInt());
    requests.accept(new Request(connection, RequestHeader.parse(ByteBuffer.wrap(request))));
    return ByteBuffer.allocate(size.length + request.length).put(size).put(request).array();
  }

  @Override
  public void close() throws IOException {
    closed.countDown();
    listener.close();
    threads.shutdownNow();
  }
}
