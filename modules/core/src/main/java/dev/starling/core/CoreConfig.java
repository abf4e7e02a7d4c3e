package dev.starling.core;

import dev.starling.core.api.Rights;
import dev.starling.core.api.Role;
import dev.starling.core.config.CommsConfig;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.grant.RightsAccess;
import dev.starling.core.message.LeafPace;
import dev.starling.core.topology.TopologyConfig;
import dev.starling.core.view.PartialView;
import dev.starling.core.view.ViewConfig;
import org.jspecify.annotations.Nullable;

/**
 * Settings for a {@link SwarmCore}.
 *
 * @param node the full name of this node
 * @param creation the creation of this node in the distribution protocol, unsigned 32 bits
 * @param release the version of Starling, which is sent to other nodes
 * @param rights the rights of all members, including this one
 * @param swarm the name of the swarm; empty if this node takes the first that it meets
 * @param leaf whether this node is a leaf; it is then an observer without partial views
 * @param register the map in which this node keeps an entry for each leaf; null for none, as on
 *     each leaf
 */
public record CoreConfig(
    String node,
    long creation,
    String release,
    HealthConfig health,
    OverlayConfig overlay,
    CommsConfig comms,
    TopologyConfig topology,
    ViewConfig view,
    Rights rights,
    String swarm,
    boolean leaf,
    @Nullable String register) {
  public CoreConfig {
    checkRestriction(node, rights, leaf);
    rights = RightsAccess.of(rights).appliedBy(node);
    if (leaf) {
      topology = topology.withRole(Role.OBSERVER);
    }
    if (leaf || !PartialView.mayTakePart(rights.of(node), rights.mayRelay(node))) {
      view = ViewConfig.OFF;
    }
  }

  /** Returns the intervals that this node announces; null unless it is a leaf. */
  @Nullable LeafPace leafPace() {
    return leaf ? LeafPace.of(health, overlay) : null;
  }

  /** Throws an {@link IllegalArgumentException} if the rights restrict a node that is no leaf. */
  public static void checkRestriction(String node, Rights rights, boolean leaf) {
    if (!leaf && RightsAccess.of(rights).isRestricted(node)) {
      throw new IllegalArgumentException(
          "rights: they restrict "
              + node
              + ", and only a leaf can be restricted; set leaf, or give this node another name");
    }
  }
}
