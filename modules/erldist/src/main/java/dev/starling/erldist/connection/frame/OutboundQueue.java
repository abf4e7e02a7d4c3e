package dev.starling.erldist.connection.frame;

import dev.starling.erldist.codec.TermEncoder;
import dev.starling.erldist.connection.contract.EncodedTerm;
import dev.starling.erldist.connection.contract.PacedConnection;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the outbound messages of one connection, so that a large message delays only its own
 * sender.
 *
 * <p>Small messages are sent at the end of the event loop's turn. Large messages are sent in
 * fragments, and the next fragment is written only when the kernel has accepted the previous one.
 * Messages sent in the meantime overtake the remaining fragments.
 *
 * <p><b>Ordering.</b> Erlang guarantees that signals from one process to another arrive in the
 * order in which they were sent, and that a process sends one fragmented message at a time. Each
 * process with a large message in progress therefore has a lane, and all its later messages,
 * whatever their size and receiver, wait in that lane. Lanes are independent of each other and take
 * turns, fragment by fragment.
 *
 * <p>A signal without a sender may come from any process: it may report the end of a process that
 * is monitored by name. Such a signal is added to every lane and is written when it reaches the
 * front of the last one. Lanes do not wait for it, because a process sends nothing after its end.
 *
 * <p>A peer that does not support fragments receives every message as one frame, in the order in
 * which they were sent.
 */
public final class OutboundQueue {
  /**
   * Room for headers and most control messages, so that the buffer of a fragment rarely has to
   * grow.
   */
  private static final int ROOM_BESIDE_FRAGMENT = 256;

  private final ByteBufAllocator allocator;
  private final FrameWriter writer;
  private final boolean fragments;
  private final Map<Pid, Lane> lanes = new HashMap<>();
  private final Queue<Lane> turns = new ArrayDeque<>();

  private Predicate<Pid> held = sender -> false;
  private Consumer<Pid> waiting = sender -> {};
  private long lastSequence;
  private long heldBytes;
  private boolean fragmentUnderWay;
  private boolean released;

  private record Lane(Pid sender, Queue<OutboundMessage> messages) {}

  /**
   * @param fragments whether the peer supports distribution headers and fragments
   */
  public OutboundQueue(Channel channel, boolean fragments, int maxFrameBytes) {
    this.allocator = channel.alloc();
    this.fragments = fragments;
    this.writer = new FrameWriter(channel, fragments, maxFrameBytes);
  }

  public FrameWriter writer() {
    return writer;
  }

  /**
   * Sends a message.
   *
   * @throws IllegalArgumentException if the message is nested too deeply or too large; nothing is
   *     sent then
   */
  public void send(TupleTerm control, @Nullable Term payload) {
    EncodedTerm large = payload == null ? null : EncodedTerm.ifLarge(payload);
    if (large != null) {
      send(control, large, () -> {});
    } else if (lanes.isEmpty()) {
      writer.message(control, payload);
    } else {
      sendBesideLanes(control, payload);
    }
  }

  /**
   * Sends a message whose payload is encoded.
   *
   * @param onDequeued runs on the event loop when the message has left this queue; never runs if
   *     the connection ends first
   */
  public void send(TupleTerm control, EncodedTerm payload, Runnable onDequeued) {
    Pid sender = fragments ? SignalSender.of(control) : null;
    if (sender == null) {
      if (lanes.isEmpty()) {
        writer.unfragmented(control, payload);
      } else {
        sendBesideLanes(control, payload.term());
      }
      onDequeued.run();
      return;
    }
    ByteBuf encoded = Unpooled.buffer();
    TermEncoder.encode(control, encoded);
    writer.checkedLength((long) encoded.readableBytes() + payload.length());
    hold(lane(sender), new FragmentedMessage(++lastSequence, encoded, payload.bytes(), onDequeued));
    if (held.test(sender)) {
      waiting.accept(sender);
    }
    writeNext();
    writer.flushLater();
  }

