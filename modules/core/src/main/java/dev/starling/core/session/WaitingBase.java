package dev.starling.core.session;

import dev.starling.core.api.Right;
import dev.starling.core.link.LinkScheduler;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.overlay.TacticalOverlay;
import dev.starling.core.port.Greeting;
import dev.starling.core.port.Now;
import java.util.ArrayList;
import java.util.List;

/** A connected base with which a leaf exchanges no shared data yet. See {@link SwarmMove}. */
final class WaitingBase {
  /** Marks the answer to a request. The surveys for locks count from one. */
  private static final long SURVEY = Integer.MAX_VALUE;

  /** For how long a base without data may still find its swarm, or the leaf a better base. */
  private static final long PATIENCE_NANOS = 10_000_000_000L;

  private static final int MAX_POSTPONED = 16;

  private enum Phase {
    /** It may still be fetching the data of its swarm. */
    CONNECTED,
    ASKED,
    /** It had no data, and will be asked once more. */
    EMPTY,
    ASKED_AGAIN
  }

  private final Greeting greeting;
  private final LinkScheduler links;
  private final List<OverlayMessage> postponed = new ArrayList<>();
  private Phase phase = Phase.CONNECTED;
  private long emptyNanos;

  WaitingBase(Greeting greeting, LinkScheduler links) {
    this.greeting = greeting;
    this.links = links;
  }

  boolean mayWrite() {
    return greeting.rights().contains(Right.WRITE);
  }

  /** It says that it has the data of its swarm. A state that is on its way may be older. */
  void handleServing() {
    if (phase == Phase.CONNECTED) {
      phase = Phase.ASKED;
      requestState();
    }
  }

  void requestState() {
    links.send(greeting.node(), new OverlayMessage.StateRequest(SURVEY));
  }

  /** Returns whether a state was sent after {@link #handleServing}, as far as the base can tell. */
  boolean isAnswer(OverlayMessage.State state) {
    return (phase == Phase.ASKED || phase == Phase.ASKED_AGAIN) && state.survey() == SURVEY;
  }

  /** Its answer shows no data. Returns false if it has had its second chance. */
  boolean askLater(Now now) {
    if (phase != Phase.ASKED) {
      return false;
    }
    phase = Phase.EMPTY;
    emptyNanos = now.nanos();
    return true;
  }

  void advance(Now now) {
    if (untilNextNanos(now) <= 0) {
      phase = Phase.ASKED_AGAIN;
      requestState();
    }
  }

  long untilNextNanos(Now now) {
    return phase == Phase.EMPTY ? emptyNanos + PATIENCE_NANOS - now.nanos() : Long.MAX_VALUE;
  }

  /** Keeps what a base sends only once. It sends no changes before it has the leaf's state. */
  void postpone(OverlayMessage message) {
    if ((message instanceof OverlayMessage.RemainingLives
            || message instanceof OverlayMessage.Follow)
        && postponed.size() < MAX_POSTPONED) {
      postponed.add(message);
    }
  }

  /** Begins the exchange of shared data, with a complete state that has just arrived. */
  void admit(Now now, TacticalOverlay overlay, OverlayMessage.State state) {
    overlay.handleConnected(now, greeting.node());
    postponed.forEach(message -> overlay.handleMessage(now, greeting.node(), message));
    overlay.handleMessage(now, greeting.node(), state);
  }
}
