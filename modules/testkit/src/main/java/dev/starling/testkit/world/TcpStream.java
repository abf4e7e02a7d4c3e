package dev.starling.testkit.world;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * One direction of a TCP connection, packet by packet, with the timers of Linux.
 *
 * <p>Packets are numbered, and a wire keeps their order. An acknowledgement therefore needs only
 * the number of the latest packet that arrived: each earlier one has arrived or is lost, as the
 * sender would learn from selective acknowledgements (RFC 8985). If none comes, the sender repeats
 * its oldest segment, with pauses that double (RFC 6298).
 */
final class TcpStream {
  /** The headers of IP and of TCP with timestamps. */
  static final int HEADER_BYTES = 52;

  private static final int SEGMENT_BYTES = Bottleneck.PACKET_BYTES - HEADER_BYTES;

  /** What the kernel accepts beyond what it has sent. */
  private static final long UNSENT_BYTES = 16_384;

  static final long ACK_DELAY_NANOS = 40_000_000;
  private static final long FIRST_TIMEOUT_NANOS = 1_000_000_000;
  private static final long LEAST_MARGIN_NANOS = 200_000_000;
  private static final long LONGEST_TIMEOUT_NANOS = 120_000_000_000L;
  private static final int TIMEOUTS_AFTER_CLOSE = 8;
  private static final long NEVER = Long.MAX_VALUE;

  private record Frame(long end, Runnable arrival) {}

  private record Packet(long number, Segment segment, long sentNanos, boolean afterTimeout) {}

  private static final class Segment {
    final long end;
    final int bytes;

    /** The number of the first packet that brought it to the receiver. */
    long arrivedIn = NEVER;

    /** The number of the last packet that was sent with it. */
    long sentIn;

    Segment(long end, int bytes) {
      this.end = end;
      this.bytes = bytes;
    }
  }

  private final EventQueue eventQueue;
  private final Wire wire;
  private final Wire.Lane lane;
  private final CongestionWindow window = new CongestionWindow();
  private final ArrayDeque<Frame> frames = new ArrayDeque<>();
  private final Queue<Packet> underWay = new ArrayDeque<>();
  private final Queue<Segment> lost = new PriorityQueue<>(Comparator.comparingLong(s -> s.end));
  private long writtenBytes;
  private long sentBytes;
  private long packets;
  private long acknowledged;
  private long recoversUntil;
  private int mostUnderWay;
  private long mostUnderWayUntil;
  private long lastSentNanos;
  private long roundTripNanos;
  private long variationNanos;
  private boolean flushes;
  private boolean probed;
  private int timeouts;
  private long deadlineNanos = NEVER;
  private long timerNanos = NEVER;
  private boolean closed;
  private boolean aborted;

  // The state of the receiver.
  private final Queue<Segment> undelivered = new ArrayDeque<>();
  private final QuickAcks quickAcks = new QuickAcks();
  private long latestArrived;
  private long latestReported;
  private int unreportedBytes;

  TcpStream(EventQueue eventQueue, Wire wire, Wire.Lane lane) {
    this.eventQueue = eventQueue;
    this.wire = wire;
    this.lane = lane;
  }

  /** Frames that are written at the same moment share packets. */
  void write(int bytes, Runnable arrival) {
    if (aborted) {
      return;
    }
    writtenBytes += bytes;
    frames.add(new Frame(writtenBytes, arrival));
    if (!flushes) {
      flushes = true;
      eventQueue.after(0, this::flush);
    }
  }

  /** Returns the bytes that the kernel has not accepted yet. */
  long pendingBytes() {
    return Math.max(0, writtenBytes - sentBytes - UNSENT_BYTES);
  }

  /** Returns whether the oldest segment was repeated so often that a queue does not explain it. */
  boolean isStuck(boolean isPeerHeard) {
    return timeouts >= (isPeerHeard ? 4 : 2);
  }

  /** Drops what the kernel has not accepted. The rest is still sent, but not for ever. */
  void close() {
    closed = true;
    writtenBytes -= pendingBytes();
    while (!frames.isEmpty() && frames.getLast().end() > writtenBytes) {
      frames.removeLast();
    }
  }

  /** Sends and delivers nothing more. */
  void abort() {
    aborted = true;
    frames.clear();
  }

  private void flush() {
    flushes = false;
    if (underWay.isEmpty()) {
      window.idled((eventQueue.nowNanos() - lastSentNanos) / timeoutNanos());
    }
    sendWhatFits();
  }

  private void sendWhatFits() {
    long before = packets;
    while (!aborted && timeouts == 0 && underWay.size() < window.packets()) {
      Segment segment = lost.isEmpty() ? nextSegment() : lost.remove();
      if (segment == null) {
        break;
      }
      send(segment, false);
    }
    if (packets > before && (deadlineNanos == NEVER || !probed)) {
      restartTimer();
    }
  }

  private @Nullable Segment nextSegment() {
    int bytes = (int) Math.min(SEGMENT_BYTES, writtenBytes - sentBytes);
    if (bytes == 0) {
      return null;
    }
    sentBytes += bytes;
    Segment segment = new Segment(sentBytes, bytes);
    undelivered.add(segment);
    return segment;
  }

  private void send(Segment segment, boolean afterTimeout) {
    lastSentNanos = eventQueue.nowNanos();
    Packet packet = new Packet(++packets, segment, lastSentNanos, afterTimeout);
    segment.sentIn = packets;
    underWay.add(packet);
    if (underWay.size() >= mostUnderWay || acknowledged >= mostUnderWayUntil) {
      mostUnderWay = underWay.size();
      mostUnderWayUntil = packets;
    }
    TcpStream opposite = lane.oppositeStream();
    long report = opposite == null ? 0 : opposite.takeReport();
    if (opposite != null) {
      opposite.quickAcks.handleSending(lastSentNanos);
    }
    wire.carry(
        HEADER_BYTES + segment.bytes,
        () -> {
          arrived(packet);
          if (opposite != null) {
            opposite.acknowledge(report);
          }
        });
  }

