package dev.starling.core.overlay.sending;

import dev.starling.core.message.OverlayMessage;
import dev.starling.core.overlay.peer.SyncPeer;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Dot;
import dev.starling.crdt.VersionVector;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * Numbers the deltas for one member, and turns its answers into confirmed changes.
 *
 * <p>For a member with {@code durableAcks}, only the acknowledgement of an awaited delta proves
 * what is on its disk: that delta, and what the member had confirmed before. What it was merely
 * expected to have does not count. It may have lost or refused that, get it later from another
 * node, and show it in a state before its disk has it.
 */
final class SentDeltas {
  /** Older deltas are confirmed by a later one, or by the next version vector of the member. */
  private static final int MAX_UNACKNOWLEDGED = 2_048;

  /** Beyond so many writers, those that it has confirmed are dropped from the prompted ones. */
  private static final int FEW_PROMPTED = 16;

  /**
   * Beyond so many unanswered deltas, as many in a row share one {@link #basis}. A failed disk
   * would otherwise make each writer keep thousands of vectors.
   */
  private static final int FEW_UNACKNOWLEDGED = 256;

  private record Sent(long number, List<Delta.Span> spans, boolean atOnce, VersionVector synced) {}

  private final SyncPeer peer;
  private final Queue<Sent> unacknowledged = new ArrayDeque<>(2);

  /** Number of the last message with changes that was sent to it. */
  private long number;

  /** Number of the last message that it is to acknowledge at once. */
  private long awaited;

  /** Number of the last message that it has acknowledged or rejected. */
  private long acknowledged;

  /**
   * Number of the last message before all missing changes were sent again. Rejections up to this
   * number are outdated.
   */
  private long restarted;

  /** What it was asked to acknowledge at once. */
  private VersionVector promptedVector = VersionVector.EMPTY;

  /** What it had or was sent when it was last asked so. It syncs all that to its disk. */
  private VersionVector syncedVector = VersionVector.EMPTY;

  /** With {@code durableAcks}: what it had confirmed before the last delta, or an earlier one. */
  private VersionVector basis = VersionVector.EMPTY;

  SentDeltas(SyncPeer peer) {
    this.peer = peer;
  }

  long unanswered() {
    return number - acknowledged;
  }

  boolean isAnswered(long message) {
    return acknowledged >= message;
  }

  boolean areAwaitedAnswered() {
    return isAnswered(awaited);
  }

  /** Returns whether it has confirmed each change, or was asked to do that at once. */
  boolean willConfirm(List<Dot> changes) {
    for (Dot change : changes) {
      if (!promptedVector.contains(change) && !peer.confirmedVector().contains(change)) {
        return false;
      }
    }
    return true;
  }

  /** Returns all changes that it {@link #willConfirm}. */
  VersionVector confirmedOrPrompted() {
    return peer.confirmedVector().join(promptedVector);
  }

  VersionVector syncedVector() {
    return syncedVector;
  }

  /** The member may have lost messages, so open requests to sync must be repeated. */
  void forgetUnansweredSyncs() {
    syncedVector = peer.syncingVector();
  }

  /** Returns the number of the next message with changes, and remembers what it contains. */
  long numberFor(Delta<?, ?> delta, boolean atOnce) {
    if (atOnce) {
      awaited = number + 1;
      promptedVector = promptedVector.withAll(delta.spans());
      syncedVector = peer.isDurable() ? confirmedOrPrompted() : peer.expectedVector();
      if (promptedVector.size() > FEW_PROMPTED) {
        promptedVector = promptedVector.newerThan(peer.confirmedVector());
      }
    }
    if (unacknowledged.size() == MAX_UNACKNOWLEDGED) {
      unacknowledged.remove();
    }
    if (peer.isDurable()
        && (unacknowledged.size() < FEW_UNACKNOWLEDGED || number % FEW_UNACKNOWLEDGED == 0)) {
      basis = peer.confirmedVector();
    }
    VersionVector synced = peer.isDurable() ? basis : syncedVector;
    unacknowledged.add(new Sent(++number, delta.spans(), atOnce, synced));
    return number;
  }

  /** Returns false if the acknowledgement is outdated, or for nothing that was sent. */
  boolean handleAck(OverlayMessage.Ack ack) {
    if (ack.number() <= acknowledged || ack.number() > number) {
      return false;
    }
    acknowledged = ack.number();
    answered(ack.number(), !ack.dropped());
    if (peer.isDurable() && !ack.dropped() && areAwaitedAnswered()) {
      // It may have skipped answers, so what it has not proven must be asked for again.
      forgetUnansweredSyncs();
      promptedVector = VersionVector.EMPTY;
    }
    return true;
  }

  /** Returns whether all that the member lacks must be sent again. */
  boolean handleNack(OverlayMessage.Nack nack) {
    if (nack.number() > number) {
      return false;
    }
    acknowledged = Math.max(acknowledged, nack.number());
    if (nack.number() <= restarted) {
      return false;
    }
    restarted = number;
    syncedVector = VersionVector.EMPTY;
    promptedVector = VersionVector.EMPTY;
    answered(nack.number(), false);
    peer.rejected(nack.vector());
    return true;
  }

  /** The member has answered the message with that number. Earlier ones may have been refused. */
  private void answered(long answer, boolean applied) {
    while (!unacknowledged.isEmpty() && unacknowledged.element().number() <= answer) {
      Sent sent = unacknowledged.remove();
      if (!peer.isDurable() && sent.number() > restarted) {
        peer.confirmSyncing(sent.synced());
      }
      if (applied && sent.number() == answer) {
        peer.confirm(sent.spans());
        if (peer.isDurable() && sent.atOnce()) {
          peer.confirmSyncing(sent.synced().withAll(sent.spans()).join(peer.syncingVector()));
        }
      }
    }
  }
}
