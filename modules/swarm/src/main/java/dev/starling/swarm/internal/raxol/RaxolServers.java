package dev.starling.swarm.internal.raxol;

import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.From;
import dev.starling.erldist.node.GenServer;
import dev.starling.erldist.node.LocalProcess;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.Term;
import dev.starling.swarm.internal.beam.LocalSwarm;
import dev.starling.swarm.internal.beam.Requests;
import dev.starling.swarm.internal.beam.Subscribers;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * Registered processes and functions with which the client functions of Raxol work for this node,
 * such as {@code Raxol.Swarm.Topology.get_commander({Raxol.Swarm.Topology, :"jvm@host"})}.
 */
public final class RaxolServers {
  private static final String MODULE = "Elixir.Raxol.Swarm.";

  private RaxolServers() {}

  public static void start(
      ErlNode node, LocalSwarm swarm, Subscribers subscribers, Executor reads) {
    RaxolSync sync = new RaxolSync(node, swarm);
    Map.of(
            "NodeMonitor", RaxolMonitor.requests(swarm, subscribers),
            "Topology", RaxolTopology.requests(swarm),
            "TacticalOverlay", new RaxolOverlay(swarm, subscribers, reads).requests(sync),
            "CommsManager", RaxolComms.requests(swarm))
        .forEach((name, requests) -> {
          node.spawn(MODULE + name, new Server(requests)).permanent();
          requests.registerClientFunctions(node, MODULE + name);
        });
    sync.start();
    node.registerFunction(MODULE + "Discovery", "available?", 0, call -> Atom.TRUE);
  }

  /** Treats casts like calls, but sends no answer. */
  private record Server(Requests requests) implements GenServer {
    @Override
    public void handleCall(LocalProcess self, From from, Term request) {
      requests.answer(from, request);
    }

    @Override
    public void handleCastFrom(String node, LocalProcess self, Term request) {
      var unused = requests.handle(node, self.pid(), request);
    }
  }
}
