package dev.starling.core.topology;

import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.core.port.LeasePort;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Settings for roles and for the election of the commander. The constructor throws {@link
 * IllegalArgumentException} if a value is out of range.
 *
 * @param quorum number of votes that a commander needs; must be the same on all nodes
 * @param role the role with which this node starts: {@code AUTO}, {@code OBSERVER} or {@code RELAY}
 * @param discoveryGrace how long a node that finds no other waits before it becomes its own
 *     commander; zero or more. The default is longer than the 5 s between two lookups of a
 *     discovery strategy, so that nodes that start together do not all command
 * @param claimTimeout how long a candidate waits for votes, and how long other nodes wait for a
 *     candidate that comes before them; above zero
 * @param choseQuorum false if the quorum is only the default. This node then refuses what is unsafe
 *     in a swarm without voters or a store
 * @param lease how long a commander counts on a vote; null for the time until a node is suspect
 * @param joinOnly whether this node refuses to help found a swarm
 * @param discovers whether discovery may still find other nodes after the start
 * @param leases keeps the commander's lease instead of voters; null if there is no such store
 */
public record TopologyConfig(
    Quorum quorum,
    Role role,
    Duration discoveryGrace,
    Duration claimTimeout,
    boolean choseQuorum,
    @Nullable Duration lease,
    boolean joinOnly,
    boolean discovers,
    @Nullable LeasePort leases) {
  public static final TopologyConfig DEFAULT =
      new TopologyConfig(
          Quorum.ONE,
          Role.AUTO,
          Duration.ofSeconds(6),
          Duration.ofSeconds(1),
          /* choseQuorum= */ true,
          /* lease= */ null,
          /* joinOnly= */ false,
          /* discovers= */ true,
          /* leases= */ null);

  public TopologyConfig {
    if (role == Role.COMMANDER || role == Role.WINGMATE) {
      throw new IllegalArgumentException(
          "role: a node starts as auto, observer or relay, not as "
              + role.text()
              + "; promote it once it runs");
    }
    if (discoveryGrace.isNegative()) {
      throw new IllegalArgumentException(
          "discovery-grace: " + discoveryGrace + " is not usable; accepted: 0 or more");
    }
    if (claimTimeout.isNegative() || claimTimeout.isZero()) {
      throw new IllegalArgumentException(
          "claim-timeout: " + claimTimeout + " is not usable; accepted: a duration above zero");
    }
  }

  /** Returns these settings with another quorum. */
  public TopologyConfig withQuorum(Quorum other) {
    return new TopologyConfig(
        other, role, discoveryGrace, claimTimeout, choseQuorum, lease, joinOnly, discovers, leases);
  }

  /** Returns these settings with another role. */
  public TopologyConfig withRole(Role other) {
    return new TopologyConfig(
        quorum,
        other,
        discoveryGrace,
        claimTimeout,
        choseQuorum,
        lease,
        joinOnly,
        discovers,
        leases);
  }

  /** Returns these settings with what only a started process knows. */
  public TopologyConfig withProcess(boolean findsNodes, @Nullable LeasePort store) {
    return new TopologyConfig(
        quorum,
        role,
        discoveryGrace,
        claimTimeout,
        choseQuorum,
        lease,
        joinOnly,
        findsNodes,
        store);
  }
}
