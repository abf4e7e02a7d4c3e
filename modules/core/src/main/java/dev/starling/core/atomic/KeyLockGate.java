package dev.starling.core.atomic;

import dev.starling.core.api.Right;
import dev.starling.core.atomic.leader.AtomicServer;
import dev.starling.core.lock.LockManager;
import dev.starling.core.lock.table.Alarm;
import dev.starling.core.message.AtomicMessage.Reply;
import dev.starling.core.message.AtomicMessage.Result;
import dev.starling.core.message.LockMessage.Action;
import dev.starling.core.message.LockMessage.Request;
import dev.starling.core.message.ProtocolNumber;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Keeps the ordered calls of one term apart from the updates of {@link ProtocolNumber#FIRST}, which
 * take a named lock for the key. Only one kind runs at a time, and each begins with a survey. It
 * goes together with the support for that protocol.
 */
final class KeyLockGate {
  private static final String PREFIX = "update:";
  private static final Pattern NAME = Pattern.compile(PREFIX + "[0-9a-f]{32}");

  /** For so many leases after a request of such a node, all nodes take locks. */
  private static final int LEASES = 12;

  /** Further requests are dropped, and repeated. */
  private static final int MAX_HELD_BACK = 8_192;

  private final AtomicServer server;
  private final LockManager locks;
  private final PeerView peers;
  private final long leaseNanos;
  private final List<Map.Entry<String, Request>> heldBack = new ArrayList<>();
  private final Alarm alarm = new Alarm();
  private long heldBackNanos;
  private long locksUntilNanos;

  /** Whether the table may have the lock of a key. */
  private boolean mayBeHeld = true;

  /** Whether keys may have changed without their locks. */
  private boolean ordered;

  KeyLockGate(Now now, AtomicServer server, LockManager locks, PeerView peers, long leaseNanos) {
    this.server = server;
    this.locks = locks;
    this.peers = peers;
    this.leaseNanos = leaseNanos;
    this.locksUntilNanos = now.nanos();
  }

  /** Returns whether a request for a lock must wait for the ordered calls to end. */
  boolean holdsBack(Now now, String from, Request request) {
    boolean acquires = request.action() == Action.WAIT || request.action() == Action.TRY;
    if ((!acquires && heldBack.isEmpty()) || !isOfKey(request.name())) {
      return false;
    }
    if (peers.protocolOf(from) == ProtocolNumber.FIRST) {
      locksUntilNanos = now.nanos() + LEASES * leaseNanos;
    }
    mayBeHeld = true;
    if (!ordered) {
      return false;
    }
    heldBackNanos = heldBack.isEmpty() ? now.nanos() : heldBackNanos;
    return heldBack.size() >= MAX_HELD_BACK || heldBack.add(Map.entry(from, request));
  }

  private static boolean isOfKey(String name) {
    return name.startsWith(PREFIX) && NAME.matcher(name).matches();
  }

  /** Lets the server order, or tells its callers to take locks. For a node that commands. */
  void update(Now now) {
    alarm.take(now);
    if (!heldBack.isEmpty()) {
      finishOrdering(now);
    } else if (locksUntilNanos - now.nanos() > 0 || !peers.ownRights().contains(Right.WRITE)) {
      server.turnAway(now, step -> Reply.to(step, Result.LOCK));
    } else if (server.hasWork()) {
      mayBeHeld = mayBeHeld && locks.mayBeHeld(now, PREFIX, KeyLockGate::isOfKey);
      if (!mayBeHeld) {
        ordered = true;
        server.order(now, true);
      }
    }
  }

  /** The functions that run get a moment to end, since a lost turn can fail their calls. */
  private void finishOrdering(Now now) {
    long patienceNanos = heldBackNanos + leaseNanos / 5 - now.nanos();
    if (patienceNanos > 0 && server.hasTurns()) {
      server.order(now, false);
    }
    if (patienceNanos > 0 && server.hasTurns()) {
      alarm.setWithin(now, patienceNanos);
      return;
    }
    // Callers are sent to the locks only by the first protocol, or they would never drain.
    if (locksUntilNanos - now.nanos() > 0) {
      server.turnAway(now, step -> Reply.to(step, Result.LOCK));
    }
    server.stop(now);
    if (!server.hasUnconfirmed()) {
      ordered = false;
      locks.handleHeldBack(heldBack);
      heldBack.clear();
      alarm.setWithin(now, 0);
    }
  }

  long untilNextNanos(Now now) {
    return alarm.untilNanos(now);
  }
}
