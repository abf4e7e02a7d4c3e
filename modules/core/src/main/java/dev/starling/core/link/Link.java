package dev.starling.core.link;

import dev.starling.core.api.LinkTraffic;
import dev.starling.core.message.Lane;
import dev.starling.core.message.LinkMessage;
import dev.starling.core.message.LinkMessage.Load;
import dev.starling.core.message.Message;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.port.LinkWriter;
import dev.starling.core.port.LinkWriter.Format;
import dev.starling.core.port.Now;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** The sending side of one connection: measures its path, and decides when its lanes may write. */
final class Link {
  /** No message takes more at once, however fast the link is. */
  static final int MAX_PIECE_BYTES = 16_384;

  /** A piece that lacks less than this is complete. */
  private static final int MIN_PART_BYTES = 128;

  /** Marks of nodes without bundles are pings, with higher numbers than those of the monitor. */
  static final long FIRST_PING = 1L << 52;

  /** A node that leaves cannot wait for receipts, and may exceed the window by this much. */
  private static final int LAST_BYTES = 64 << 10;

  /** Without pacing, so much may wait for the operating system to accept it. */
  private static final int UNPACED_BYTES = 64 << 10;

  /** While it matters, a mark follows the last one after this time, with other traffic. */
  private static final long MARK_AGAIN_NANOS = 2_000_000_000;

  /** No queue that the window allows, and no single lost packet, delays a mark by so much more. */
  private static final long INTERRUPTION_NANOS = 1_000_000_000;

  /** A longer pause would cost more than a wrong measurement. */
  private static final long MAX_DOUBTED_NANOS = 1_500_000_000;

  /** Timers are too coarse for a shorter pause. */
  private static final long MIN_PAUSE_NANOS = 5_000_000;

  /** Pieces that follow each other faster are spread well enough by their receipts. */
  private static final long MIN_GAP_NANOS = 20_000_000;

  /** Compression pays off from this round trip on, up to that rate. */
  private static final long SLOW_NANOS = 10_000_000;

  private static final double SLOW_BYTES_PER_SECOND = 500_000;

  /** More than pings and their answers need. */
  private static final double IDLE_BYTES_PER_SECOND = 400;

  final String node;
  final Format format;
  final PathDelay delay = new PathDelay();
  final Window window = new Window();
  final Usage usage;

  /** Whether the scheduler will look at this link after the current input. */
  boolean touched;

  boolean isOverloadReported;

  private final LinkWriter writer;
  private final Shared shared;
  private final Flight flight;
  private final Lanes lanes;
  private final Pause pause;
  private final List<Message> riders = new ArrayList<>(0);

  private long criticalBytes;
  private long confirmedNanos;
  private long writtenBeforeInput;
  private boolean pulling;
  private boolean leaving;
  private boolean confirms;

  /** Whether the bytes between the last two confirmed marks were those of an idle link. */
  private boolean wasIdle;

  /** What the links of a node have in common. */
  interface Shared {
    @Nullable Source source(Lane lane);

    boolean pacing();

    Tides tides();

    long busyNanos(String node);

    void pingBeam(String node, long sequence);

    /** The link has to be {@linkplain Link#resume resumed} in time. */
    void paused(Link link);
  }

  Link(Now now, LinkPeer peer, LinkWriter writer, Shared shared) {
    this.node = peer.node();
    this.format = peer.format();
    this.lanes = new Lanes(peer, writer, shared::source);
    this.pause = new Pause(() -> shared.paused(this));
    this.writer = writer;
    this.shared = shared;
    this.flight = new Flight(format == Format.BUNDLES ? 0 : FIRST_PING, now.nanos());
    this.usage = new Usage(now.nanos());
  }

  /** Writes a message now if it may, and otherwise before anything that its lane pulls. */
  void send(Message message) {
    lanes.add(message, partBytes(), hasRoom());
  }

  void sendLater(Message message) {
    riders.add(message);
    if (riders.size() > Lanes.MAX_QUEUED) {
      sendRiders();
    }
  }

  private void sendRiders() {
    riders.forEach(this::send);
    riders.clear();
  }

  void wake(Lane lane, boolean bulk) {
    lanes.turns.add(lane);
    if (lane == Lane.STATE) {
      lanes.turns.setBulk(bulk);
    }
  }

  /** Lets the lanes take turns until the window is full, or none has anything to send. */
  void pull(Now now) {
    if (pulling) {
      return; // A source has called back. The loop below sees what it has added.
    }
    pulling = true;
    try {
      for (Lane lane = next(); lane != null; lane = next()) {
        long before = writer.writtenBytes();
        if (lanes.takeTurn(now, lane, pieceBytes(), partBytes())) {
          long bytes = writer.writtenBytes() - before;
          criticalBytes += lane == Lane.CRITICAL ? bytes : 0;
          lanes.turns.wrote(lane, bytes);
          markIfDue(now);
        }
      }
    } finally {
      pulling = false;
    }
  }

