package dev.starling.testkit.data;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.Problem;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SharedMap.Change;
import dev.starling.swarm.SharedSet;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.Watch;
import dev.starling.testkit.VirtualSwarm;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The rules of {@link SharedMap#watch} and {@link SharedSet#watch}. */
class WatchTest {
  private final VirtualSwarm swarm = new VirtualSwarm(1, true);
  private final List<Change<String, Integer>> changes = new ArrayList<>();

  @BeforeEach
  void start() {
    swarm.add("a", "b");
    swarm.configure("a", it -> it.dataDirectory(Path.of("data")));
    swarm.start("a", "b");
    swarm.advance(ofSeconds(10));
  }

  private SharedMap<String, Integer> map(String node) {
    return swarm.node(node).map("m", String.class, Integer.class);
  }

  private void settle(CompletionStage<?> stage) {
    stage.toCompletableFuture().join();
    swarm.advance(ofSeconds(1));
  }

  private static Change<String, Integer> change(@Nullable Integer before, @Nullable Integer after) {
    return new Change<>("k", before, after);
  }

  @Test
  void thePresentEntriesComeFirstAndThenTheChanges() {
    settle(map("b").put("k", 1));
    Watch watch = map("a").withAck(Ack.ALL).watch(changes::add);
    watch.loaded().toCompletableFuture().join();
    assertEquals(List.of(change(null, 1)), changes);

    settle(map("a").put("k", 2));
    settle(map("b").put("k", 2));
    settle(swarm.node("b").map("m2", String.class, Integer.class).put("k", 9));
    settle(swarm.node("b").set("m", String.class).add("k"));
    settle(map("b").remove("k"));
    settle(map("b").put("k", 3, ofSeconds(5)));
    swarm.advance(ofSeconds(10));
    watch.close();
    settle(map("b").put("k", 4));

    assertEquals(
        List.of(change(null, 1), change(1, 2), change(2, null), change(null, 3), change(3, null)),
        changes);
    assertEquals(
        List.of(false, false, true, false, true), changes.stream().map(Change::isRemoval).toList());
  }

  @Test
  void theAdditionsAndRemovalsOfAnElementAlternate() {
    SharedSet<Integer> set = swarm.node("a").set("s", Integer.class);
    settle(set.add(7));
    List<SharedSet.Change<Integer>> got = new ArrayList<>();
    settle(set.watch(got::add).loaded());
    settle(set.add(7, ofSeconds(5)));
    settle(swarm.node("b").set("s", String.class).add("007"));
    settle(swarm.node("b").set("s", String.class).add("seven"));
    swarm.advance(ofSeconds(10));
    assertEquals(Set.of(7), set.elements());
    assertEquals(List.of(new SharedSet.Change<>(7, true)), got);

    settle(swarm.node("b").set("s", String.class).remove("007"));
    assertEquals(List.of(new SharedSet.Change<>(7, true), new SharedSet.Change<>(7, false)), got);
  }

  @Test
  void anEntryThatStopsFittingIsRemovedUntilItFitsAgain() {
    var unused = map("a").watch(changes::add);
    SharedMap<String, String> texts = swarm.node("b").map("m", String.class, String.class);
    for (int i = 0; i < 2; i++) {
      changes.clear();
      settle(map("b").put("k", 1));
      settle(texts.put("k", "one"));
      settle(texts.put("k", "two"));
      assertEquals(List.of(change(null, 1), change(1, null)), changes);
    }
    assertTrue(swarm.node("a").problems().toString().contains("does not fit the type"));
  }

  @Test
  void beforeIsTheObjectThatTheListenerHasGot() {
    SharedMap<String, byte[]> files = swarm.node("a").map("files", String.class, byte[].class);
    List<Change<String, byte[]>> got = new ArrayList<>();
    var unused = files.watch(got::add);
    settle(files.put("k", new byte[] {1}));
    settle(files.put("k", new byte[] {2}));
    assertSame(got.get(0).after(), got.get(1).before());
  }

  @Test
  void loadedIncludesTheWritesThatWaitForTheDisk() {
    worldOf(swarm).disks().stall("a", ofSeconds(2));
    var unused = map("a").put("k", 1);
    map("a").watch(changes::add).loaded().toCompletableFuture().join();
    assertEquals(List.of(change(null, 1)), changes);
  }

  @Test
  void aRefusedWriteThatTheListenerHasReadIsTakenBack() {
    var _ =
        map("a")
            .watch(change -> {
              if (change.key().equals("first")) {
                worldOf(swarm).disks().stall("a", ofSeconds(2));
                worldOf(swarm).disks().makeReadOnly("a");
                var _ = map("a").put("k", 7);
                var _ = map("a").get("k");
              } else {
                changes.add(change);
              }
            });
    settle(map("a").put("first", 1));
    swarm.advance(ofSeconds(5));
    assertEquals(List.of(change(7, null)), changes);
  }

  @Test
  void refusedWritesNeverReachTheCopy() {
    settle(map("a").put("k", 1));
    for (int i = 0; i < 2; i++) {
      changes.clear();
      worldOf(swarm).disks().stall("a", ofSeconds(2));
      worldOf(swarm).disks().makeReadOnly("a");
      List<CompletionStage<?>> writes = List.of(map("a").remove("k"), map("a").put("new", 2));
      assertEquals(Map.of("new", 2), map("a").entries());
      try (Watch watch = map("a").watch(changes::add)) {
        watch.loaded().toCompletableFuture().join();
        assertEquals(List.of(change(null, 1)), changes);
        writes.forEach(write -> assertThrows(CompletionException.class, () -> settle(write)));
        worldOf(swarm).disks().heal("a");
        swarm.advance(ofSeconds(20));
        assertEquals(List.of(change(null, 1)), changes);
      }
    }
  }

  @Test
  void loadedFailsIfTheWatchOrItsNodeEndsFirst() {
    settle(map("a").put("k", 1));
    swarm.stop("a");
    Watch closed = map("a").watch(changes::add);
    Watch killed = map("a").watch(changes::add);
    closed.close();
    closed.close();
    swarm.kill("a");

    for (Watch watch : List.of(closed, killed)) {
      assertInstanceOf(
          SwarmException.class,
          assertThrows(CompletionException.class, () -> settle(watch.loaded())).getCause());
    }
    assertEquals(List.of(), changes);
  }

  private Watch watchRefusing(Predicate<Change<String, Integer>> refused) {
    return map("a")
        .watch(change -> {
          changes.add(change);
          if (refused.test(change)) {
            throw new AssertionError("the database is away");
          }
        });
  }

  @Test
  void aKeyWhoseListenerThrowsIsRepeatedAfterGrowingPausesWhileOthersGoOn() {
    settle(map("a").put("k", 1));
    AtomicBoolean away = new AtomicBoolean(true);
    Watch watch = watchRefusing(change -> away.get() && change.key().equals("k"));
    settle(map("a").put("other", 5));
    assertTrue(changes.contains(new Change<>("other", null, 5)));
    swarm.advance(ofMinutes(2));
    int tries = Collections.frequency(changes, change(null, 1));
    assertTrue(tries >= 10 && tries <= 14, tries + " tries");
    assertFalse(watch.loaded().toCompletableFuture().isDone());

    changes.clear();
    away.set(false);
    swarm.advance(ofMinutes(2));
    assertEquals(List.of(change(null, 1)), changes);
    watch.loaded().toCompletableFuture().join();
  }

  @Test
  void aListenerThatKeepsThrowingIsAProblemThatNamesMapAndKey() {
    settle(map("a").put("bad\nkey", 1));
    AtomicBoolean away = new AtomicBoolean(true);
    Watch watch = watchRefusing(change -> away.get());
    String named = "the listener of a watch of map m throws for the key \"bad?key\"";

    TimeoutException late =
        assertThrows(
            TimeoutException.class,
            () -> watch.loaded().toCompletableFuture().get(5, TimeUnit.MINUTES));
    assertEquals("not loaded, because " + named, late.getMessage());
    assertEquals(1, problemsOfWatch().size());
    assertTrue(problemsOfWatch().getFirst().startsWith(named + ", so loaded() does not complete"));

    away.set(false);
    swarm.advance(ofSeconds(31));
    assertEquals(List.of(), problemsOfWatch());
  }

  @Test
  void aFailureThatTheFirstRepeatMendsIsNoProblem() {
    AtomicBoolean away = new AtomicBoolean(true);
    settle(watchRefusing(change -> away.getAndSet(false)).loaded());
    settle(map("a").put("k", 1));
    assertEquals(2, changes.size());
    assertEquals(List.of(), problemsOfWatch());
  }

  private List<String> problemsOfWatch() {
    return swarm.node("a").problems().stream()
        .filter(problem -> problem.about().equals("watch of map m"))
        .map(Problem::text)
        .toList();
  }

  @Test
  void aRepeatLeadsFromTheLastAcceptedValueToTheLatest() {
    settle(map("a").put("k", 1));
    settle(watchRefusing(change -> Objects.equals(change.after(), 2)).loaded());
    settle(map("a").put("k", 2));
    settle(map("a").put("k", 3));
    swarm.advance(ofSeconds(60));
    assertEquals(List.of(change(null, 1), change(1, 2), change(1, 3)), distinctChanges());
    assertEquals(1, Collections.frequency(changes, change(1, 3)));
  }

  @Test
  void aRemovalIsRepeatedUntilTheWatchIsClosed() {
    settle(map("a").put("k", 1));
    Watch watch = watchRefusing(Change::isRemoval);
    settle(watch.loaded());
    settle(map("a").remove("k"));
    assertTrue(Collections.frequency(changes, change(1, null)) > 1);

    watch.close();
    changes.clear();
    swarm.advance(ofSeconds(60));
    assertEquals(List.of(), changes);
  }

  @Test
  void anEntryThatWasNeverAcceptedIsTakenBackOnce() {
    settle(map("a").put("k", 1));
    Watch watch = watchRefusing(change -> true);
    swarm.advance(ofSeconds(1));
    settle(map("a").remove("k"));
    swarm.advance(ofSeconds(60));
    assertEquals(List.of(change(null, 1), change(null, null)), distinctChanges());
    assertEquals(1, Collections.frequency(changes, change(null, null)));
    watch.loaded().toCompletableFuture().join();
  }

  private List<Change<String, Integer>> distinctChanges() {
    return changes.stream().distinct().toList();
  }
}
