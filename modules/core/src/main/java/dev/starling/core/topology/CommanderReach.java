package dev.starling.core.topology;

import dev.starling.core.api.Commander;
import dev.starling.core.port.Now;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether this node knows the commander only through others, as when both are behind NAT.
 * Locks are not relayed, so it then gets none.
 */
final class CommanderReach {
  /** A commander that has just died looks the same, until the others have noticed that. */
  private static final long LASTING_NANOS = 10_000_000_000L;

  private final Electorate electorate;
  private @Nullable Commander apart;
  private long sinceNanos;
  private boolean lasts;

  CommanderReach(Electorate electorate) {
    this.electorate = electorate;
  }

  /** The election has decided. */
  void update(Now now, @Nullable Commander commander) {
    Commander before = apart;
    apart = commander != null && isOnlyReported(commander) ? commander : null;
    sinceNanos = Objects.equals(before, apart) ? sinceNanos : now.nanos();
    lasts = apart != null && now.nanos() - sinceNanos >= LASTING_NANOS;
  }

  private boolean isOnlyReported(Commander commander) {
    PeerStates peers = electorate.peers;
    PeerState direct = peers.get(commander.node());
    return !commander.node().equals(electorate.self)
        && (direct == null || !direct.connected)
        && peers.reachable().stream().anyMatch(peer -> commander.equals(peers.reportedBy(peer)));
  }

  /** Dials fail without an event, so the decisions go on while the commander is apart. */
  long untilNextNanos() {
    return apart == null ? Long.MAX_VALUE : LASTING_NANOS;
  }

  boolean lasts() {
    return lasts;
  }

  /** Returns the cause and the cure; null unless the commander is apart. */
  @Nullable String why() {
    if (apart == null || (!lasts && electorate.peers.get(apart.node()) != null)) {
      return null;
    }
    return "this node reaches the commander "
        + apart.node()
        + " only through others, and locks and shards need a direct connection. "
        + (electorate.isLeaf
            ? "Give this leaf every node that may command as a base, or make the others observers"
                + ". An address that several bases share connects it to only one of them"
            : "Start nodes that cannot be dialed, as behind NAT, with --leaf or leaf(true), so that"
                + " they never command; until then, promote a node that all can reach");
  }
}
