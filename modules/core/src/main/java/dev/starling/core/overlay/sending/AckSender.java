package dev.starling.core.overlay.sending;

import dev.starling.core.message.OverlayMessage;
import dev.starling.core.overlay.peer.OverlayOutput;
import dev.starling.core.overlay.peer.SyncPeer;
import dev.starling.core.port.Now;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Replica;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Acknowledges deltas. Of those for which nobody waits, only the last in each sync interval is
 * acknowledged, and that travels with other traffic.
 */
public final class AckSender {
  /** An acknowledgement confirms the changes of the replicas in its delta, and no others. */
  private record Owed(long number, Set<Replica> replicas) {}

  private final OverlayOutput output;
  private final long syncNanos;
  private final Map<SyncPeer, Owed> owed = new LinkedHashMap<>();
  private long dueNanos;

  public AckSender(OverlayOutput output, long syncNanos) {
    this.output = output;
    this.syncNanos = syncNanos;
  }

  /** This node has applied changes. */
  public void applied(Now now, SyncPeer peer, OverlayMessage.Changes changes, boolean goOn) {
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
      return;
    }
    if (earlier != null) {
      output.send(peer.node(), new OverlayMessage.Ack(earlier.number(), true));
    }
    output.send(peer.node(), new OverlayMessage.Ack(changes.number(), goOn));
  }

  private void sendLater(SyncPeer peer, Owed ack) {
    output.sendLater(peer.node(), new OverlayMessage.Ack(ack.number(), true));
  }

  public void handleDisconnected(SyncPeer peer) {
    owed.remove(peer);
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
