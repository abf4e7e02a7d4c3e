package dev.starling.testkit.locks;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Problem;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.core.api.Token;
import dev.starling.swarm.CommanderTask;
import dev.starling.swarm.CommanderTerm;
import dev.starling.swarm.Fence;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.TaskTerm;
import dev.starling.testkit.VirtualSwarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A job runs on some node, or a problem says why it does not. */
@Tag("full")
class JobsTest {
  private static final List<String> NODES = List.of("a", "b", "c");

  private VirtualSwarm swarm = new VirtualSwarm(1);
  private final List<String> running = new ArrayList<>();
  private final Set<String> broken = new HashSet<>();
  private final Set<String> stuck = new HashSet<>();
  private int starts;

  private void start(int voters, List<String> nodes) {
    swarm = new VirtualSwarm(1, true, voters == 1 ? Quorum.ONE : Quorum.majorityOf(voters));
    for (String node : nodes) {
      swarm.add(node);
      swarm.start(node);
      swarm.advance(ofSeconds(1));
    }
    swarm.advance(ofSeconds(15));
  }

  @AfterEach
  void stop() {
    swarm.nodes().forEach(swarm::kill);
  }

  private void work(String node, TaskTerm term) throws InterruptedException {
    starts++;
    if (broken.contains(node)) {
      throw new IllegalStateException("no database on " + node);
    }
    running.add(node);
    try {
      term.sleep(ofDays(1));
    } finally {
      running.remove(node);
      while (stuck.contains(node)) {
        term.sleep(ofSeconds(1));
      }
    }
  }

  private void offerToCommander() {
    NODES.forEach(node -> swarm.node(node).topology().whileCommander(term -> work(node, term)));
    swarm.advance(ofSeconds(1));
  }

  private void offerShards() {
    for (String node : NODES) {
      swarm.node(node).shards("g", 6).whileOwner((shard, term) -> work(node, term));
    }
  }

  private String runners() {
    return String.join("", running.stream().sorted().toList());
  }

  private void await(BooleanSupplier condition, Duration within) {
    assertTrue(swarm.advanceUntil(condition, within), this::runners);
  }

