package dev.starling.core.link;

import dev.starling.core.message.Lane;
import dev.starling.core.message.Message;
import dev.starling.core.port.LinkWriter;
import dev.starling.core.port.MessageTap;
import dev.starling.core.port.Now;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What waits for one link. A lane first finishes the message that it has begun, then writes those
 * that were handed to it, and then asks its source. Only {@link Passing} changes that order.
 */
final class Lanes {
  /** So much of a control message is written at once, even if the window is full. */
  static final int CONTROL_BYTES = 2_048;

  /** If more messages wait in a lane, they go to the connection, which has a limit in bytes. */
  static final int MAX_QUEUED = 4_096;

  /** A message that passes an unfinished one borrows one of these. TLS compresses none of them. */
  private static final List<Lane> SPARE =
      List.of(Lane.LOW, Lane.NORMAL, Lane.HIGH, Lane.CRITICAL, Lane.VOTES);

  final LanePicker picker = new LanePicker();

  private final MessageTap tap;
  private final LinkPeer peer;
  private final LinkWriter writer;
  private final Function<Lane, @Nullable Source> sources;
  private final Map<Lane, Queue<Message>> queued = new EnumMap<>(Lane.class);
  private final Set<Lane> unfinished = EnumSet.noneOf(Lane.class);

  /** The messages of the unfinished lanes. */
  private final Map<Lane, Message> begun = new EnumMap<>(Lane.class);

  /** Null while no message with a lifetime waits. */
  private @Nullable Map<Lane, Passing> passing;

  /** Whether a foreign message may wait. It takes turns with the lane {@link Lane#HIGH}. */
  private boolean foreign;

  private boolean foreignFirst;
  private long signalBytes;

  Lanes(
      LinkPeer peer, LinkWriter writer, MessageTap tap, Function<Lane, @Nullable Source> sources) {
    this.peer = peer;
    this.writer = writer;
    this.tap = tap;
    this.sources = sources;
  }

  /** Writes a message now if it may, and otherwise queues it. */
  void add(Message message, int partBytes, boolean hasRoom) {
    Lane lane = message.lane();
    if (!holds(lane) && (lane.isControl() || hasRoom)) {
      write(lane, message, partBytes);
    } else {
      Queue<Message> queue = queued.computeIfAbsent(lane, none -> new ArrayDeque<>());
      queue.add(message);
      picker.add(lane);
      if (queue.size() > MAX_QUEUED) {
        drain(lane);
      }
    }
  }

  void addForeign() {
    foreign = true;
    picker.add(Lane.HIGH);
  }

  void letPass(Lane lane, Path path) {
    if (picker.contains(lane)) {
      if (passing == null) {
        passing = new EnumMap<>(Lane.class);
      }
      passing.computeIfAbsent(lane, none -> new Passing(lane, path));
    }
  }

  /** Returns whether a lane has anything without asking its source. */
  boolean holds(Lane lane) {
    Queue<Message> queue = queued.get(lane);
    return unfinished.contains(lane) || (queue != null && !queue.isEmpty());
  }

  /**
   * Writes one message or a part of it. Returns false if the lane has none.
   *
   * @param pieceBytes the size of a message that suits the link
   * @param partBytes how much to write now
   */
  boolean takeTurn(Now now, Lane lane, int pieceBytes, int partBytes) {
    if (passing == null) {
      return writeInOrder(now, lane, pieceBytes, partBytes);
    }
    Passing turn = passing.get(lane);
    long before = writer.writtenBytes();
    boolean passed = turn != null && writePassing(now, turn, partBytes);
    boolean wrote = passed || writeInOrder(now, lane, pieceBytes, partBytes);
    if (turn != null) {
      turn.wrote(writer.writtenBytes() - before, passed);
      if (!picker.contains(lane)) {
        passing.remove(lane);
        passing = passing.isEmpty() ? null : passing;
      }
    }
    return wrote;
  }

  private boolean writePassing(Now now, Passing turn, int partBytes) {
    Lane lane = turn.lane();
    Lane free = unfinished.contains(lane) ? spareFor(lane) : lane;
    Source source = sources.apply(lane);
    if (free == null
        || source == null
        || !turn.begin(now, begun.get(lane), writer.restBytes(lane))) {
      return false;
    }
    Message message = source.pollPassing(now, peer.node(), turn);
    if (message == null) {
      return false;
    }
    if (free == lane) {
      write(lane, message, partBytes);
    } else if (peer.readable(message) != null) {
      tap.sent(message);
      writer.writeIn(free, message);
    }
    return true;
  }

  private @Nullable Lane spareFor(Lane lane) {
    for (Lane spare : SPARE) {
      if (!unfinished.contains(spare) && writer.restBytes(lane) > 0) {
        return spare;
      }
    }
    return null;
  }

  private boolean writeInOrder(Now now, Lane lane, int pieceBytes, int partBytes) {
    if (lane == Lane.HIGH && foreign) {
      foreignFirst = !foreignFirst;
      if (!foreignFirst && writeOwn(now, lane, pieceBytes, partBytes)) {
        return true;
      }
      picker.add(lane);
      foreign = writer.writeForeign();
      return foreign;
    }
    return writeOwn(now, lane, pieceBytes, partBytes);
  }

  private boolean writeOwn(Now now, Lane lane, int pieceBytes, int partBytes) {
    if (writeHeld(lane, partBytes)) {
      return true;
    }
    picker.remove(lane); // Before the call, in which the source may wake the lane again.
    Source source = sources.apply(lane);
    Message message = source == null ? null : source.poll(now, peer.node(), lane, pieceBytes);
    if (message != null) {
      picker.begin(lane);
      write(message.lane(), message, partBytes); // A relayed receipt waits in another lane.
    }
    return message != null;
  }

  private boolean writeHeld(Lane lane, int partBytes) {
    if (unfinished.contains(lane)) {
      if (writer.resume(lane, partBytes)) {
        unfinished.remove(lane);
        begun.remove(lane);
      }
      return true;
    }
    Queue<Message> queue = queued.get(lane);
    Message message = queue == null ? null : queue.poll();
    if (message != null) {
      write(lane, message, partBytes);
    }
    return message != null;
  }

  private void write(Lane lane, Message message, int partBytes) {
    Message readable = peer.readable(message);
    if (readable == null) {
      return;
    }
    tap.sent(readable);
    // Marks must not wait behind the rest of a signal, for the room that their receipts would make.
    int atOnceBytes =
        lane == Lane.SIGNAL ? Integer.MAX_VALUE : lane.isControl() ? CONTROL_BYTES : 0;
    int maxBytes = Math.max(partBytes, atOnceBytes);
    long before = lane == Lane.SIGNAL ? writer.writtenBytes() : 0;
    if (!writer.write(readable, maxBytes)) {
      unfinished.add(lane);
      begun.put(lane, message);
      picker.add(lane);
    }
    signalBytes += lane == Lane.SIGNAL ? writer.writtenBytes() - before : 0;
  }

  /** Returns all bytes that were written, except for pings, marks and acknowledgements. */
  long dataBytes() {
    return writer.writtenBytes() - signalBytes;
  }

  /** Writes all that a lane holds, whatever the window says. */
  void drain(Lane lane) {
    while (holds(lane)) {
      writeHeld(lane, Link.MAX_PIECE_BYTES);
    }
  }
}
