package dev.starling.core.overlay.sending;

import dev.starling.core.message.OverlayMessage;
import dev.starling.core.overlay.peer.OverlayOutput;
import dev.starling.core.overlay.peer.SyncPeer;
import dev.starling.core.overlay.store.Disk;
import dev.starling.core.port.Now;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Replica;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Acknowledges deltas. Of those for which nobody waits, only the last in each sync interval is
 * acknowledged, and that travels with other traffic. With {@code durableAcks}, the others are
 * acknowledged once all that this node has applied is on its disk.
 */
public final class AckSender {
  /** An acknowledgement confirms the changes of the replicas in its delta, and no others. */
  private record Owed(long number, Set<Replica> replicas) {}

  private final OverlayOutput output;
  private final long syncNanos;
  private final Map<SyncPeer, Owed> owed = new LinkedHashMap<>();
  private final Predicate<String> isPostponed;

  /** Null without {@code durableAcks}. */
  private final @Nullable HeldAcks held;

  private ToLongFunction<Now> term = now -> 0;
  private long dueNanos;

  /**
   * Owes nothing yet.
   *
   * @param isPostponed whether a member that must not go on has yet to get the state that ends this
   */
  public AckSender(OverlayOutput output, long syncNanos, Disk disk, Predicate<String> isPostponed) {
    this.held = disk.confirmsOnlyStored() ? new HeldAcks(disk) : null;
    this.isPostponed = isPostponed;
    this.output = output;
    this.syncNanos = syncNanos;
  }

  /** Holds back the answers that prove a disk for as long as a test rejects their member. */
  public void confirmOnlyTo(Predicate<String> mayConfirmTo) {
    if (held != null) {
      held.confirmOnlyTo(mayConfirmTo);
    }
  }

  /** Has the answers to awaited deltas name the term that this node had when it applied them. */
  public void name(ToLongFunction<Now> promised) {
    term = promised;
  }

  /** This node has applied changes. Returns whether an awaited answer waits for the disk. */
  public boolean applied(Now now, SyncPeer peer, OverlayMessage.Changes changes, boolean goOn) {
    if (owed.isEmpty()) {
      dueNanos = now.nanos() + syncNanos;
    }
    Owed earlier = owed.remove(peer);
    if (changes.casual() && goOn) {
      Set<Replica> replicas = new HashSet<>();
      for (Delta.Span span : changes.delta().spans()) {
        replicas.add(span.replica());
      }
      if (earlier != null && !replicas.containsAll(earlier.replicas())) {
        sendLater(peer, earlier);
      }
      owed.put(peer, new Owed(changes.number(), replicas));
      return false;
    }
    if (earlier != null) {
      send(peer, new OverlayMessage.Ack(earlier.number(), true), false);
    }
    long named = changes.casual() || peer.isLeaf() ? 0 : term.applyAsLong(now);
    return !send(
        peer, new OverlayMessage.Ack(changes.number(), goOn, false, named), !changes.casual());
  }

  /** This node has dropped changes, because their sender may not write. */
  public void dropped(SyncPeer peer, OverlayMessage.Changes changes) {
    send(peer, new OverlayMessage.Ack(changes.number(), true, true, 0), false);
  }

  /** Returns false if it is held. */
  private boolean send(SyncPeer peer, OverlayMessage.Ack ack, boolean awaited) {
    if (held != null && held.hold(peer, ack, awaited)) {
      return false;
    }
    output.send(peer.node(), ack);
    return true;
  }

  private void sendLater(SyncPeer peer, Owed ack) {
    OverlayMessage.Ack message = new OverlayMessage.Ack(ack.number(), true);
    if (held == null || !held.hold(peer, message, false)) {
      output.sendLater(peer.node(), message);
    }
  }

  /** Sends the acknowledgements for which the disk has answered. */
  public void settle() {
    if (held != null) {
      held.release(this::sendHeld);
    }
  }

  /** A member that is told to stop after the state that lets it go on would wait for the next. */
  private void sendHeld(SyncPeer peer, OverlayMessage.Ack ack) {
    boolean goOn = ack.goOn() || !isPostponed.test(peer.node());
    output.send(peer.node(), new OverlayMessage.Ack(ack.number(), goOn, ack.dropped(), ack.term()));
  }

  public void handleDisconnected(SyncPeer peer) {
    owed.remove(peer);
    if (held != null) {
      held.handleDisconnected(peer);
    }
  }

  public void advance(Now now) {
    if (untilNextNanos(now) <= 0) {
      owed.forEach(this::sendLater);
      owed.clear();
    }
  }

  public long untilNextNanos(Now now) {
    return owed.isEmpty() ? Long.MAX_VALUE : dueNanos - now.nanos();
  }
}