  /** One piece of critical messages is always allowed, so that a single one waits for nothing. */
  private @Nullable Lane next() {
    if (lanes.turns.isEmpty()) {
      return null;
    }
    if (lanes.turns.contains(Lane.CRITICAL)
        && criticalBytes - flight.confirmed().criticalBytes() < window.pieceBytes()) {
      return Lane.CRITICAL;
    }
    return hasRoom() ? lanes.turns.next() : null;
  }

  private boolean hasRoom() {
    if (!shared.pacing()) {
      return writer.unsentBytes() < UNPACED_BYTES + (leaving ? LAST_BYTES : 0);
    }
    long room = window.bytes() - (writer.writtenBytes() - flight.confirmed().bytes());
    return leaving ? room + LAST_BYTES > 0 : room > 0 && !pause.holdsBack();
  }

  /** Returns how much may be written before the next mark. Compression leaves some of that over. */
  private int partBytes() {
    long leftBytes = markBytes() - (writer.writtenBytes() - flight.last().bytes());
    return (int) Math.max(MIN_PART_BYTES, Math.min(leftBytes, 2L * MAX_PIECE_BYTES));
  }

  /** Returns the distance between marks. Each costs both nodes time, which slow ones lack. */
  private int markBytes() {
    return shared.busyNanos(node) == 0
        ? window.pieceBytes()
        : Math.max(window.pieceBytes(), window.bytes() / 2);
  }

  int pieceBytes() {
    return Math.min(window.pieceBytes(), MAX_PIECE_BYTES);
  }

  /** Writes all that was sent, because the connection is about to end. */
  void drain() {
    sendRiders();
    for (Lane lane : Lane.values()) {
      lanes.drain(lane);
    }
  }

  void handleLeave() {
    leaving = true;
    writer.holdLargeMessages(false);
  }

  /** The peer is known to answer marks, so that anything may wait for them. */
  void handleConfirms(Now now) {
    if (!confirms && !leaving) {
      confirms = true;
      writer.holdLargeMessages(true);
      mark(now); // Measures the path while it is still empty.
    }
  }

  void handleForeign() {
    lanes.addForeign();
  }

  /** Ends an input that has touched this link. */
  void finishInput(Now now) {
    pull(now);
    boolean wrote = writer.writtenBytes() != writtenBeforeInput;
    if (wrote) {
      sendRiders();
    }
    boolean full = !lanes.turns.isEmpty();
    usage.setFull(now.nanos(), full);
    boolean isOld = now.nanos() - flight.last().sentNanos() >= MARK_AGAIN_NANOS;
    boolean tellsLoad = format == Format.BUNDLES && shared.tides().isLoadedItself(now);
    if (isOld && (full || (wrote && tellsLoad && shared.busyNanos(node) == 0))) {
      mark(now);
    } else {
      markIfDue(now);
    }
    writtenBeforeInput = writer.writtenBytes();
  }

  private void markIfDue(Now now) {
    long bytes = writer.writtenBytes() - flight.last().bytes();
    if (bytes >= markBytes() - MIN_PART_BYTES) {
      mark(now);
      long gapNanos = window.gapNanos(bytes);
      if (gapNanos >= MIN_GAP_NANOS && usage.wasFullSince(now.nanos() - delay.smoothedNanos())) {
        pause.gapUntil(now.nanos() + gapNanos);
      }
    }
  }

  /** Returns how long the queue of the path needs to drain; 0 if there is none. */
  long drainNanos(Now now) {
    long nanos =
        Math.min(delay.recentQueueNanos() * 5 / 4, 4 * window.targetNanos())
            + Math.min(delay.doubtedNanos(), MAX_DOUBTED_NANOS);
    return isDelayFresh(now) && nanos >= MIN_PAUSE_NANOS ? nanos : 0;
  }

  /**
   * Measures the path once its queue is empty. A link that is part of the queue sends nothing that
   * can wait until then.
   *
   * @param ofFullLinksNanos the longest pause of the full links, whose queue this one may share. It
   *     takes that pause, unless its own queue is clearly another one
   */
  void letPathDrain(Now now, long ofFullLinksNanos) {
    long nanos = drainNanos(now);
    if (nanos > 0 && shared.busyNanos(node) == 0) {
      boolean full = isPartOfQueue();
      delay.probed();
      boolean ownQueue = (full && nanos < ofFullLinksNanos / 3) || ofFullLinksNanos == 0;
      pause.drainUntil(now.nanos() + (ownQueue ? nanos : ofFullLinksNanos), full);
    }
  }

  /**
   * Links that are not full can fill a shared radio together. On a LAN, a delay is a busy process.
   */
  boolean isPartOfQueue() {
    return usage.isMostlyFull()
        || (delay.baseNanos() >= SLOW_NANOS
            && carriesData()
            && delay.smoothedNanos() - delay.baseNanos() >= window.targetNanos() / 3);
  }

  long untilResumeNanos(Now now) {
    return pause.untilEndNanos(now.nanos());
  }

