package dev.starling.testkit.leaves;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Problem;
import dev.starling.testkit.VirtualSwarm;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leaf that its program connects, over a path that may end idle connections. */
class LeafDialsTest {
  private final VirtualSwarm swarm = new VirtualSwarm(1);

  LeafDialsTest() {
    swarm.add("base", "truck");
    swarm.configure("base", builder -> builder.discovery("epmd", Map.of("hosts", "base")));
    swarm.configure(
        "truck",
        builder ->
            builder
                .leaf(true)
                .discovery("epmd", Map.of("hosts", "truck"))
                .pingInterval(ofSeconds(60))
                .suspectAfter(ofMinutes(3))
                .downAfter(ofMinutes(9)));
    swarm.start("truck");
  }

  private CompletableFuture<Void> connect() {
    CompletableFuture<Void> call = swarm.node("truck").connect("base").toCompletableFuture();
    swarm.advance(ofMinutes(2));
    return call;
  }

  private List<Problem> problems() {
    return swarm.node("truck").problems();
  }

  @Test
  void itKeepsDialingAfterAFailedConnect() {
    assertTrue(connect().isCompletedExceptionally());
    assertTrue(problems().stream().anyMatch(problem -> problem.subject().equals("base")));

    swarm.start("base");
    swarm.advance(ofSeconds(12));

    assertTrue(swarm.node("base").monitor().health("truck").orElseThrow().connected());
  }

  @Test
  void aNodeThatItNeverReachedIsOnlyASpareBesideAnotherBase() {
    swarm.add("backup");
    swarm.configure("backup", builder -> builder.discovery("epmd", Map.of("hosts", "backup")));
    swarm.start("backup");
    assertTrue(connect().isCompletedExceptionally());
    swarm.node("truck").connect("backup");
    swarm.advance(ofSeconds(1));
    assertEquals(List.of(), problems());
    swarm.start("base");
    swarm.advance(ofMinutes(3));
    assertTrue(swarm.node("base").monitor().health("truck").isEmpty());

    swarm.kill("backup");
    swarm.advance(ofSeconds(12));

    assertTrue(swarm.node("base").monitor().health("truck").isPresent());
  }

  /** Ends the socket whenever it has been idle for that long, for ten minutes. */
  private void limitIdleTime(int seconds, BiConsumer<String, String> end) {
    for (int i = 0; i < 600; i++) {
      swarm.advance(ofSeconds(1));
      if (worldOf(swarm).requireProcess("truck").silentNanos("base") / 1_000_000_000 == seconds) {
        end.accept("truck", "base");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void pingsThatAreSlowerThanAnIdleLimitAreAProblem(boolean resumes) {
    BiConsumer<String, String> end = resumes ? worldOf(swarm)::interrupt : worldOf(swarm)::reset;
    swarm.start("base");
    assertTrue(connect().isDone());

    limitIdleTime(50, end);
    assertEquals(List.of("idle-limit"), problems().stream().map(Problem::code).toList());
    assertTrue(problems().get(0).text().contains("lower --ping-interval (now 60 s)"));

    limitIdleTime(70, end);
    assertEquals(List.of(), problems());
  }

  @Test
  void occasionalResetsAreNone() {
    swarm.start("base");
    assertTrue(connect().isDone());
    for (int i = 0; i < 10; i++) {
      worldOf(swarm).interrupt("truck", "base");
      swarm.advance(ofSeconds(130));
      assertEquals(List.of(), problems());
    }
  }
}
