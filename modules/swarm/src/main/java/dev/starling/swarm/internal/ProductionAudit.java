package dev.starling.swarm.internal;

import dev.starling.core.api.Role;
import dev.starling.core.topology.TopologyConfig;
import dev.starling.erldist.callback.Advice;
import dev.starling.erldist.node.ListenAddress;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;

/**
 * What {@code SwarmBuilder.strict} asks for: compares settings with the checklist for production.
 */
public final class ProductionAudit {
  private static final System.Logger LOG = System.getLogger("dev.starling.swarm");

  private ProductionAudit() {}

  /** Logs one warning with the unmet items, if the settings ask for that and there are any. */
  public static void run(String node, SwarmSettings settings) {
    List<String> unmet = settings.strict() ? unmet(node, settings) : List.of();
    if (!unmet.isEmpty()) {
      LOG.log(
          Level.WARNING,
          node
              + " does not meet the checklist for production: "
              + Advice.of(String.join("; ", unmet)));
    }
  }

  private static List<String> unmet(String node, SwarmSettings settings) {
    List<String> unmet = new ArrayList<>();
    TopologyConfig election = settings.election();
    boolean votes = !settings.identity().leaf() && election.role() != Role.OBSERVER;
    if (votes && election.quorum().seats() < 3 && settings.deployment().leases() == null) {
      unmet.add("it has fewer than three voters, so set Quorum.majorityOf (--voters)");
    }
    if (settings.storage().dataDirectory() == null) {
      unmet.add("its data are only in memory, so set dataDirectory (--data-dir) and take backups");
    } else if (votes && !settings.storage().overlay().durableAcks().isOn()) {
      unmet.add(
          "it confirms writes before they are on its disk, so leave fsync and durable acks at their defaults");
    }
    if (settings.deployment().swarmName().isEmpty()) {
      unmet.add("it is given no swarm name, so set swarmName (--swarm)");
    }
    boolean isLocal = ListenAddress.isLoopback(node, settings.network().listen());
    if (!isLocal && !settings.security().requiresTls()) {
      unmet.add("it accepts connections without TLS, so require that or keep to a private network");
    }
    return unmet;
  }
}