  private List<String> codes(String node) {
    return swarm.node(node).problems().stream()
        .filter(problem -> problem.kind() != Problem.Kind.PEER)
        .map(Problem::code)
        .toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aCommanderWhoseJobIsStuckPassesTheCommandOn(int voters) {
    start(voters, NODES);
    offerToCommander();
    stuck.add("a");
    swarm.stop("a");
    swarm.stop("b");
    swarm.stop("c");
    swarm.advance(ofSeconds(30));
    NODES.forEach(swarm::resume);

    await(() -> runners().equals("b"), ofSeconds(20));
    await(() -> codes("a").equals(List.of("task-stuck")), ofSeconds(15));

    stuck.clear();
    await(() -> codes("a").isEmpty(), ofSeconds(3));
    swarm.leave("b");
    await(() -> runners().equals("a"), ofSeconds(3));
  }

  @Test
  void anObserverWithAStuckJobStaysAnObserver() {
    start(3, NODES);
    offerToCommander();
    stuck.add("a");
    var unused = swarm.node("a").topology().requestRole(Role.OBSERVER);
    await(() -> codes("a").equals(List.of("task-stuck")), ofSeconds(15));
    assertEquals(Role.OBSERVER, swarm.node("b").topology().nodes().get(0).role());
  }

  @Test
  void aJobThatKeepsFailingMovesAndNamesItsException() {
    start(3, NODES);
    broken.add("a");
    offerToCommander();

    await(() -> runners().equals("b"), ofSeconds(25));
    Problem problem = swarm.node("a").problems().get(0);
    assertEquals("task-failing", problem.code());
    assertTrue(problem.text().endsWith("IllegalStateException: no database on a"), problem::text);

    int before = starts;
    swarm.advance(ofMinutes(6));
    assertEquals(before, starts);
    assertEquals(List.of(), codes("a"));
  }

  @Test
  void aJobThatFailsEverywhereDoesNotKeepTheCommandMoving() {
    start(3, NODES);
    broken.addAll(NODES);
    offerToCommander();
    swarm.advance(ofMinutes(4));
    assertTrue(starts < 25, () -> starts + " starts");

    broken.clear();
    await(() -> running.size() == 1, ofSeconds(62));
  }

  @Test
  void aNodeWhoseShardsKeepFailingGivesThemUpUntilItWorksAgain() {
    start(3, NODES);
    broken.add("b");
    offerShards();

    await(() -> runners().equals("aaaccc"), ofSeconds(25));
    assertEquals(List.of("task-failing"), codes("b"));

    broken.clear();
    await(() -> runners().equals("aabbcc"), ofSeconds(70));
    await(() -> codes("b").isEmpty(), ofMinutes(5));
  }

  @Test
  void shardsThatFailEverywhereAreTriedSlowlyAndSpreadAgainAfterwards() {
    start(3, NODES);
    broken.addAll(NODES);
    offerShards();
    swarm.advance(ofMinutes(5));
    assertTrue(starts < 200, () -> starts + " starts");

    broken.clear();
    await(() -> running.size() == 6, ofSeconds(62));
    await(() -> runners().equals("aabbcc"), ofMinutes(5));
  }

  @Test
  void oneShardThatFailsIsReportedAndMovesNoOther() {
    start(3, NODES);
    for (String node : NODES) {
      swarm
          .node(node)
          .shards("g", 6)
          .whileOwner((shard, term) -> work(shard == 0 ? "0" : node, term));
    }
    broken.add("0");
    swarm.advance(ofSeconds(2));
    String before = runners();

    assertFalse(swarm.advanceUntil(() -> !runners().equals(before), ofMinutes(2)));
    assertEquals(List.of("task-failing"), NODES.stream().flatMap(n -> codes(n).stream()).toList());
  }

  @Test
  void aSingletonRunsOnOneOfTheNodesThatOfferIt() {
    start(3, NODES);
    Subscription first = swarm.node("b").singleton("billing", term -> work("b", term));
    swarm.advance(ofSeconds(1));
    swarm.node("c").singleton("billing", term -> work("c", term));
    swarm.advance(ofSeconds(10));
    assertEquals("b", runners());

    stuck.add("b");
    first.close();
    await(() -> runners().equals("c"), ofSeconds(10));

    swarm.node("a").singleton("billing", term -> work("a", term));
    swarm.leave("c");
    await(() -> runners().equals("a"), ofSeconds(1));
  }

  @Test
  void aSingletonThatKeepsFailingMovesAndStaysThere() {
    start(3, NODES);
    broken.add("b");
    for (String node : List.of("b", "c")) {
      swarm.node(node).singleton("billing", term -> work(node, term));
      swarm.advance(ofSeconds(1));
    }

    await(() -> runners().equals("c"), ofSeconds(25));
    assertEquals("billing", swarm.node("b").problems().get(0).about());
    assertFalse(swarm.advanceUntil(() -> !runners().equals("c"), ofMinutes(2)));
  }

  @Test
  void aJobThatTheCommanderLacksIsReported() {
    start(3, NODES);
    swarm.node("a").topology().whileCommander(new OtherJob());
    swarm.node("b").topology().whileCommander(term -> work("b", term));

    await(() -> codes("b").equals(List.of("commander-lacks-job")), ofSeconds(20));
    assertTrue(swarm.node("b").problems().get(0).text().contains("job of " + getClass().getName()));
    assertEquals(List.of(), codes("c"));

    swarm.node("a").topology().whileCommander(term -> work("a", term));
    await(() -> codes("b").isEmpty(), ofSeconds(1));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "a b c"})
  void aShardGetsPastAFenceThatIsAhead(String names) {
    List<String> nodes = List.of(names.split(" "));
    start(nodes.size(), nodes);
    Token present = swarm.node("a").topology().commander().orElseThrow().token();
    Fence fence = Fence.inMemory();
    fence.run(new Token(present.term() + ofDays(1).toMillis(), 1, "earlier"), () -> {});
    String last = nodes.get(nodes.size() - 1);

    swarm.node(last).singleton("billing", term -> fence.run(term.token(), () -> running.add(last)));

    await(() -> runners().equals(last), ofSeconds(5));
  }
}

/** The job of another program. */
final class OtherJob implements CommanderTask {
  @Override
  public void run(CommanderTerm term) {}
}
