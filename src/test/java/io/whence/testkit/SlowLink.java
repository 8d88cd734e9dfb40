package io.whence.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A loopback relay that counts downloads and limits the rate of each connection. Thread-safe. */
public final class SlowLink implements AutoCloseable {
  private final ServerSocket listener;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final CountDownLatch closed = new CountDownLatch(1);
  private final AtomicLong downloaded = new AtomicLong();
  private volatile long bytesPerSecond = Long.MAX_VALUE;
  private volatile CountDownLatch restored = new CountDownLatch(0);

  public SlowLink() throws IOException {
    listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  }

  public int port() {
    return listener.getLocalPort();
  }

  public long downloadedBytes() {
    return downloaded.get();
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
        threads.submit(() -> copy(client, server, false));
        threads.submit(() -> copy(server, client, true));
      } catch (IOException targetIsDown) {
        client.close();
      }
    }
  }

  private Void copy(Socket from, Socket to, boolean limited)
      throws IOException, InterruptedException {
    try (from;
        to) {
      to.setTcpNoDelay(true);
      byte[] buffer = new byte[32 << 10];
      int count;
      while ((count = from.getInputStream().read(buffer)) >= 0) {
        restored.await();
        long transferMs = limited ? 1000L * count / bytesPerSecond : 0;
        if (closed.await(transferMs, TimeUnit.MILLISECONDS)) {
          break;
        }
        downloaded.addAndGet(limited ? count : 0);
        to.getOutputStream().write(buffer, 0, count);
      }
      return null;
    }
  }

  @Override
  public void close() throws IOException {
    closed.countDown();
    listener.close();
    threads.shutdownNow();
  }
}
