package dev.starling.simulator;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.config.OverlayConfig;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.Message;
import dev.starling.core.message.TopologyMessage;
import dev.starling.simulator.check.CommanderChecker;
import dev.starling.testkit.world.Observer;
import dev.starling.testkit.world.SimulatedProcess;
import dev.starling.testkit.world.World;
import dev.starling.testkit.world.WorldSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** After the death of a commander, nothing competes with the messages that replace it. */
@Tag("slow")
class FailoverTrafficTest {
  private static final int NODES = 9;

  private record Sent(String from, Message message) {}

  private final List<String> running = new ArrayList<>();
  private final List<Sent> sent = new ArrayList<>();
  private final World world =
      new World(
          new WorldSettings(7, false, false, OverlayConfig.DEFAULT, false, List.of(this::observe)));

  @BeforeEach
  void form() {
    for (int i = 0; i < NODES; i++) {
      running.add("n" + i);
    }
    running.forEach(world::add);
    running.forEach(world::start);
    world.advance(Duration.ofSeconds(30));
    sent.clear();
  }

  @Test
  void onlyTheNextCommanderSendsItsStateUntilAllAgree() {
    killCommander();
    world.advance(Duration.ofMillis(50));

    assertTrue(CommanderChecker.agree(world, running));
    assertEquals(NODES - 2, count(TopologyMessage.State.class));
    assertEquals(0, count(CommsMessage.class));
    assertTrue(
        sent.stream()
            .filter(each -> each.message() instanceof TopologyMessage)
            .allMatch(each -> each.from().equals(commander())));
  }

  @Test
  void eachSurvivorSendsOneStateAndRequestsNoLinks() {
    killCommander();
    world.advance(Duration.ofSeconds(3));

    int pairs = running.size() * (running.size() - 1);
    assertEquals(pairs, count(TopologyMessage.State.class));
    assertEquals(pairs, count(CommsMessage.LinksDigest.class));
    assertEquals(0, count(CommsMessage.LinksPull.class));
  }

  @Test
  @Tag("full")
  void relayIsFoundSoonIfOnlyTheConnectionHasEnded() {
    world.reset("n1", "n2");
    world.advance(Duration.ofNanos(1));
    world.cut("n1", "n2");

    assertTrue(
        world.advanceUntil(
            () -> world.health("n1", "n2").orElseThrow().via() != null, Duration.ofSeconds(1)));
  }

  private void killCommander() {
    String killed = commander();
    running.remove(killed);
    world.kill(killed);
  }

  private String commander() {
    return requireNonNull(world.requireProcess(running.get(0)).core().topology().commander())
        .node();
  }

  private long count(Class<?> type) {
    return sent.stream().map(Sent::message).filter(type::isInstance).count();
  }

  private Observer observe(SimulatedProcess process) {
    return new Observer() {
      @Override
      public void messageSent(String to, Message message) {
        sent.add(new Sent(process.node(), message));
      }
    };
  }
}
