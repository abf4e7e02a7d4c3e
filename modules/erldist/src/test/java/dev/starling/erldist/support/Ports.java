package dev.starling.erldist.support;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Ports that a test names before something listens at them.
 *
 * <p>A port that the system chose, and that was closed again, is not reserved: the system can give
 * it to the next socket that asks for any port, such as a node's own listener. These ports lie
 * below the range from which systems choose, and a JVM hands them out in turn.
 */
public final class Ports {
  private static final int FIRST = 20_000;
  private static final int COUNT = 12_000;

  /** Starts at random, because JVMs that run side by side may share a network. */
  private static final AtomicInteger NEXT =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(COUNT));

  private Ports() {}

  /** Returns a port that is free for TCP and UDP. */
  public static int free() {
    IOException last = null;
    for (int attempt = 0; attempt < 100; attempt++) {
      int port = FIRST + NEXT.getAndIncrement() % COUNT;
      try {
        new ServerSocket(port).close();
        new DatagramSocket(port).close();
        return port;
      } catch (IOException taken) {
        last = taken;
      }
    }
    throw new IllegalStateException("no free port", last);
  }
}
