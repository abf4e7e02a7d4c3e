package dev.starling.testkit.messages;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Problem;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;
import dev.starling.testkit.VirtualSwarm;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The sender of a critical message learns that a handler has thrown an exception for it. */
class FailedMessagesTest {
  private static final SendOutcome FAILED = SendOutcome.dropped(SendOutcome.Reason.HANDLER_FAILED);

  private final VirtualSwarm swarm = new VirtualSwarm(1, true);
  private final List<Integer> calls = new ArrayList<>();

  /** The handler of the truck fails on odd numbers. */
  FailedMessagesTest() {
    swarm.add("base", "relay", "truck");
    swarm.start("base", "relay", "truck");
    swarm.advance(ofSeconds(10));
    swarm
        .node("truck")
        .comms()
        .onMessage(message -> {
          calls.add(message.body().as(Integer.class));
          if (message.body().as(Integer.class) % 2 == 1) {
            throw new IllegalStateException("a failure that the test has ordered");
          }
        });
  }

  private void assertOutcomes(String sender, int count) {
    List<Integer> all = IntStream.range(0, count).boxed().toList();
    List<CompletableFuture<SendOutcome>> sent = all.stream().map(i -> send(sender, i)).toList();

    swarm.advance(ofSeconds(3));

    assertEquals(
        all.stream().map(i -> i % 2 == 1 ? FAILED : SendOutcome.DELIVERED).toList(),
        sent.stream().map(each -> each.getNow(SendOutcome.QUEUED)).toList());
    assertEquals(all, calls);
  }

  private CompletableFuture<SendOutcome> send(String sender, int number) {
    var comms = swarm.node(sender).comms();
    return comms
        .send("truck", Value.of(number), Priority.CRITICAL)
        .completion()
        .toCompletableFuture();
  }

  @ParameterizedTest
  @ValueSource(strings = {"base", "truck"})
  void aFailureNeitherCountsAsDeliveredNorDelaysLaterMessages(String sender) {
    assertOutcomes(sender, 200);
  }

  @Test
  void theOutcomePassesARelay() {
    swarm.cut("base", "truck");
    swarm.advance(ofSeconds(30));

    assertOutcomes("base", 4);
  }

  @Test
  void bothNodesReportAProblem() {
    assertOutcomes("base", 2);

    assertEquals(List.of("critical-lost"), problemsOf("base"));
    assertEquals(List.of("handler-failed"), problemsOf("truck"));
  }

  private List<String> problemsOf(String node) {
    return swarm.node(node).problems().stream().map(Problem::code).toList();
  }
}
