package dev.starling.core.lock;

import dev.starling.core.api.Commander;
import dev.starling.core.message.LockMessage.Request;
import dev.starling.core.message.Profile;
import dev.starling.core.port.Now;
import dev.starling.core.topology.Mandate;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The way from the clients of this node to the commander, which may be this node itself. */
final class CommanderLink {
  final Mandate mandate;
  final LockManager.Effects effects;
  private final BiConsumer<String, Request> send;

  /** The commander that has the last request of each claim. */
  private @Nullable Commander asked;

  CommanderLink(Mandate mandate, LockManager.Effects effects, BiConsumer<String, Request> send) {
    this.mandate = mandate;
    this.effects = effects;
    this.send = send;
  }

  /** A connection has begun, so a commander may have missed requests. */
  void handleConnected(String node) {
    if (asked != null && asked.node().equals(node)) {
      asked = null;
    }
  }

  /** Returns whether all requests must be sent again since the last call. */
  boolean takeChange() {
    Commander commander = mandate.commander();
    boolean changed = !Objects.equals(commander, asked);
    asked = commander;
    return changed;
  }

  void send(Now now, Commander commander, Request request) {
    if (mandate.ownTerm(now) == 0) {
      effects.connect(now, commander.node());
    }
    send.accept(commander.node(), request);
  }

  String whyUnanswered() {
    Commander commander = mandate.commander();
    return commander == null
        ? "locks need a commander, and there is none: " + mandate.whyNoCommander()
        : ("the commander %s has not answered in time. It needs a connection to this node, which"
                + " must have the right \"write\" there, and a majority of voters that can store"
                + " locks, or its lease store")
            .formatted(commander.node());
  }

  /** Returns which nodes must be upgraded before a request can be answered; null if none. */
  @Nullable String whyUnsupported() {
    Commander commander = mandate.commander();
    if (commander != null && effects.lacksLocks(commander.node())) {
      return "the commander " + commander.node() + " runs a release without locks; upgrade it";
    }
    return mandate.mode() == Profile.Mode.OPEN
            && mandate.isQuorum(node -> true)
            && !mandate.isQuorum(node -> !effects.lacksLocks(node))
        ? "too many voters run a release without locks; upgrade them"
        : null;
  }
}