  /** See {@link FrameWriter#resume}. */
  public void resume(Channel next, List<ByteBuf> lacking) {
    writer.resume(next, lacking);
    fragmentUnderWay = false;
    writeNext();
  }

  /** See {@link PacedConnection#hold}. */
  public void hold(Predicate<Pid> senders, Consumer<Pid> onWaiting) {
    held = senders;
    waiting = onWaiting;
    lanes.keySet().stream().filter(senders).forEach(onWaiting);
    writeNext();
    writer.flushLater();
  }

  /** See {@link PacedConnection#release}. */
  public boolean release(Predicate<Pid> senders, int fragmentBytes) {
    ByteBuf out = take(senders, Math.min(fragmentBytes, DistHeader.FRAGMENT_BYTES));
    if (out != null) {
      var unused = writer.writeAfterBatch(out);
      writer.flushLater();
    }
    return out != null;
  }

  private void sendBesideLanes(TupleTerm control, @Nullable Term payload) {
    Pid sender = SignalSender.of(control);
    Lane own = sender == null ? null : lanes.get(sender);
    if (sender != null && own == null) {
      writer.message(control, payload);
      return;
    }
    ByteBuf frame = Unpooled.buffer();
    writer.encode(control, payload, frame);
    if (own != null) {
      hold(own, new HeldFrame(frame, 1));
      return;
    }
    HeldFrame everywhere = new HeldFrame(frame, lanes.size());
    heldBytes += everywhere.waitingBytes();
    lanes.values().forEach(lane -> lane.messages.add(everywhere));
  }

  private void hold(Lane lane, OutboundMessage message) {
    heldBytes += message.waitingBytes();
    lane.messages.add(message);
  }

  private Lane lane(Pid sender) {
    return lanes.computeIfAbsent(
        sender,
        pid -> {
          Lane lane = new Lane(pid, new ArrayDeque<>());
          turns.add(lane);
          return lane;
        });
  }

  /** Writes about one fragment from the next lane, unless a fragment is still being written. */
  private void writeNext() {
    ByteBuf out = fragmentUnderWay ? null : take(held.negate(), DistHeader.FRAGMENT_BYTES);
    if (out != null) {
      fragmentUnderWay = true;
      writer
          .writeAfterBatch(out)
          .addListener((ChannelFuture written) -> fragmentWritten(written.isSuccess()));
    }
  }

  /** Removes about one fragment from the next lane of these senders; null if they have none. */
  private @Nullable ByteBuf take(Predicate<Pid> senders, int fragmentBytes) {
    Lane lane = null;
    for (Iterator<Lane> each = turns.iterator(); lane == null && each.hasNext(); ) {
      Lane next = each.next();
      if (senders.test(next.sender)) {
        each.remove();
        lane = next;
      }
    }
    if (lane == null || released) {
      return null;
    }
    ByteBuf out = allocator.ioBuffer(fragmentBytes + ROOM_BESIDE_FRAGMENT);
    while (!lane.messages.isEmpty() && out.readableBytes() < fragmentBytes) {
      OutboundMessage message = lane.messages.element();
      long before = message.waitingBytes();
      if (message.writeTo(out, fragmentBytes)) {
        lane.messages.remove();
      }
      heldBytes -= before - message.waitingBytes();
    }
    if (lane.messages.isEmpty()) {
      lanes.remove(lane.sender);
    } else {
      turns.add(lane);
    }
    return out;
  }

  private void fragmentWritten(boolean success) {
    fragmentUnderWay = false;
    if (success) {
      writeNext();
      writer.flushChannel();
    }
  }

  /**
   * Returns whether a large message of {@code sender} is queued, so that its later messages wait.
   */
  public boolean hasLargeMessageOf(Pid sender) {
    return lanes.containsKey(sender);
  }

  /** Number of unsent bytes, in this queue and in the channel. */
  public long pendingBytes() {
    return heldBytes + writer.pendingBytes();
  }

  /** Discards all queued messages. */
  public void release() {
    released = true;
    lanes.clear();
    turns.clear();
    heldBytes = 0;
    writer.release();
  }
}
