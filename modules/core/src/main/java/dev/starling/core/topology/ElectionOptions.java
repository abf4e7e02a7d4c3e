package dev.starling.core.topology;

import dev.starling.core.port.LeasePort;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Settings of the election beyond {@link dev.starling.core.topology.TopologyConfig}.
 *
 * @param lease how long a commander counts on a vote; null for the time until a node is suspect
 * @param joinOnly whether this node refuses to help found a swarm
 * @param discovers whether discovery may still find other nodes after the start
 * @param leases keeps the commander's lease instead of voters; null if there is no such store
 * @param choseQuorum false if the quorum is only the default. This node then refuses what is unsafe
 *     in a swarm without voters or a store
 * @param demandsDisks whether it reports the voters that confirm writes from memory
 */
public record ElectionOptions(
    @Nullable Duration lease,
    boolean joinOnly,
    boolean discovers,
    @Nullable LeasePort leases,
    boolean choseQuorum,
    boolean demandsDisks) {
  /** Takes the quorum of the configuration as chosen. */
  public static final ElectionOptions DEFAULT =
      new ElectionOptions(null, false, true, null, true, false);
}
