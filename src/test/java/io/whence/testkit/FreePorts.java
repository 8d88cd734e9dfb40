package io.whence.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Ports for servers that bind later or restart. They are below Linux's ephemeral range, which
 * starts at 32768, so no outgoing connection can take one in the meantime. Thread-safe.
 */
public final class FreePorts {
  private static final int RANGES = 4;
  private static final int COUNT = 5_000;

  /**
   * Each test fork has its own range, so that it cannot take the port of a server that is
   * restarting.
   */
  private static final int FIRST = 10_000 + (Integer.getInteger("test.fork", 0) % RANGES) * COUNT;

  private static final int MAX_TRIES = 1_000;
  private static final Random RANDOM = new Random();
  private static final Set<Integer> ALLOCATED = ConcurrentHashMap.newKeySet();

  private FreePorts() {}

  /**
   * Returns a loopback port that is currently free, and never the same one twice.
   *
   * @throws IllegalStateException if none is found
   */
  public static int next() {
    for (int i = 0; i < MAX_TRIES; i++) {
      int port = FIRST + RANDOM.nextInt(COUNT);
      if (isFree(port) && ALLOCATED.add(port)) {
        return port;
      }
    }
    throw new IllegalStateException("no port is free");
  }

  private static boolean isFree(int port) {
    try (var probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return probe.isBound();
    } catch (IOException e) {
      return false;
    }
  }
}
