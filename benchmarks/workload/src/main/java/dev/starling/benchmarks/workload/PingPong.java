package dev.starling.benchmarks.workload;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.ObjDoubleConsumer;

/**
 * The sending side of {@link Work#PING_PONG}. The thread that receives a pong sends the next ping,
 * as an actor would.
 *
 * <p>That thread does the same during the warm-up and the measurement. A branch that it took for
 * the first time would make the JVM discard compiled code, which may include that of the library.
 */
final class PingPong implements Consumer<byte[]> {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final double NANOS_PER_MICRO = 1e3;

  private final Messenger messenger;

  /** The latest round trips. Each overwrites the oldest one. */
  private final long[] roundTripNanos;

  private final CountDownLatch done = new CountDownLatch(1);

  private final AtomicLong number = new AtomicLong();
  private volatile long lastNumber = Long.MAX_VALUE;
  private long sentAt;

  PingPong(Messenger messenger, int pings) {
    this.messenger = messenger;
    this.roundTripNanos = new long[pings];
  }

  void run(Duration warmUp, ObjDoubleConsumer<String> results) throws InterruptedException {
    JitWarmUp warm = new JitWarmUp(warmUp);
    ping();
    do {
      TimeUnit.NANOSECONDS.sleep(warmUp.toNanos());
    } while (!warm.isOver(System.nanoTime()));
    lastNumber = number.get() + roundTripNanos.length;
    if (!done.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      throw new IllegalStateException("not done within " + TIMEOUT + ": was a message lost?");
    }
    Arrays.sort(roundTripNanos);
    results.accept("p50_us", percentile(50));
    results.accept("p99_us", percentile(99));
  }

  private double percentile(int percent) {
    return roundTripNanos[(int) ((long) roundTripNanos.length * percent / 100)] / NANOS_PER_MICRO;
  }

  @Override
  public void accept(byte[] message) {
    long now = System.nanoTime();
    Payload.check(message);
    long sent = number.get();
    if (Payload.kind(message) != Payload.PONG || Payload.number(message) != sent) {
      throw new IllegalStateException("unexpected message instead of the answer to ping " + sent);
    }
    roundTripNanos[(int) (sent % roundTripNanos.length)] = now - sentAt;
    if (sent < lastNumber) {
      ping();
    } else {
      done.countDown();
    }
  }

  private void ping() {
    byte[] ping = Payload.of(Payload.PING, number.incrementAndGet());
    sentAt = System.nanoTime();
    try {
      messenger.send(ping);
    } catch (Exception e) {
      throw new IllegalStateException("cannot send", e);
    }
  }
}
