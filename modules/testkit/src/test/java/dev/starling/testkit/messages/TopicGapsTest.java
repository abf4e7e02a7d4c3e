package dev.starling.testkit.messages;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.swarm.TopicEvent;
import dev.starling.testkit.VirtualSwarm;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The subscriber on c learns of each message, or that it may have missed one. */
@Tag("full")
class TopicGapsTest {
  private final VirtualSwarm swarm = new VirtualSwarm(1, true);
  private final List<String> values = new ArrayList<>();
  private final List<TopicEvent.Missed<String>> gaps = new ArrayList<>();

  @BeforeEach
  void subscribe() {
    swarm.add("a", "b", "c", "d");
    swarm.start("a", "b", "c");
    swarm.advance(ofSeconds(15));
    swarm.node("c").topic("t", String.class).subscribe(values::add, gaps::add);
  }

  private void publish(String node, String value) {
    var unused = swarm.node(node).topic("t", String.class).publish(value);
  }

  private void isolateSubscriber() {
    List.of("a", "b", "d").forEach(node -> swarm.cut("c", node));
  }

  private void assertToldWithoutCount() {
    assertTrue(
        gaps.stream().anyMatch(gap -> gap.count() == 0 && gap.cause() == TopicEvent.Cause.LOST),
        gaps::toString);
  }

  @ParameterizedTest
  @CsvSource({"1, true", "1, false", "8, true", "35, true", "35, false"})
  void publisherIsReplacedDuringACut(int seconds, boolean cleanly) {
    isolateSubscriber();
    swarm.advance(ofSeconds(seconds));
    gaps.clear();
    publish("a", "lost");
    if (cleanly) {
      swarm.leave("a");
    } else {
      swarm.kill("a");
    }
    swarm.advance(ofSeconds(2));
    swarm.start("a");

    swarm.healAll();
    swarm.advance(ofMinutes(1));

    assertTrue(values.contains("lost") || !gaps.isEmpty());
  }

  @Test
  void publisherComesAndGoesDuringAShortCut() {
    isolateSubscriber();
    swarm.start("d");
    swarm.advance(ofSeconds(8));
    publish("d", "lost");
    swarm.leave("d");

    swarm.healAll();
    swarm.advance(ofSeconds(20));

    assertToldWithoutCount();
  }

  @Test
  void publisherHasForgottenTheSubscriber() {
    isolateSubscriber();
    while (swarm.node("a").monitor().health("c").isPresent()) {
      swarm.advance(ofMinutes(10));
    }
    swarm.advance(ofMinutes(1));
    gaps.clear();
    publish("a", "lost");

    swarm.healAll();
    swarm.advance(ofMinutes(2));

    assertToldWithoutCount();
  }

  @Test
  void publisherHasNotJoinedYet() {
    worldOf(swarm).start("d");
    publish("d", "early");

    swarm.advance(ofSeconds(20));

    assertEquals(List.of(), values);
    assertToldWithoutCount();
  }

  @ParameterizedTest
  @CsvSource({"0", "30"})
  void subscriberHasNotJoinedYet(int seconds) {
    List.of("a", "b", "c").forEach(node -> swarm.cut("d", node));
    swarm.start("d");
    swarm.node("d").topic("u", String.class).subscribe(values::add, gaps::add);
    swarm.advance(ofSeconds(1));
    var unused = swarm.node("a").topic("u", String.class).publish("lost");
    swarm.advance(ofSeconds(seconds));

    swarm.healAll();
    swarm.advance(ofSeconds(20));

    assertEquals(List.of(), values);
    assertToldWithoutCount();
  }

  @Test
  void aNewSubscriberIsNotOwedWhatWasPublishedBeforeIt() {
    var unused = swarm.node("a").topic("u", String.class).publish("before");
    swarm.advance(ofSeconds(1));
    swarm.start("d");
    swarm.node("d").topic("u", String.class).subscribe(values::add, gaps::add);

    swarm.advance(ofSeconds(20));

    assertEquals(List.of(), gaps);
  }

  @Test
  void publisherLeavesWhileItsMessagesWait() {
    swarm.link("a", "c").rate(64_000);
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 200; i++) {
      byte[] bytes = new byte[3_000];
      random.nextBytes(bytes);
      publish("a", Base64.getEncoder().encodeToString(bytes));
    }

    swarm.leave("a");
    swarm.advance(ofMinutes(3));

    assertTrue(values.size() < 200);
    assertFalse(gaps.isEmpty());
  }

  @Test
  void cleanDeploymentsReportNothing() {
    for (String node : List.of("a", "b")) {
      publish(node, node);
      swarm.advance(ofSeconds(2));
      swarm.leave(node);
      swarm.advance(ofSeconds(2));
      swarm.start(node);
      swarm.advance(ofSeconds(15));
    }

    assertEquals(List.of("a", "b"), values);
    assertEquals(List.of(), gaps);
  }
}
