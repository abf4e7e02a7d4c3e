package dev.starling.core.link;

import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.Lane;
import dev.starling.core.message.LinkMessage;
import dev.starling.core.message.Message;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.port.LinkWriter;
import dev.starling.core.port.LinkWriter.Format;
import dev.starling.core.port.MessageTap;
import dev.starling.core.port.Now;
import dev.starling.core.slice.Listing;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The sending side of one connection: decides when its lanes may write, and sends marks. */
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

  final String node;
  final Format format;
  final MessageTap tap;
  final Path path;

  /** Whether the scheduler will look at this link after the current input. */
  boolean touched;

  /** Its place in the list of {@link LinkScheduler#traffic}. */
  final Listing.Row row;

  private final LinkPeer peer;
  private final LinkWriter writer;
  private final Shared shared;
  private final Flight flight;
  private final Lanes lanes;
  private final Allowance criticalAllowance;
  private final Allowance highAllowance;
  private final List<Message> riders = new ArrayList<>(0);

  /** Waits for the next ping or answer; null if none does. */
  private CommsMessage.@Nullable LinksDigest digest;

  private long criticalBytes;

  /** What had been written when a lane last got room in the window. */
  private long lastTurnBytes;

  private long writtenBeforeInput;
  private boolean pulling;
  private boolean leaving;
  private boolean confirms;

  /** What the links of a node have in common. */
  interface Shared {
    @Nullable Source source(Lane lane);

    boolean pacing();

    int links();

    DrainPauses pauses();

    long busyNanos(String node);

    boolean isSlowInLargeSwarm();

    void pingBeam(String node, long sequence);
  }

  Link(Now now, LinkPeer peer, LinkWriter writer, MessageTap tap, Shared shared, Listing.Row row) {
    this.row = row;
    this.node = peer.node();
    this.format = peer.format();
    this.tap = tap;
    this.lanes = new Lanes(peer, writer, tap, shared::source);
    this.peer = peer;
    this.writer = writer;
    this.shared = shared;
    this.flight = new Flight(format == Format.BUNDLES ? 0 : FIRST_PING, now.nanos());
    this.criticalAllowance = new Allowance(now.nanos());
    this.highAllowance = new Allowance(now.nanos());
    this.path = new Path(now, node, flight, shared);
  }

  /** Writes a message now if it may, and otherwise before anything that its lane pulls. */
  void send(Message message) {
    if (message instanceof CommsMessage.LinksDigest newest) {
      // Each causes a request and a list, and a jam changes the links all the time.
      digest = path.isCrowded() ? newest : null;
      if (digest != null) {
        return;
      }
    } else if (message instanceof SessionMessage.Ping || message instanceof SessionMessage.Pong) {
      sendDigest();
    }
    write(message);
  }

  /** Writes the digest that waits for a ping, if there is one. */
  void sendDigest() {
    if (digest != null) {
      write(digest);
      digest = null;
    }
  }

  private void write(Message message) {
    lanes.add(message, partBytes(), !message.lane().isControl() && isIdle() && takeRoom());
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
    lanes.picker.add(lane);
    if (lane == Lane.STATE) {
      lanes.picker.setBulk(bulk);
    }
  }

  /** Lets the lanes take turns until the window is full, or none has anything to send. */
  void pull(Now now) {
    if (pulling) {
      return; // A source has called back. The loop below sees what it has added.
    }
    pulling = true;
    try {
      for (Lane lane = next(now); lane != null; lane = next(now)) {
        long before = writer.writtenBytes();
        if (lanes.takeTurn(now, lane, pieceBytes(), partBytes())) {
          long bytes = writer.writtenBytes() - before;
          criticalBytes += lane == Lane.CRITICAL ? bytes : 0;
          lanes.picker.wrote(lane, bytes);
          markIfDue(now);
        }
      }
    } finally {
      pulling = false;
    }
  }

  private @Nullable Lane next(Now now) {
    if (lanes.picker.isEmpty()) {
      return null;
    }
    if (lanes.picker.contains(Lane.CRITICAL) && criticalMayPass(now)) {
      return Lane.CRITICAL;
    }
    if (takeRoom()) {
      return lanes.picker.next();
    }
    // Up to a piece of earlier bytes has long arrived, and only lacked a mark.
    long bytes = underWayBytes() - path.pacer.pieceBytes() - criticalUnderWayBytes();
    boolean high =
        shared.pacing()
            && lanes.picker.contains(Lane.HIGH)
            && !lanes.picker.contains(Lane.CRITICAL);
    return high
            && highAllowance.permits(
                now.nanos(), bytes, path.isStalled(now), nanos -> path.highBytes(now, nanos))
        ? Lane.HIGH
        : null;
  }

  /**
   * Critical messages have room of their own, which does not shrink with the window. Beyond one
   * piece, a flood of them leaves other lanes their turns.
   */
  private boolean criticalMayPass(Now now) {
    long bytes = criticalUnderWayBytes();
    return bytes < path.pacer.pieceBytes()
        || (bytes < path.capacity.startBytes() && lanes.picker.next() == Lane.CRITICAL)
        || criticalAllowance.permits(
            now.nanos(), bytes, path.isStalled(now), nanos -> path.urgentBytes(now, nanos));
  }

  private long criticalUnderWayBytes() {
    return criticalBytes - flight.confirmed().criticalBytes();
  }

  private long underWayBytes() {
    return writer.writtenBytes() - flight.confirmed().bytes();
  }

  private boolean takeRoom() {
    boolean room = hasRoom();
    if (room) {
      lastTurnBytes = writer.writtenBytes();
    }
    return room;
  }

  private boolean hasRoom() {
    if (!shared.pacing()) {
      return writer.unsentBytes() < UNPACED_BYTES + (leaving ? LAST_BYTES : 0);
    }
    long underWayBytes = underWayBytes();
    long room = path.window.bytes() - underWayBytes;
    if (leaving) {
      return room + LAST_BYTES > 0;
    }
    // Pings and votes alone can fill a small window, so one piece is always allowed.
    boolean fits =
        flight.oldest() == null
            || lastTurnBytes < flight.confirmed().bytes()
            || 2 * room >= partBytes();
    return (fits && !path.holdsBack()) || path.jitterRoom.permits(underWayBytes);
  }

  /** Returns how much may be written before the next mark. Compression leaves some of that over. */
  private int partBytes() {
    long leftBytes = markBytes() - (writer.writtenBytes() - flight.last().bytes());
    return (int) Math.max(MIN_PART_BYTES, Math.min(leftBytes, 2L * MAX_PIECE_BYTES));
  }

  /** Returns the distance between marks. Each costs both nodes time, which slow ones lack. */
  private int markBytes() {
    return shared.busyNanos(node) == 0
        ? path.pacer.pieceBytes()
        : Math.max(path.pacer.pieceBytes(), path.window.bytes() / 2);
  }

  int pieceBytes() {
    return Math.min(path.pacer.pieceBytes(), MAX_PIECE_BYTES);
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
    // To a slow node even a LAN looks slow, and compressing all records would keep the node slow.
    writer.setCompressingControl(!shared.isSlowInLargeSwarm() || peer.isLeafLink());
    if (path.advance(now, isIdle())) {
      mark(now);
    }
    pull(now);
    lanes.picker.noteBacklog(now.nanos());
    boolean wrote = writer.writtenBytes() != writtenBeforeInput;
    if (wrote) {
      sendRiders();
    }
    boolean full = !lanes.picker.isEmpty();
    path.usage.wrote(now.nanos(), lanes.dataBytes());
    path.usage.setFull(now.nanos(), full);
    boolean isOld = now.nanos() - flight.last().sentNanos() >= Path.MARK_AGAIN_NANOS;
    boolean tellsLoad =
        format == Format.BUNDLES && shared.pauses().queues.isAtThisNode(now) && !sparesMarks(now);
    // Calls can fill the socket, and only a receipt tells that it has drained.
    boolean needsWaking = full && !shared.pacing() && flight.oldest() == null;
    if (needsWaking || (isOld && (full || (wrote && tellsLoad && shared.busyNanos(node) == 0)))) {
      mark(now);
    } else {
      markIfDue(now);
    }
    writtenBeforeInput = writer.writtenBytes();
  }

  /**
   * Returns whether the link neither probes nor announces queues with marks of their own. Among
   * many nodes on one channel, one always has a short queue, and the marks of all would turn it
   * into a jam.
   */
  boolean sparesMarks(Now now) {
    return (peer.isLeafLink() || path.isCrowded()) && !path.usage.isBacklogged(now.nanos());
  }

  private void markIfDue(Now now) {
    long bytes = writer.writtenBytes() - flight.last().bytes();
    // The first test is cheaper, and mostly settles it.
    if (bytes >= path.pacer.pieceBytes() - MIN_PART_BYTES
        && bytes >= markBytes() - MIN_PART_BYTES) {
      mark(now);
      if (shared.pacing() && path.usage.wasFullSince(now.nanos() - path.delay.smoothedNanos())) {
        path.pacer.handlePiece(now.nanos(), bytes);
      }
    }
  }

  private void mark(Now now) {
    long number = flight.add(writer.writtenBytes(), writtenBeforeInput, criticalBytes, now.nanos());
    if (format == Format.BEAM) {
      shared.pingBeam(node, number);
    } else {
      send(path.mark(now, number));
    }
    writer.flush(); // Otherwise the mark would wait for the rest of its bundle.
  }

  /** The peer has sent a mark. */
  void handleMark(Now now, LinkMessage.Mark mark) {
    path.handleMark(now, mark);
    send(new LinkMessage.Receipt(mark.number(), shared.pauses().millis(now)));
  }

  /**
   * The peer has answered a mark.
   *
   * @param aheadMillis how far its clock at the arrival was ahead of this node's clock now. With 0,
   *     for a peer that does not tell, the whole round trip counts as the way there
   */
  void handleReceipt(Now now, long number, long aheadMillis) {
    path.handleReceipt(now, number, aheadMillis);
    writer.setSlow(path.isSlow());
  }

  /** See {@link Links#handleDated}. */
  long handleDated(Now now, long atMillis) {
    long nowMillis = shared.pauses().millis(now);
    path.outages.handleArrival(nowMillis, atMillis);
    if (path.outages.needsCheck(
        nowMillis - (now.nanos() - flight.last().sentNanos()) / 1_000_000)) {
      mark(now);
    }
    return path.outages.lateMillis(atMillis);
  }

  /** Without pacing, TCP overfills the path, and a repeated packet waits behind all of that. */
  long sendingNanos(long bytes) {
    return path.sharingNanos(bytes)
        + path.capacity.nanosFor(bytes + (shared.pacing() ? 0 : underWayBytes()));
  }

  void letPass(Lane lane) {
    lanes.letPass(lane, path);
  }

  boolean isWriting(Lane lane) {
    return lanes.holds(lane);
  }

  boolean isIdle() {
    return lanes.picker.isEmpty();
  }
}
