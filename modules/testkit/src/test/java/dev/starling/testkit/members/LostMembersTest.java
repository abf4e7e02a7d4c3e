package dev.starling.testkit.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.Problem;
import dev.starling.testkit.VirtualSwarm;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A member that has ended without leaving is a problem until it is replaced or given up. */
class LostMembersTest {
  private static final Duration WHILE = Duration.ofSeconds(90);

  private final VirtualSwarm swarm = new VirtualSwarm(1);

  @BeforeEach
  void loseAMember() {
    swarm.add("a", "b", "lost", "d", "e");
    swarm.start("a", "b", "lost");
    swarm.advance(Duration.ofSeconds(10));
    swarm.kill("lost");
    swarm.advance(WHILE);
    assertEquals(List.of("lost"), problemsOf("a"));
  }

  @Test
  void aReplacedMemberIsNoProblem() {
    swarm.start("d");
    swarm.advance(WHILE);

    assertEquals(List.of(), problemsOf("a"));
    assertEquals(List.of(), problemsOf("b"));
  }

  @Test
  void oneNewMemberReplacesOnlyOne() {
    swarm.kill("b");
    swarm.advance(WHILE);
    swarm.start("d");
    swarm.advance(WHILE);
    assertEquals(1, problemsOf("a").size());

    swarm.start("e");
    swarm.advance(WHILE);
    assertEquals(List.of(), problemsOf("a"));
  }

