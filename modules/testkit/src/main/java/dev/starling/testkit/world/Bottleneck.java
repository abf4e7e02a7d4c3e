package dev.starling.testkit.world;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.random.RandomGenerator;

/**
 * A part of a path that carries one packet at a time. Packets wait in order in a buffer, and those
 * that do not fit are lost. It starts without a limit, delay or loss, and may change at any time.
 */
public final class Bottleneck {
  /** The size of the largest packet. */
  public static final int PACKET_BYTES = 1_500;

  private static final long DEFAULT_BUFFER_BYTES = 64_000;

  private record Packet(int bytes, Runnable passed) {}

  private final EventQueue eventQueue;
  private final RandomGenerator random;
  private final Queue<Packet> queue = new ArrayDeque<>();
  private long bitsPerSecond = Long.MAX_VALUE;
  private long bufferBytes;
  private long delayNanos;
  private double loss;
  private long queuedBytes;
  private long carriedBytes;

  Bottleneck(EventQueue eventQueue, RandomGenerator random) {
    this.eventQueue = eventQueue;
    this.random = random;
  }

  /** Sets the rate, which also holds for the packets that wait. */
  public void setRate(long bitsPerSecond) {
    this.bitsPerSecond = bitsPerSecond;
  }

  /** Sets the size of the buffer. Until then it holds one second, and at least 64,000 bytes. */
  public void setBuffer(long bytes) {
    bufferBytes = bytes;
  }

  /** Sets the time that a packet travels, beside waiting and being sent. */
  public void setDelay(Duration delay) {
    delayNanos = delay.toNanos();
  }

  /** Sets the probability that a packet is lost after it was sent. */
  public void setLoss(double probability) {
    loss = probability;
  }

  public long bitsPerSecond() {
    return bitsPerSecond;
  }

  public long delayNanos() {
    return delayNanos;
  }

  public double loss() {
    return loss;
  }

  /** Returns the size of all packets that were sent, with their headers. */
  public long carriedBytes() {
    return carriedBytes;
  }

  /** Returns how long it takes to send what the buffer holds. */
  public long queueNanos() {
    return nanosFor(queuedBytes);
  }

  /** Returns how long it takes to send so many bytes. */
  public long nanosFor(long bytes) {
    return (long) (bytes * 8e9 / bitsPerSecond);
  }

  /** Runs {@code passed} when the packet has been sent, unless it is lost. */
  void carry(int bytes, Runnable passed) {
    long room = bufferBytes > 0 ? bufferBytes : Math.max(DEFAULT_BUFFER_BYTES, bitsPerSecond / 8);
    if (queue.isEmpty() && nanosFor(bytes) == 0) {
      leave(bytes, passed);
    } else if (queuedBytes + bytes <= room) {
      queuedBytes += bytes;
      queue.add(new Packet(bytes, passed));
      if (queue.size() == 1) {
        sendFirst();
      }
    }
  }

  private void sendFirst() {
    eventQueue.after(nanosFor(queue.element().bytes()), this::firstSent);
  }

  private void firstSent() {
    Packet packet = queue.remove();
    queuedBytes -= packet.bytes();
    if (!queue.isEmpty()) {
      sendFirst();
    }
    leave(packet.bytes(), packet.passed());
  }

  private void leave(int bytes, Runnable passed) {
    carriedBytes += bytes;
    if (loss == 0 || random.nextDouble() >= loss) {
      passed.run();
    }
  }
}
