package dev.starling.testkit.data;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.LockException;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.swarm.AsyncMap;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.support.ThreeVoters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Atomic calls whose caller is interrupted, gives up, or leaves the swarm. */
class AbandonedCallsTest extends ThreeVoters {
  private static Integer plusOne(Optional<Integer> old) {
    return old.orElse(0) + 1;
  }

  @AfterEach
  void clearInterrupt() {
    var _ = Thread.interrupted();
  }

  @Test
  void anInterruptedThreadMakesItsCallsAndKeepsTheFlag() {
    map("b").putIfAbsent("claim", 1);
    Thread.currentThread().interrupt();
    assertTrue(map("b").remove("claim", 1));
    assertEquals(1, map("b").update("n", old -> Thread.currentThread().isInterrupted() ? 1 : 0));
    assertEquals(1, map("b").asMap().remove("n"));
    assertTrue(Thread.interrupted());
  }

  private void assertEndsAfterASecond(Class<? extends Exception> failure, Runnable call) {
    Duration began = swarm.elapsed();
    Thread.currentThread().interrupt();
    assertThrows(failure, call::run);
    assertTrue(Thread.interrupted());
    long millis = swarm.elapsed().minus(began).toMillis();
    assertTrue(millis >= 1_000 && millis <= 1_005, millis + " ms");
  }

  @Test
  void anInterruptedThreadWaitsASecondForAnAcknowledgement() {
    swarm.cutPower("c");
    SharedMap<String, Integer> everywhere = map("b").withAck(Ack.ALL);
    assertEndsAfterASecond(OutcomeUnknownException.class, () -> everywhere.putIfAbsent("n", 1));
  }

  @Test
  void anInterruptedThreadWaitsASecondForTheConfirmationOfItsFunction() {
    assertEndsAfterASecond(
        OutcomeUnknownException.class,
        () ->
            map("b")
                .update(
                    "n",
                    old -> {
                      swarm.cutPower("a");
                      return 1;
                    }));
  }

  /** The election waits until c is resumed. */
  private void beginStalledElection() {
    swarm.stop("c");
    swarm.kill("a");
    swarm.advance(ofMillis(500));
  }

  @Test
  void anInterruptedThreadWaitsASecondForALeader() {
    beginStalledElection();
    assertEndsAfterASecond(LockException.class, () -> map("b").take("n"));
  }

  /** Returns the value of a token after its {@code take} has met an election and this treatment. */
  private Optional<Integer> tokenAfter(Consumer<CompletableFuture<Optional<Integer>>> treatment) {
    map("b").putIfAbsent("n", 1);
    beginStalledElection();
    CompletableFuture<Optional<Integer>> take = map("b").async().take("n").toCompletableFuture();
    swarm.advance(ofSeconds(1));
    assertFalse(take.isDone());
    treatment.accept(take);
    swarm.resume("c");
    swarm.advance(ofSeconds(15));
    return map("b").getLatest("n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"cancel", "value", "failure", "supplier", "dependent"})
  @Tag("slow")
  void eachCompletionFromOutsideWithdrawsACallThatHasNotLeft(String how) {
    assertEquals(
        Optional.of(1),
        tokenAfter(take -> {
          switch (how) {
            case "cancel" -> assertTrue(take.cancel(true));
            case "value" -> assertTrue(take.complete(Optional.empty()));
            case "failure" -> assertTrue(take.completeExceptionally(new TimeoutException()));
            case "supplier" ->
                assertTrue(take.completeAsync(Optional::empty, Runnable::run).isDone());
            default ->
                assertTrue(take.thenApply(Optional::isPresent).thenApply(it -> !it).cancel(true));
          }
        }));
  }

  @Test
  void aCallGoesOnWhileAnotherStageWantsItsResult() {
    List<Optional<Integer>> taken = new ArrayList<>();
    assertEquals(
        Optional.empty(),
        tokenAfter(take -> {
          var _ = take.thenAccept(taken::add);
          take.thenApply(Optional::isPresent).cancel(true);
        }));
    assertEquals(List.of(Optional.of(1)), taken);
  }

  @Test
  void aCallGoesOnIfOnlyACopyIsGivenUp() {
    assertEquals(Optional.empty(), tokenAfter(take -> take.copy().cancel(true)));
  }

  @Test
  void anUpdateThatIsGivenUpWhileItsFunctionRunsWritesNothing() {
    List<CompletableFuture<Integer>> own = new ArrayList<>();
    own.add(
        map("b")
            .async()
            .update("n", old -> own.getFirst().cancel(true) ? 1 : 2)
            .toCompletableFuture());
    swarm.advance(ofSeconds(1));
    assertTrue(own.getFirst().isCancelled());
    assertEquals(Optional.empty(), map("c").getLatest("n"));
  }

  @Test
  void aCallThatIsGivenUpIsNotRepeatedAtTheNextLeader() {
    map("b").putIfAbsent("n", 1);
    swarm.advance(ofSeconds(1));
    swarm.cutPower("a");
    CompletableFuture<Optional<Integer>> take = map("b").async().take("n").toCompletableFuture();
    swarm.advance(ofSeconds(1));
    take.cancel(true);
    swarm.advance(ofSeconds(20));
    assertEquals(Optional.of(1), map("b").getLatest("n"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  @Tag("slow")
  void aNodeThatLeavesFinishesTheCallsThatItHasAccepted(String node) {
    swarm.link(node).roundTrip(ofMillis(20));
    List<CompletableFuture<Integer>> calls =
        Stream.generate(() -> map(node).async().update("n", AbandonedCallsTest::plusOne))
            .limit(300)
            .map(CompletionStage::toCompletableFuture)
            .toList();
    assertTrue(swarm.node(node).leave().isComplete());
    assertEquals(300, calls.getLast().getNow(0));
    assertEquals(Optional.of(300), map("c").getLatest("n"));
  }

  private void keepUpdating(AsyncMap<String, Integer> map, List<Object> outcomes) {
    var _ =
        map.update("n", AbandonedCallsTest::plusOne)
            .whenComplete((value, failure) -> {
              outcomes.add(failure == null ? value : failure);
              if (failure == null) {
                keepUpdating(map, outcomes);
              }
            });
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  @Tag("slow")
  void callsThatKeepComingWorkToTheEndAndDoNotDelayIt(String node) {
    List<Object> outcomes = new ArrayList<>();
    keepUpdating(map(node).async(), outcomes);
    swarm.advance(ofMillis(100));
    int before = outcomes.size();
    Duration began = swarm.elapsed();
    assertTrue(swarm.node(node).leave().isComplete());
    assertTrue(swarm.elapsed().minus(began).toMillis() < 1_000);
    assertInstanceOf(Integer.class, outcomes.get(before + 1));
  }

  @Test
  void theLastNodeDoesNotWaitForALeaderThatCannotCome() {
    swarm.kill("a");
    swarm.kill("c");
    swarm.advance(ofSeconds(40));
    CompletableFuture<Integer> call =
        map("b").async().update("n", AbandonedCallsTest::plusOne).toCompletableFuture();
    Duration began = swarm.elapsed();
    swarm.leave("b");
    assertTrue(swarm.elapsed().minus(began).toMillis() < 100);
    assertTrue(call.isCompletedExceptionally());
  }
}
