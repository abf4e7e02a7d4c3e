package dev.starling.testkit.world;

import dev.starling.core.comms.CommsManager;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * One direction of the link between two hosts. Frames sent while it is cut arrive after it is
 * restored, since TCP sends them again.
 */
final class Wire {
  private static final long LEAST_NANOS = 100_000;
  private static final long SPREAD_NANOS = 2_000_000;

  /** Size of the kernel buffers at both ends. If more waits, the core must pause sending. */
  private static final long BUFFER_BYTES = 2_048;

  private final EventQueue eventQueue;
  private final Turns receiver;
  private final RandomGenerator random;
  private final List<Lane> waiting = new ArrayList<>();

  /** Carries frames that belong to no connection yet. */
  private final Lane first = new Lane();

  private long leastNanos = LEAST_NANOS;
  private long spreadNanos = SPREAD_NANOS;
  private boolean cut;
  private boolean rejects;
  private long cuts;

  Wire(EventQueue eventQueue, Turns receiver, RandomGenerator random) {
    this.receiver = receiver;
    this.eventQueue = eventQueue;
    this.random = random;
  }

  boolean isCut() {
    return cut;
  }

  /** Returns how many times the link was cut. */
  long cuts() {
    return cuts;
  }

  /** Sets the maximum random delay of a frame in addition to the minimum latency. */
  void setMaxDelay(long nanos) {
    spreadNanos = nanos;
  }

  void addLatency(long nanos) {
    leastNanos += nanos;
  }

  void cut() {
    if (!cut) {
      cut = true;
      cuts++;
    }
  }

  /** Until the link is healed, attempts to connect are refused. */
  void reject() {
    rejects = true;
  }

  boolean rejects() {
    return rejects;
  }

  void heal() {
    rejects = false;
    cut = false;
    List.copyOf(waiting).forEach(Lane::flush);
  }

  void send(Runnable arrival) {
    first.send(arrival);
  }

  Lane newLane() {
    return new Lane();
  }

  /** One direction of one connection. Keeps the order of frames, like TCP. */
  final class Lane {
    /** When the receiving process last handled a frame. */
    long lastReceivedNanos;

    private final List<Runnable> held = new ArrayList<>();
    private long heldBytes;

    private boolean awaited;
    private long lastArrivalNanos;
    private boolean stalled;

    void send(Runnable arrival) {
      send(arrival, 0);
    }

    /** Carries a frame. While the lane is blocked, {@code bytes} count as pending at the sender. */
    void send(Runnable arrival, int bytes) {
      if (stalled || cut) {
        if (held.isEmpty()) {
          waiting.add(this);
        }
        held.add(arrival);
        heldBytes += bytes;
      } else {
        travel(arrival);
      }
    }

    long pendingBytes() {
      return heldBytes <= BUFFER_BYTES ? 0 : heldBytes + CommsManager.READY_BYTES;
    }

    /** Returns false if the sender already waits for fewer pending bytes. */
    boolean await() {
      boolean first = !awaited;
      awaited = true;
      return first;
    }

    void awaitNoMore() {
      awaited = false;
    }

    /** Delays all frames until {@link #resume}. */
    void stall() {
      stalled = true;
    }

    void resume() {
      stalled = false;
      flush();
    }

    private void flush() {
      if (stalled || cut) {
        return;
      }
      waiting.remove(this);
      heldBytes = 0;
      held.forEach(this::travel);
      held.clear();
    }

    private void travel(Runnable arrival) {
      long latencyNanos = leastNanos + random.nextLong(spreadNanos);
      lastArrivalNanos = Math.max(lastArrivalNanos, eventQueue.nowNanos() + latencyNanos);
      eventQueue.at(receiver.firstFrom(lastArrivalNanos), arrival);
    }
  }
}