  /** Ends the pause. Returns false if another one follows. */
  boolean resume(Now now) {
    if (pause.isDraining()) {
      mark(now);
      // The mark travels alone, and so do those of links whose pause ends a little later.
      pause.endDrain(now.nanos() + Math.max(MIN_PAUSE_NANOS, drainNanos(now) / 4));
    } else {
      pause.end();
    }
    return !pause.holdsBack();
  }

  private void mark(Now now) {
    long number = flight.add(writer.writtenBytes(), criticalBytes, now.nanos());
    switch (format) {
      case BEAM -> shared.pingBeam(node, number);
      case TERMS -> send(new SessionMessage.Ping(number));
      case BUNDLES -> send(new LinkMessage.Mark(number, shared.tides().millis(now), load(now)));
    }
  }

  private Load load(Now now) {
    if (!shared.tides().isLoadedItself(now)) {
      return Load.NONE;
    }
    return isQueueing(now) ? Load.HERE : Load.NEARBY;
  }

  /** Returns whether the traffic of this link has lately waited in the path. */
  private boolean isQueueing(Now now) {
    return queueNanos(now) >= Tides.QUEUE_NANOS
        && (carriesData() || usage.wasFullSince(flight.confirmed().sentNanos()));
  }

  /** A rare mark confirms the pings of several intervals at once, which overstates the rate. */
  private boolean carriesData() {
    return usage.bytesPerSecond() > IDLE_BYTES_PER_SECOND && !wasIdle;
  }

  /** Returns the delay of the last mark; 0 if that says nothing any more. */
  private long queueNanos(Now now) {
    return isDelayFresh(now) ? delay.queueNanos() : 0;
  }

  private boolean isDelayFresh(Now now) {
    return now.nanos() - confirmedNanos < 2 * MARK_AGAIN_NANOS;
  }

  /** The peer has sent a mark. */
  void handleMark(Now now, LinkMessage.Mark mark) {
    Tides tides = shared.tides();
    delay.sampleReturn(tides.period(now), tides.millis(now) - mark.atMillis());
    tides.handleHeard(now, mark.load());
    send(new LinkMessage.Receipt(mark.number(), tides.millis(now)));
  }

  /**
   * The peer has answered a mark.
   *
   * @param aheadMillis how far its clock at the arrival was ahead of this node's clock now. With 0,
   *     for a peer that does not tell, the whole round trip counts as the way there
   */
  void handleReceipt(Now now, long number, long aheadMillis) {
    noteInterruption(now);
    Flight.Mark before = flight.confirmed();
    Flight.Mark mark = flight.confirm(number);
    if (mark != null) {
      long roundTripNanos = now.nanos() - mark.sentNanos();
      long period = shared.tides().period(now);
      long thereMillis = aheadMillis + roundTripNanos / 1_000_000;
      delay.sample(period, roundTripNanos, thereMillis, -aheadMillis, shared.busyNanos(node));
      confirmedNanos = now.nanos();
      long bytes = mark.bytes() - before.bytes();
      wasIdle = bytes * 1e9 <= IDLE_BYTES_PER_SECOND * (mark.sentNanos() - before.sentNanos());
      usage.confirmed(bytes, 2 * delay.queueNanos() >= window.targetNanos());
      boolean full = usage.wasFullSince(mark.sentNanos());
      window.confirmed(now.nanos(), bytes, delay, full, usage.bytesPerSecond());
      double rate = Math.max(usage.bytesPerSecond(), usage.capacityBytesPerSecond());
      writer.setSlow(delay.baseNanos() >= SLOW_NANOS && rate < SLOW_BYTES_PER_SECOND);
      if (isQueueing(now)) {
        shared.tides().handleQueueing(now);
      }
    }
  }

  /** Ends the interval of measurement if that is due, and returns whether it was. */
  boolean measure(Now now) {
    noteInterruption(now);
    if (!usage.isOver(now.nanos(), delay.baseNanos() + window.targetNanos())) {
      return false;
    }
    if (!usage.next(now.nanos(), overdueNanos(now) < 3 * window.targetNanos())) {
      window.unused(usage.bytesPerSecond());
    }
    return true;
  }

  private void noteInterruption(Now now) {
    if (overdueNanos(now) > INTERRUPTION_NANOS + 4 * window.targetNanos()) {
      usage.interrupted();
    }
  }

  /** Returns by how much the oldest mark has exceeded the round trip. */
  private long overdueNanos(Now now) {
    Flight.Mark oldest = flight.oldest();
    return oldest == null ? 0 : now.nanos() - oldest.sentNanos() - delay.baseNanos();
  }

  boolean isWriting(Lane lane) {
    return lanes.holds(lane);
  }

  boolean isIdle() {
    return lanes.turns.isEmpty();
  }

  LinkTraffic traffic(Now now) {
    double capacity = usage.capacityBytesPerSecond();
    return new LinkTraffic(
        node,
        Math.round(8 * usage.bytesPerSecond()),
        capacity == 0 ? OptionalLong.empty() : OptionalLong.of(Math.round(8 * capacity)),
        Math.max(queueNanos(now), overdueNanos(now)),
        usage.isOverloaded());
  }
}
