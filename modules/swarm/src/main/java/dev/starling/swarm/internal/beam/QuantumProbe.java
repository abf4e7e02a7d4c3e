package dev.starling.swarm.internal.beam;

import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.erldist.internal.Throttle;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.ErlangException;
import dev.starling.erldist.node.ErrorClass;
import dev.starling.erldist.term.Atom;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;

/**
 * Notices jobs that Quantum loses. It picks any visible node for a job, asks it for its task
 * supervisor with {@code erlang:whereis/1}, and drops the job if there is none.
 */
public final class QuantumProbe {
  private static final Logger LOG = BackgroundLogger.of("dev.starling.swarm");

  private QuantumProbe() {}

  public static void register(ErlNode node) {
    Throttle throttle = new Throttle(1, Duration.ofMinutes(1), System::nanoTime);
    node.registerFunction(
        "erlang",
        "whereis",
        1,
        call -> {
          if (call.arguments().get(0) instanceof Atom name
              && name.name().endsWith(".TaskSupervisor")
              && throttle.take()) {
            LOG.log(
                Level.ERROR,
                "a scheduler such as Quantum looks for {0} on this node, which cannot run its"
                    + " jobs; hide this node with hidden(true) or --hidden, or give the scheduler"
                    + " a list of nodes",
                name.name());
          }
          throw new ErlangException(ErrorClass.ERROR, Atom.of("undef"));
        });
  }
}
