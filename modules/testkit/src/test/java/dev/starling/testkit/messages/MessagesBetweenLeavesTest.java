package dev.starling.testkit.messages;

import static dev.starling.core.api.Priority.CRITICAL;
import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Value;
import dev.starling.core.message.CommsMessage;
import dev.starling.testkit.VirtualSwarm;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A truck and a drone are leaves, and know each other only through their base. */
class MessagesBetweenLeavesTest {
  private final VirtualSwarm swarm = new VirtualSwarm(1, true);
  private final List<Integer> received = new ArrayList<>();

  @BeforeEach
  void startFleet() {
    swarm.add("base", "truck", "drone");
    for (String name : swarm.nodes()) {
      swarm.configure(
          name, node -> node.leaf(!name.equals("base")).discovery("epmd", Map.of("hosts", "base")));
    }
    start("base", "truck", "drone");
  }

  private void start(String... nodes) {
    for (String node : nodes) {
      swarm.start(node);
      swarm.node(node).comms().onMessage(message -> received.add(message.body().as(Integer.class)));
      swarm.node(node).topic(node, Integer.class).subscribe(received::add);
    }
    swarm.advance(ofSeconds(20));
  }

  private void send(String from, String to, int value) {
    swarm.node(from).comms().send(to, Value.of(value), CRITICAL);
    swarm.advance(ofSeconds(1));
  }

  private void publishToDrone(int value) {
    var unused = swarm.node("truck").topic("drone", Integer.class).publish(value, CRITICAL);
    swarm.advance(ofSeconds(1));
  }

  @Test
  void aMessageWaitsForALeafThatReboots() {
    swarm.leave("drone");
    swarm.advance(ofSeconds(10));
    send("truck", "drone", 1);
    start("drone");

    assertEquals(List.of(1), received);
  }

  @Test
  void aLeafLearnsItsIncarnationThroughABaseThatHasRebootedToo() {
    send("drone", "truck", 1);
    for (String node : List.of("base", "drone")) {
      swarm.kill(node);
      swarm.stepClock(node, ofHours(-1));
    }
    start("base", "drone");
    send("drone", "truck", 2);
    send("truck", "drone", 3);
    publishToDrone(4);

    assertEquals(List.of(1, 2, 3, 4), received);
  }

  @ParameterizedTest
  @ValueSource(strings = {"truck", "drone"})
  void publicationsOutlastATunnel(String inTunnel) {
    swarm.cut("base", inTunnel);
    IntStream.range(0, 45).forEach(this::publishToDrone);
    swarm.healAll();
    IntStream.range(45, 70).forEach(this::publishToDrone);

    assertEquals(IntStream.range(0, 70).boxed().toList(), received);
  }

  @Test
  void publicationsOutlastARebootOfTheBase() {
    swarm.leave("base");
    IntStream.range(0, 40).forEach(this::publishToDrone);
    swarm.start("base");
    IntStream.range(40, 70).forEach(this::publishToDrone);
    swarm.advance(ofMinutes(1));

    assertEquals(IntStream.range(0, 70).boxed().toList(), received);
  }

  @Test
  void aNewSubscriberAsksOnlyItsBaseAndAwaitsTheAnswer() {
    List<CommsMessage> questions = new ArrayList<>();
    worldOf(swarm)
        .requireProcess("truck")
        .lose((to, message) -> {
          if (message instanceof CommsMessage sent) {
            questions.add(sent);
          }
          return false;
        });
    worldOf(swarm).stall("base", "truck", ofSeconds(1));
    swarm.node("truck").topic("news", Integer.class).listen(event -> {});
    swarm.advance(ofSeconds(1).minusMillis(1));

    assertEquals(1, questions.size(), questions::toString);
  }
}
