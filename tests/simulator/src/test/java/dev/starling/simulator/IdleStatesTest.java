package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.config.OverlayConfig;
import dev.starling.core.message.Message;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.SessionMessage;
import dev.starling.testkit.world.Observer;
import dev.starling.testkit.world.SimulatedProcess;
import dev.starling.testkit.world.World;
import dev.starling.testkit.world.WorldSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The shared data cost an idle link no packets of their own. */
class IdleStatesTest {
  private final Set<String> senders = new TreeSet<>();
  private final List<Message> alone = new ArrayList<>();
  private final List<Message> all = new ArrayList<>();
  private final World world =
      new World(
          new WorldSettings(1, true, false, OverlayConfig.DEFAULT, false, List.of(this::observe)));

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oneStateAMinuteLeavesWithAPing(boolean leaf) {
    world.add("a", "b");
    if (leaf) {
      world.configure(
          "b",
          builder ->
              builder
                  .leaf(true)
                  .pingInterval(Duration.ofSeconds(7))
                  .suspectAfter(Duration.ofSeconds(30))
                  .downAfter(Duration.ofSeconds(90)));
    }
    world.start("a", "b");
    world.advance(Duration.ofSeconds(30));
    List.of(senders, alone, all).forEach(Collection::clear);

    world.advance(Duration.ofMinutes(5));

    assertEquals(List.of(), alone);
    assertEquals(Set.of("a", "b"), senders);
    assertEquals(10, all.size());
  }

  private Observer observe(SimulatedProcess process) {
    return new Observer() {
      private long pingNanos;

      @Override
      public void messageSent(String to, Message message) {
        if (message instanceof SessionMessage.Ping || message instanceof SessionMessage.Pong) {
          pingNanos = world.nowNanos();
        } else if (message instanceof OverlayMessage) {
          senders.add(process.node());
          all.add(message);
          if (pingNanos != world.nowNanos()) {
            alone.add(message);
          }
        }
      }
    };
  }
}
