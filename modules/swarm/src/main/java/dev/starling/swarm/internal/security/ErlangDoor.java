package dev.starling.swarm.internal.security;

import dev.starling.core.api.Rights;
import dev.starling.core.grant.RightsAccess;
import dev.starling.erldist.connection.contract.CloseReason;
import dev.starling.erldist.connection.contract.Doorkeeper;
import dev.starling.erldist.connection.contract.PeerInfo;
import dev.starling.erldist.internal.Callers;
import dev.starling.erldist.node.NodeListener;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.wire.MessageCodec;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Applies the rights to the Erlang signals of restricted and unlisted names. See {@code
 * docs/internals/protocols/door.md}.
 */
public final class ErlangDoor implements Doorkeeper, NodeListener, Callers {
  private static final long YOUNG_NANOS = TimeUnit.MINUTES.toNanos(2);

  private final long startedNanos = System.nanoTime();
  private final Permissions permissions;
  private final FleetRoom room;
  private final boolean listens;
  private final Consumer<String> dropped;

  /**
   * Whether {@link #rights} screen each connected node. Matching patterns takes too long for each
   * signal.
   */
  private final Map<String, Boolean> screened = new HashMap<>();

  private Rights rights = Rights.ALL;

  public ErlangDoor(
      Permissions permissions, FleetRoom room, boolean listens, Consumer<String> dropped) {
    this.permissions = permissions;
    this.room = room;
    this.listens = listens;
    this.dropped = dropped;
  }

  @Override
  public boolean listens() {
    return listens;
  }

  @Override
  public @Nullable Callers callers() {
    return listens && RightsAccess.of(permissions.rights()).hasRestricted() ? this : null;
  }

  @Override
  public boolean includes(String node) {
    return permissions.screens(node);
  }

  @Override
  public int sparedHandshakes() {
    return room.sparedHandshakes();
  }

  @Override
  public boolean hasJustStarted() {
    return System.nanoTime() - startedNanos < YOUNG_NANOS;
  }

  @Override
  public int maxSockets() {
    return room.maxSockets();
  }

  @Override
  public boolean screens(String node) {
    Rights current = permissions.rights();
    if (current != rights) {
      rights = current;
      screened.clear();
    }
    Boolean known = screened.get(node);
    if (known == null) {
      known = permissions.screens(node);
      screened.put(node, known);
    }
    return known;
  }

  @Override
  public boolean admits(String process, Term message) {
    return process.equals(MessageCodec.NAME)
        && (message instanceof BinaryTerm
            || (message instanceof TupleTerm tuple
                && tuple.arity() > 0
                && tuple.get(0).equals(MessageCodec.TAG)));
  }

  /**
   * An unlisted or suspended node gets no hello. A Starling node would take an answer for that of a
   * BEAM node, and so for the receipt of its messages.
   */
  @Override
  public boolean answersPing(String node, Term tag) {
    RightsAccess<Rights> access = RightsAccess.of(rights);
    return tag instanceof BinaryTerm || (access.isRestricted(node) && !access.suspends(node));
  }

  @Override
  public void dropped(String node) {
    dropped.accept(node);
  }

  @Override
  public void up(PeerInfo peer) {}

  @Override
  public void down(PeerInfo peer, CloseReason reason) {
    screened.remove(peer.node());
  }
}
