package dev.starling.deployment;

import dev.starling.core.api.Ack;
import dev.starling.swarm.Lease;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import java.time.Duration;

/**
 * Adds 1 to an entry under a lock, again and again. Reports {@code adds TOKEN READ} before it
 * writes, and {@code added TOKEN} once the next holder must see the sum. Odd sums wait for a
 * majority, and even ones rely on the release.
 */
record LockedCounter(Swarm swarm, Reporter reporter, Duration lease) implements Runnable {
  private static final long PAUSE_MILLIS = 20;

  void start() {
    Thread thread = new Thread(this);
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void run() {
    try {
      while (!Thread.currentThread().isInterrupted()) {
        try {
          add();
        } catch (RuntimeException e) {
          // There is no commander, the outcome is unknown, or this node leaves.
          Thread.sleep(10 * PAUSE_MILLIS);
        }
        Thread.sleep(PAUSE_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void add() throws InterruptedException {
    SharedMap<String, Long> map = swarm.map("locked", String.class, Long.class);
    try (Lease held = swarm.lock("counter").acquire(lease)) {
      String token = held.token().toString();
      long read = map.get("n").orElse(0L);
      if (!held.isCurrent()) {
        return;
      }
      reporter.report("adds", token, Long.toString(read));
      Ack ack = read % 2 == 0 ? Ack.MAJORITY : Ack.LOCAL;
      map.withAck(ack).put("n", read + 1).toCompletableFuture().join();
      long endNanos = System.nanoTime() + held.remaining().toNanos();
      if (ack == Ack.LOCAL) {
        held.close();
      }
      if (endNanos - System.nanoTime() > 0) {
        reporter.report("added", token);
      }
    }
  }
}
