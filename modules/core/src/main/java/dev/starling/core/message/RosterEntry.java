package dev.starling.core.message;

import dev.starling.core.api.DownReason;
import org.jspecify.annotations.Nullable;

/**
 * What the sender of a roster knows of one process.
 *
 * @param base the node that this leaf is or was connected to; empty in a roster for a leaf
 * @param pace that of the link to this base, for the time after the loss of the base
 * @param reason why a process that is {@link State#GONE} is down; null if the sender does not know
 *     that it is
 */
public record RosterEntry(
    String node,
    long creation,
    long incarnation,
    boolean leaf,
    String base,
    @Nullable LeafPace pace,
    State state,
    @Nullable DownReason reason) {
  /** How a process is, best first. */
  public enum State {
    HEALTHY,
    /** A leaf whose link to this base does not work, and that is not suspect. */
    UNHEARD,
    SUSPECT,
    /** Removes the entry. */
    GONE
  }

  /** A roster has one entry for each key. */
  public record Key(String node, String base) {}

  public Key key() {
    return new Key(node, base);
  }

  /** Returns the entry that removes this one. */
  public RosterEntry gone(@Nullable DownReason why) {
    return new RosterEntry(node, creation, incarnation, leaf, base, null, State.GONE, why);
  }
}