  private void arrived(Packet packet) {
    if (aborted) {
      return;
    }
    Segment segment = packet.segment();
    boolean inOrder = segment == undelivered.peek() && packet.number() == latestArrived + 1;
    boolean waits = latestReported < latestArrived;
    segment.arrivedIn = Math.min(segment.arrivedIn, packet.number());
    latestArrived = Math.max(latestArrived, packet.number());
    unreportedBytes += segment.bytes;
    deliver();
    boolean isQuick =
        wire.isDetailed() && quickAcks.handleArrival(eventQueue.nowNanos(), timeoutNanos());
    if (isQuick || !inOrder || unreportedBytes > SEGMENT_BYTES) {
      report();
    } else if (!waits) {
      long reported = latestReported;
      eventQueue.after(
          ACK_DELAY_NANOS,
          () -> {
            if (latestReported == reported) {
              quickAcks.handleNoAnswer();
              report();
            }
          });
    }
  }

  /** Passes on the bytes up to the first gap. */
  private void deliver() {
    while (!undelivered.isEmpty() && undelivered.element().arrivedIn != NEVER) {
      long end = undelivered.remove().end;
      lane.onBytes.run();
      while (!frames.isEmpty() && frames.element().end() <= end) {
        lane.deliver(eventQueue.nowNanos(), frames.remove().arrival());
      }
    }
  }

  /** Sends an acknowledgement without data. */
  private void report() {
    long report = takeReport();
    wire.back().carry(HEADER_BYTES, () -> acknowledge(report));
  }

  private long takeReport() {
    unreportedBytes = 0;
    latestReported = latestArrived;
    return latestReported;
  }

  private void acknowledge(long number) {
    if (number <= acknowledged || aborted) {
      return;
    }
    acknowledged = number;
    boolean newLoss = false;
    boolean timedOut = false;
    List<Packet> arrived = new ArrayList<>(2);
    while (!underWay.isEmpty() && underWay.element().number() <= number) {
      Packet packet = underWay.remove();
      Segment segment = packet.segment();
      if (segment.arrivedIn == packet.number()) {
        arrived.add(packet);
        timedOut |= packet.afterTimeout();
      } else if (segment.arrivedIn > packet.number()) {
        newLoss |= packet.number() > recoversUntil;
        if (segment.sentIn == packet.number()) {
          lost.add(segment);
        }
      }
    }
    if (!arrived.isEmpty()) {
      measure(eventQueue.nowNanos() - arrived.get(0).sentNanos());
    }
    if (newLoss || timedOut) {
      window.lost(timedOut);
      recoversUntil = packets;
    } else if (number > recoversUntil) {
      window.acknowledged(eventQueue.nowNanos(), arrived.size(), mostUnderWay);
    }
    timeouts = 0;
    probed = false;
    restartTimer();
    sendWhatFits();
  }

  private void measure(long sampleNanos) {
    window.measured(sampleNanos);
    if (roundTripNanos == 0) {
      roundTripNanos = sampleNanos;
      variationNanos = sampleNanos / 2;
    } else {
      variationNanos += (Math.abs(sampleNanos - roundTripNanos) - variationNanos) / 4;
      roundTripNanos += (sampleNanos - roundTripNanos) / 8;
    }
  }

  private long timeoutNanos() {
    long nanos =
        roundTripNanos == 0
            ? Math.max(FIRST_TIMEOUT_NANOS, lane.leastFirstTimeoutNanos())
            : roundTripNanos + Math.max(LEAST_MARGIN_NANOS, 4 * variationNanos);
    return Math.min(LONGEST_TIMEOUT_NANOS, nanos << Math.min(timeouts, 10));
  }

  /** The first repetition is a probe for a lost tail, which leaves the window as it is. */
  private boolean probesNext() {
    return !probed && roundTripNanos > 0;
  }

  private void restartTimer() {
    if (underWay.isEmpty()) {
      deadlineNanos = NEVER;
      return;
    }
    long waitNanos = timeoutNanos();
    if (probesNext()) {
      long marginNanos = underWay.size() == 1 ? LEAST_MARGIN_NANOS : 2_000_000;
      long sinceOldest = eventQueue.nowNanos() - underWay.element().sentNanos();
      waitNanos =
          Math.min(
              2 * roundTripNanos + marginNanos,
              Math.max(LEAST_MARGIN_NANOS, waitNanos - Math.max(0, sinceOldest - roundTripNanos)));
    }
    deadlineNanos = eventQueue.nowNanos() + waitNanos;
    wakeAtDeadline();
  }

  private void wakeAtDeadline() {
    if (deadlineNanos < timerNanos) {
      long atNanos = deadlineNanos;
      timerNanos = atNanos;
      eventQueue.at(atNanos, () -> wake(atNanos));
    }
  }

  private void wake(long atNanos) {
    if (atNanos != timerNanos || aborted) {
      return;
    }
    timerNanos = NEVER;
    if (atNanos < deadlineNanos) {
      wakeAtDeadline();
    } else if (closed && timeouts >= TIMEOUTS_AFTER_CLOSE) {
      abort();
    } else {
      Segment fresh = probesNext() ? nextSegment() : null;
      boolean timedOut = !probesNext();
      probed = true;
      timeouts += timedOut ? 1 : 0;
      send(fresh == null ? underWay.element().segment() : fresh, timedOut);
      restartTimer();
    }
  }
}