  @Test
  void aMemberCanBeReplacedBeforeItIsDown() {
    swarm.start("d");
    swarm.advance(WHILE);
    swarm.stop("b");
    assertTrue(swarm.advanceUntil(() -> statusOf("b") == NodeStatus.SUSPECT, WHILE));
    swarm.start("e");
    assertTrue(swarm.advanceUntil(() -> swarm.node("a").monitor().health("e").isPresent(), WHILE));
    assertEquals(NodeStatus.SUSPECT, statusOf("b"));
    swarm.advance(WHILE.multipliedBy(2));

    assertEquals(List.of(), problemsOf("a"));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 500, 2_000, 4_000})
  @Tag("slow")
  void aMemberCanBeReplacedBeforeItIsSuspect(int millis) {
    swarm.start("d");
    swarm.add("f");
    for (List<String> oldAndNew : List.of(List.of("b", "e"), List.of("e", "f"))) {
      swarm.advance(WHILE);
      swarm.cutPower(oldAndNew.get(0));
      swarm.advance(Duration.ofMillis(millis));
      swarm.start(oldAndNew.get(1));
      swarm.advance(WHILE.multipliedBy(2));
      assertEquals(List.of(), problemsOf("a"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"d", "e"})
  void aRestartOrRolloutJustAfterACrashReplacesNothing(String next) {
    swarm.start("d");
    swarm.advance(WHILE);
    swarm.cutPower("b");
    swarm.leave("d");
    swarm.advance(Duration.ofSeconds(2));
    swarm.start(next);
    swarm.advance(WHILE.multipliedBy(2));

    assertTrue(problemsOf("a").contains("b"), problemsOf("a").toString());
  }

  @ParameterizedTest
  @CsvSource({"d, 1", "d, 10", "d, 100", "e, 10"})
  @Tag("slow")
  void aRestartOrRolloutThatBeganBeforeACrashReplacesNothing(String next, int secondsBefore) {
    swarm.start("d");
    for (int round = 0; round < 2; round++) {
      swarm.advance(WHILE.multipliedBy(2));
      swarm.leave(round == 0 ? "d" : next);
      swarm.advance(Duration.ofSeconds(secondsBefore));
      crashAndStart("b", next);
      assertTrue(problemsOf("a").contains("b"), problemsOf("a").toString());
      swarm.start("b");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 115, 200})
  @Tag("slow")
  void aMemberCanBeReplacedAtOnceSoonAfterARolloutWithASurge(int secondsAfter) {
    swarm.add("f");
    swarm.start("d");
    swarm.advance(WHILE.multipliedBy(2));
    swarm.start("e");
    swarm.advance(Duration.ofSeconds(10));
    swarm.leave("d");
    swarm.advance(Duration.ofSeconds(secondsAfter));
    crashAndStart("b", "f");

    assertEquals(List.of(), problemsOf("a"));
  }

  @Test
  void aNodeThatHasJustStartedAlsoReportsACrashInTheRollout() {
    swarm.add("f");
    swarm.start("d");
    swarm.advance(WHILE.multipliedBy(2));
    swarm.leave("a");
    swarm.advance(Duration.ofSeconds(10));
    swarm.start("e");
    swarm.advance(Duration.ofSeconds(20));
    swarm.leave("d");
    swarm.advance(Duration.ofSeconds(10));
    crashAndStart("b", "f");

    assertEquals(List.of("b"), problemsOf("e"));
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 300})
  @Tag("slow")
  void aMemberThatHasLeftTakesItsOwnPlaceAlsoAfterScalingUp(int secondsAway) {
    swarm.start("d");
    swarm.advance(WHILE.multipliedBy(2));
    swarm.start("e");
    swarm.advance(Duration.ofSeconds(60));
    swarm.leave("d");
    swarm.advance(Duration.ofSeconds(secondsAway));
    crashAndStart("b", "d");

    assertEquals(List.of("b"), problemsOf("a"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow")
  void aMemberCanBeReplacedAtOnceSoonAfterAnOutageOfAnother(boolean restarts) {
    swarm.start("d");
    swarm.advance(WHILE.multipliedBy(2));
    if (restarts) {
      swarm.kill("d");
      swarm.advance(Duration.ofSeconds(5));
      swarm.start("d");
    } else {
      swarm.stop("d");
      swarm.advance(Duration.ofSeconds(45));
      swarm.resume("d");
    }
    swarm.advance(Duration.ofSeconds(60));
    crashAndStart("b", "e");

    assertEquals(List.of(), problemsOf("a"));
  }

  private void crashAndStart(String crashed, String started) {
    swarm.cutPower(crashed);
    swarm.advance(Duration.ofSeconds(2));
    swarm.start(started);
    swarm.advance(WHILE.multipliedBy(2));
  }

  @Test
  void aMemberThatHasJoinedBeforeACrashReplacesNothing() {
    swarm.start("d");
    swarm.advance(WHILE);
    swarm.start("e");
    assertTrue(swarm.advanceUntil(() -> swarm.node("a").monitor().health("e").isPresent(), WHILE));
    swarm.advance(Duration.ofSeconds(2));
    swarm.cutPower("b");
    swarm.advance(WHILE.multipliedBy(2));

    assertEquals(List.of("b"), problemsOf("a"));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 250, 500, 750})
  @Tag("slow")
  void aMemberThatHasJoinedJustBeforeAConnectionClosesReplacesNothing(int millis) {
    swarm.start("d");
    swarm.advance(WHILE.plusMillis(millis));
    swarm.start("e");
    assertTrue(swarm.advanceUntil(() -> swarm.node("a").monitor().health("e").isPresent(), WHILE));
    swarm.kill("b");
    swarm.advance(WHILE);

    assertEquals(List.of("b"), problemsOf("a"));
  }

  @Test
  void aMemberThatReturnsJustAfterACrashReplacesNothing() {
    for (List<String> crashedAndBack : List.of(List.of("b", "lost"), List.of("lost", "b"))) {
      swarm.cutPower(crashedAndBack.get(0));
      swarm.advance(Duration.ofSeconds(2));
      swarm.start(crashedAndBack.get(1));
      swarm.advance(WHILE);
      assertEquals(List.of(crashedAndBack.get(0)), problemsOf("a"));
    }
  }

  private NodeStatus statusOf(String node) {
    return swarm.node("a").monitor().health(node).orElseThrow().status();
  }

  @Test
  void aNameThatNoNodeCanHaveIsRefused() {
    for (String node : List.of("", "é".repeat(128))) {
      CompletionException refusal =
          assertThrows(
              CompletionException.class,
              () -> swarm.node("a").monitor().forget(node).toCompletableFuture().join());
      assertInstanceOf(IllegalArgumentException.class, refusal.getCause());
    }
  }

  @Test
  void aRolloutReplacesNothing() {
    swarm.leave("b");
    swarm.start("d");
    swarm.advance(WHILE);

    assertEquals(List.of("lost"), problemsOf("a"));
  }

  @Test
  void allNodesForgetAMemberThatMayStillReturn() {
    swarm.node("a").monitor().forget("lost").toCompletableFuture().join();
    swarm.advance(Duration.ofSeconds(1));
    assertTrue(swarm.node("b").monitor().health("lost").isEmpty());
    swarm.advance(Duration.ofMinutes(4));
    assertEquals(List.of(), problemsOf("a"));
    assertEquals(List.of(), problemsOf("b"));

    swarm.start("lost");
    assertTrue(swarm.advanceUntil(() -> swarm.node("b").monitor().healthy().size() == 2, WHILE));
  }

  @Test
  void aNodeThatNeverKnewTheMemberPassesTheRequestOn() {
    swarm.start("d");
    swarm.advance(Duration.ofSeconds(10));
    swarm.node("d").monitor().forget("lost").toCompletableFuture().join();
    swarm.advance(Duration.ofSeconds(1));

    assertTrue(swarm.node("a").monitor().health("lost").isEmpty());
  }

  @Test
  void aMemberThatAnswersIsNotForgotten() {
    for (String node : List.of("a", "b")) {
      CompletionException refusal =
          assertThrows(
              CompletionException.class,
              () -> swarm.node("a").monitor().forget(node).toCompletableFuture().join());
      assertInstanceOf(IllegalStateException.class, refusal.getCause());
    }
    assertTrue(swarm.node("a").monitor().health("b").isPresent());
  }

  private List<String> problemsOf(String node) {
    return swarm.node(node).problems().stream().map(Problem::subject).toList();
  }
}
