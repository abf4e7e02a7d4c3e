package dev.starling.core.topology;

import dev.starling.core.api.Commander;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Lets a node that is cut off from its peers take a stored lease only after them, since it may lack
 * their data. It does take a lease that stays free: it may be the last node.
 */
final class Isolation {
  /** One proves nothing: its holder may have ended just after it. */
  private static final int APART_RENEWALS = 2;

  private final Electorate electorate;
  private final ToLongFunction<String> silentNanos;
  private String holder = "";

  /** How many renewals in a row this node has seen without hearing the holder. */
  private int missed;

  Isolation(Electorate electorate, ToLongFunction<String> silentNanos) {
    this.electorate = electorate;
    this.silentNanos = silentNanos;
  }

  /**
   * The record has a new version.
   *
   * @param commander null if nobody holds it
   * @param renewed whether the version before had the same holder
   */
  void handleVersion(@Nullable Commander commander, boolean renewed) {
    if (commander != null) {
      holder = commander.node();
      PeerState peer = electorate.peers.get(holder);
      boolean heard = holder.equals(electorate.self) || (peer != null && hears(peer));
      missed = heard ? 0 : renewed ? Math.min(missed + 1, APART_RENEWALS) : missed;
    }
  }

  /** Returns for how long a free lease is left to others. */
  long delayNanos() {
    List<PeerState> others = electorate.peers.live();
    others.removeIf(peer -> peer.node.equals(holder));
    if (others.stream().anyMatch(this::hears)) {
      return 0;
    }
    // In one turn, another node reads the record, waits for its elders, and writes.
    long turnNanos = 2 * electorate.renewNanos + 2 * electorate.config.claimTimeout().toNanos();
    if (missed >= APART_RENEWALS) {
      return 2 * turnNanos;
    }
    return others.stream().filter(electorate::stays).count() >= 2 ? turnNanos : 0;
  }

  private boolean hears(PeerState peer) {
    return electorate.peers.isReachable(peer)
        && silentNanos.applyAsLong(peer.node) < electorate.silenceNanos();
  }
}
