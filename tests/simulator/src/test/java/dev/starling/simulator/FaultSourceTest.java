package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.config.OverlayConfig;
import dev.starling.testkit.scenario.Fault;
import dev.starling.testkit.scenario.FaultSource;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.World;
import dev.starling.testkit.world.WorldSettings;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class FaultSourceTest {
  /** A scenario must not compare replicas while a write is still queued. */
  @Test
  void slowProcessHasHandledItsInputsWhenFaultsEnd() {
    World world =
        new World(new WorldSettings(1, false, false, OverlayConfig.DEFAULT, false, List.of()));
    world.add("a");
    world.start("a");
    FaultSource faults = new FaultSource(world, new SplittableRandom(1), Set.of(Fault.SLOW));
    world.slowDown("a", Duration.ofSeconds(1));
    AtomicBoolean handled = new AtomicBoolean();
    world.requireProcess("a").input(CoreInput.TIMER, (core, now) -> handled.set(true));
    assertFalse(handled.get());

    faults.end();

    assertTrue(handled.get());
  }
}
