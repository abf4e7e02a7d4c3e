package dev.starling.benchmarks.leader;

import dev.starling.core.api.Quorum;
import dev.starling.discovery.epmd.Epmd;
import dev.starling.swarm.CommanderTerm;
import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** {@code whileCommander} with three voters. All settings but the lease have their defaults. */
final class StarlingElection implements Election {
  @Override
  public String name() {
    return "Starling";
  }

  @Override
  public Process startCandidate(String id, List<String> others) throws IOException {
    return Processes.java(
        id, StarlingElection.class, Stream.concat(Stream.of(id), others.stream()).toList());
  }

  /** Runs a candidate. The arguments are its own name and those of the others. */
  public static void main(String[] ids) throws InterruptedException {
    String[] names = Arrays.stream(ids).map(id -> id + "@127.0.0.1").toArray(String[]::new);
    Swarm swarm =
        Swarm.builder()
            .name(names[0])
            .cookie("leader-benchmark")
            .discovery(Epmd.hosts(Arrays.copyOfRange(names, 1, names.length)))
            .quorum(Quorum.majorityOf(3))
            .lease(LEASE)
            .start();
    swarm.topology().whileCommander(StarlingElection::lead);
    swarm.awaitReady(Duration.ofMinutes(1));
    Report.READY.print();
  }

  private static void lead(CommanderTerm term) throws InterruptedException {
    long seen = System.nanoTime();
    Report.LEADS.print(seen);
    try {
      for (long now = seen; term.isCurrent(); now = System.nanoTime()) {
        seen = now;
        Thread.sleep(1);
      }
    } finally {
      Report.LED.print(seen);
    }
  }
}
