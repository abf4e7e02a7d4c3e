package dev.starling.core;

import dev.starling.core.api.CommsConfig;
import dev.starling.core.api.HealthConfig;
import dev.starling.core.api.OverlayConfig;
import dev.starling.core.api.Rights;
import dev.starling.core.api.TopologyConfig;
import dev.starling.core.view.PartialView;
import dev.starling.core.view.ViewConfig;
import java.util.List;

/**
 * Settings for a {@link SwarmCore}.
 *
 * @param node the full name of this node
 * @param creation the creation of this node in the distribution protocol, unsigned 32 bits
 * @param release the version of Starling, which is sent to other nodes
 * @param features protocol features of this node beyond version 1, in addition to those of the core
 * @param rights the rights of all members, including this one
 */
public record CoreConfig(
    String node,
    long creation,
    String release,
    List<String> features,
    HealthConfig health,
    OverlayConfig overlay,
    CommsConfig comms,
    TopologyConfig topology,
    ViewConfig view,
    Rights rights) {
  public CoreConfig {
    features = List.copyOf(features);
    if (!PartialView.mayTakePart(rights.of(node))) {
      view = ViewConfig.OFF;
    }
  }
}
