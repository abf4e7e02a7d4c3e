package dev.starling.spring.internal.health;

import dev.starling.core.api.Voters;
import dev.starling.swarm.Swarm;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.function.IntSupplier;

/** The metrics for the alerts about a lost majority, in an application without starling-server. */
public record QuorumMetrics(Swarm swarm) implements MeterBinder {
  @Override
  public void bindTo(MeterRegistry registry) {
    add(registry, "commander.known", () -> swarm.topology().commander().isPresent() ? 1 : 0);
    add(registry, "quorum.met", () -> swarm.topology().quorum().isMet() ? 1 : 0);
    add(registry, "voters", () -> swarm.topology().voters().seats().size());
    add(
        registry,
        "voters.present",
        () -> {
          Voters voters = swarm.topology().voters();
          return voters.seats().size() - voters.missing().size();
        });
  }

  private static void add(MeterRegistry registry, String name, IntSupplier value) {
    Gauge.builder("starling." + name, value::getAsInt).register(registry);
  }
}
