package dev.starling.testkit.world;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One direction of the link between two hosts. Frames sent while it is cut arrive after it is
 * restored, since TCP sends them again.
 *
 * <p>Without a {@link Bottleneck}, a frame travels whole and takes only the latency. Otherwise a
 * {@link TcpStream} carries it in packets.
 */
final class Wire {
  private static final long LEAST_NANOS = 100_000;
  private static final long SPREAD_NANOS = 2_000_000;

  /** The length, control message and addressee that the distribution puts before a message. */
  private static final int FRAME_HEADER_BYTES = 55;

  /** The same without the name of the sender. */
  private static final int NAMELESS_HEADER_BYTES = 43;

  private final EventQueue eventQueue;
  private final Supplier<Wire> back;
  private final HostSchedule receiver;
  private final RandomGenerator random;
  private final List<Lane> waiting = new ArrayList<>();

  /** Carries frames that belong to no connection yet. */
  private final Lane first = new Lane();

  private long leastNanos = LEAST_NANOS;
  private long spreadNanos = SPREAD_NANOS;
  private List<Bottleneck> path;
  private long lastPacketNanos;
  private int headerBytes = FRAME_HEADER_BYTES;
  private boolean detailed;
  private boolean cut;
  private int endsWithoutPower;
  private boolean rejects;
  private long cuts;

  Wire(
      EventQueue eventQueue,
      HostSchedule receiver,
      RandomGenerator random,
      List<Bottleneck> path,
      Supplier<Wire> back) {
    this.path = path;
    this.back = back;
    this.receiver = receiver;
    this.eventQueue = eventQueue;
    this.random = random;
  }

  /** Returns the other direction. */
  Wire back() {
    return back.get();
  }

  void setPath(List<Bottleneck> path) {
    this.path = path;
  }

  /** Returns whether traffic travels in packets. */
  boolean isShaped() {
    return !path.isEmpty();
  }

  /**
   * Also counts the sender's name in each frame, and {@link QuickAcks}. Only wires of configured
   * nodes do, so that tests written for the coarser model keep their outcome.
   */
  void simulateInDetail(String sender) {
    detailed = true;
    headerBytes = NAMELESS_HEADER_BYTES + sender.length();
  }

  boolean isDetailed() {
    return detailed;
  }

  boolean isCut() {
    return cut || endsWithoutPower > 0;
  }

  /** Returns how many times the link was cut. */
  long cuts() {
    return cuts;
  }

  /** Sets the maximum random delay of a whole frame, beside the latency. Packets ignore it. */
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

  /** While a host has no power, its wires are cut, whether or not they are healed meanwhile. */
  void setEndsWithoutPower(int count) {
    endsWithoutPower = count;
    List.copyOf(waiting).forEach(Lane::flush);
  }

  void heal() {
    rejects = false;
    cut = false;
    List.copyOf(waiting).forEach(Lane::flush);
  }

  void send(Runnable arrival) {
    if (isShaped()) {
      Lane once = new Lane();
      once.send(arrival);
      once.close();
    } else {
      first.send(arrival);
    }
  }

  /**
   * Carries the first steps of a dial. A shaped wire spends their round trips and bytes, and stops
   * when the dial is settled.
   */
  void dial(VirtualDial dial, Runnable arrival) {
    if (isShaped()) {
      Lane out = new Lane();
      Lane in = back().newLane();
      out.pairWith(in);
      dial.lanes = List.of(out, in);
      Runnable answered =
          () -> {
            dial.answered = true;
            exchange(out, in, 2 * (dial.firstRoundTrips() - 1), arrival);
          };
      exchange(out, in, 1, answered);
      out.close();
      in.close();
    } else {
      dial.answered = !isCut() && !back().isCut();
      send(() -> {
        dial.answered = true;
        arrival.run();
      });
    }
  }

  private static void exchange(Lane out, Lane in, int answers, Runnable arrival) {
    out.send(answers == 0 ? arrival : () -> exchange(in, out, answers - 1, arrival));
  }

  /** Carries one packet, which may be lost. */
  void carry(int bytes, Runnable arrival) {
    carry(path, 0, bytes, arrival);
  }

