package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Commander;
import dev.starling.core.api.LinkTraffic;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;
import dev.starling.core.comms.CommsManager;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.message.MemberRecord;
import dev.starling.core.message.Message;
import dev.starling.core.message.ViewMessage;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.Observer;
import dev.starling.testkit.world.SimulatedProcess;
import dev.starling.testkit.world.World;
import dev.starling.testkit.world.WorldSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes that start together on a starved machine need more time to agree, but no full mesh. */
@Tag("long")
class OverloadedStartTest {
  private static final int NODES = 50;
  private static final Duration DELAY = Duration.ofSeconds(3);

  private final List<String> names = IntStream.range(0, NODES).mapToObj(i -> "n" + i).toList();
  private final Set<Commander> commanders = new HashSet<>();
  private final Set<MemberRecord> records = new HashSet<>();
  private int offers;
  private final World world =
      new World(
          new WorldSettings(1, false, false, OverlayConfig.DEFAULT, false, List.of(this::observe)));

  @Test
  void theWorkOfAStartIsBounded() {
    for (String node : names) {
      world.add(node);
      world.start(node);
      world.slowDown(node, DELAY);
    }
    for (int seconds = 0; seconds < 150 && !agree(); seconds++) {
      world.advance(Duration.ofSeconds(1));
    }
    long dials = dials();
    assertTrue(agree(), "no agreement");
    assertTrue(dials < 15 * NODES, dials + " dials; a full mesh needs 25 for each node");
    assertTrue(commanders.size() < NODES / 4, commanders.size() + " terms");
    assertTrue(records.size() < 8 * NODES, records.size() + " versions, each for all nodes");
    assertTrue(offers < 250 * NODES, offers + " offers");
  }

  @Test
  void aSlowMemberKeepsItsLinksAndIsNotDialedByAll() {
    names.forEach(world::add);
    names.forEach(world::start);
    world.advance(Duration.ofSeconds(40));
    world.slowDown("n7", Duration.ofSeconds(1));
    world.advance(Duration.ofSeconds(15));
    records.clear();
    long dials = dials();

    world.slowDown("n7", Duration.ofSeconds(7));
    world.advance(Duration.ofSeconds(40));

    assertEquals(0, records.size(), "new records");
    assertEquals(dials, dials());
  }

  @Test
  void aRelayTakesOverFromASilentLinkToASlowMemberInTheUsualTime() {
    names.forEach(world::add);
    names.forEach(world::start);
    world.advance(Duration.ofSeconds(40));
    SimulatedProcess sender = world.requireProcess("n0");
    for (LinkTraffic link : sender.core().links().traffic(sender.now())) {
      String slow = link.node();
      world.slowDown(slow, Duration.ofMillis(900));
      assertTrue(
          world.advanceUntil(() -> sender.core().topology().isSlow(slow), Duration.ofSeconds(15)));
      world.cut("n0", slow);

      assertEquals(List.of(SendOutcome.Kind.DELIVERED), sendAndWait(sender, slow), slow);

      world.heal("n0", slow);
      world.slowDown(slow, Duration.ZERO);
      world.advance(Duration.ofSeconds(10));
    }
  }

  private List<SendOutcome.Kind> sendAndWait(SimulatedProcess sender, String to) {
    List<SendOutcome.Kind> outcomes = new ArrayList<>();
    sender.input(
        CoreInput.of(CoreInput.Kind.SEND, to),
        (core, now) ->
            core.comms()
                .send(
                    now,
                    to,
                    Value.of(1),
                    Priority.CRITICAL,
                    CommsManager.NO_LIFETIME,
                    end -> outcomes.add(end.kind())));
    world.advance(Duration.ofSeconds(9));
    return outcomes;
  }

  private long dials() {
    return names.stream()
        .mapToLong(node -> world.requireProcess(node).core().connector().startedDials())
        .sum();
  }

  private boolean agree() {
    Commander first = world.requireProcess("n0").core().topology().commander();
    return first != null
        && names.stream().map(world::requireProcess).allMatch(node -> agrees(node, first));
  }

  private static boolean agrees(SimulatedProcess node, Commander commander) {
    long healthy =
        node.core().monitor().members().snapshot(node.now()).stream()
            .filter(other -> other.status() == NodeStatus.HEALTHY)
            .count();
    return healthy == NODES - 1 && commander.equals(node.core().topology().commander());
  }

  private Observer observe(SimulatedProcess process) {
    return new Observer() {
      @Override
      public void messageSent(String to, Message message) {
        if (message instanceof ViewMessage.Records sent) {
          records.addAll(sent.records());
        } else if (message instanceof ViewMessage.Offer) {
          offers++;
        }
      }

      @Override
      public void afterInput() {
        if (process.core().topology().commands()) {
          commanders.add(process.core().topology().commander());
        }
      }
    };
  }
}