  /** Lets a packet use a part of the path. */
  void carryAndLose(List<Bottleneck> hops, int bytes) {
    carry(hops, 0, bytes, () -> {});
  }

  private void carry(List<Bottleneck> hops, int passed, int bytes, Runnable arrival) {
    if (passed < hops.size()) {
      hops.get(passed).carry(this, bytes, () -> carry(hops, passed + 1, bytes, arrival));
    } else if (!isCut()) {
      long nanos = eventQueue.nowNanos() + delayNanos() + random.nextLong(SPREAD_NANOS);
      for (Bottleneck hop : hops) {
        nanos += hop.jitterNanos();
      }
      lastPacketNanos = Math.max(lastPacketNanos, nanos);
      eventQueue.at(lastPacketNanos, arrival);
    }
  }

  private long delayNanos() {
    long nanos = leastNanos;
    for (Bottleneck hop : path) {
      nanos += hop.delayNanos();
    }
    return nanos;
  }

  Lane newLane() {
    return new Lane();
  }

  private record Held(Runnable arrival, int bytes) {}

  /** One direction of one connection. Keeps the order of frames, like TCP. */
  final class Lane {
    /** Runs when a packet brings the next bytes. */
    Runnable onBytes = () -> {};

    private final List<Held> held = new ArrayList<>();

    private long lastArrivalNanos;
    private boolean stalled;
    private boolean closed;
    private @Nullable TcpStream stream;
    private @Nullable Lane opposite;

    void send(Runnable arrival) {
      send(arrival, 0);
    }

    /** Carries a frame with a payload of that size. */
    void send(Runnable arrival, int bytes) {
      if (isBlocked() || !held.isEmpty()) {
        if (held.isEmpty()) {
          waiting.add(this);
        }
        held.add(new Held(arrival, bytes));
      } else {
        travel(arrival, bytes);
      }
    }

    /** Returns whether the sender's kernel would know that its packets do not arrive. */
    boolean isStuck(boolean isPeerHeard) {
      return (isCut() && !held.isEmpty()) || (stream != null && stream.isStuck(isPeerHeard));
    }

    /** Returns the bytes that the sender's kernel has not accepted yet. */
    long pendingBytes() {
      return stream == null ? 0 : stream.pendingBytes();
    }

    /** Lets the packets of each lane acknowledge those of the other. */
    void pairWith(Lane other) {
      opposite = other;
      other.opposite = this;
    }

    @Nullable TcpStream oppositeStream() {
      return opposite == null ? null : opposite.stream;
    }

    /** Returns the timeout that the handshake of TCP would have measured. */
    long leastFirstTimeoutNanos() {
      return 3 * (delayNanos() + back().delayNanos());
    }

    /** Notes that the sender has closed its socket. */
    void close() {
      closed = true;
      if (stream != null) {
        stream.close();
      }
    }

    boolean isClosed() {
      return closed;
    }

    /** Stops the packets of a connection that has ended. */
    void abort() {
      if (stream != null) {
        stream.abort();
      }
    }

    /** The sender has lost its power, and repeats nothing. */
    void dropUnderWay() {
      held.clear();
      abort();
    }

    /** Delays all frames until {@link #resume}. */
    void stall() {
      stalled = true;
    }

    void resume() {
      stalled = false;
      flush();
    }

    private boolean isBlocked() {
      return stalled || (isCut() && !isShaped());
    }

    private void flush() {
      if (isBlocked()) {
        return;
      }
      waiting.remove(this);
      held.forEach(frame -> travel(frame.arrival(), frame.bytes()));
      held.clear();
    }

    private void travel(Runnable arrival, int bytes) {
      if (!isShaped()) {
        deliver(eventQueue.nowNanos() + leastNanos + random.nextLong(spreadNanos), arrival);
        return;
      }
      if (stream == null) {
        stream = new TcpStream(eventQueue, Wire.this, this);
        if (closed) {
          stream.close();
        }
      }
      stream.write(headerBytes + bytes, arrival);
    }

    /** Hands a frame to the receiving process, after all earlier ones. */
    void deliver(long nanos, Runnable arrival) {
      lastArrivalNanos = Math.max(lastArrivalNanos, nanos);
      eventQueue.at(receiver.firstFrom(lastArrivalNanos), arrival);
    }
  }
}
