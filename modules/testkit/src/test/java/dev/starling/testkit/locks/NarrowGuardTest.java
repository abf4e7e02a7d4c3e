package dev.starling.testkit.locks;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.LockException;
import dev.starling.core.api.OverlayException;
import dev.starling.core.api.Value;
import dev.starling.swarm.Lease;
import dev.starling.swarm.NamedLock;
import dev.starling.swarm.Overlay;
import dev.starling.swarm.PageQuery;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SharedSet;
import dev.starling.testkit.support.ThreeVoters;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A thread on c that knows of its lost lock is guarded for the keys that it has worked on. */
class NarrowGuardTest extends ThreeVoters {
  private Lease take() {
    assertTrue(lock("c").atMost(ofSeconds(2)).asLock().tryLock());
    return lock("c").leaseOfThread().orElseThrow();
  }

  private void overrun(Lease lease) {
    swarm.advance(ofSeconds(3));
    assertFalse(lease.isCurrent());
  }

  private void unlock() {
    assertThrows(LockException.class, lock("c").asLock()::unlock);
  }

  private SharedMap<String, Integer> map(String node, String name) {
    return swarm.node(node).map(name, String.class, Integer.class);
  }

  private boolean isRefused(CompletionStage<?> write) {
    Throwable failure = await(write.handle((done, why) -> why));
    if (failure != null) {
      assertInstanceOf(OverlayException.class, failure);
    }
    return failure != null;
  }

  /** Returns whether the thread is kept from replacing a later value. */
  private boolean guards(String map, String key) {
    await(map("b", map).withAck(Ack.ALL).put(key, 50));
    return isRefused(map("c", map).put(key, 1));
  }

  @ParameterizedTest
  @ValueSource(strings = {"get", "put", "remove", "entries", "size", "view"})
  void eachUseOfAKeyCountsUntilTheUnlock(String use) {
    for (int round = 0; round < 2; round++) {
      Lease lease = take();
      Object unused =
          switch (use) {
            case "get" -> map("c").get("n");
            case "put" -> map("c").put("n", 1);
            case "remove" -> map("c").remove("n");
            case "entries" -> map("c").entries();
            case "size" -> map("c").size();
            default -> map("c").asMap().containsKey("n");
          };
      overrun(lease);
      assertTrue(guards("m", "n"));
      assertEquals(List.of("entries", "size").contains(use), guards("m", "other"));
      assertFalse(guards("m2", "n"));
      assertFalse(guards("m2", "n"), "other work adds no keys");
      unlock();
      assertFalse(guards("m", "n"));
    }
  }

  @Test
  void aSaveWhileCutOffLosesAgainstLaterHolders() {
    Lease lease = take();
    isolate("c");
    add("b", 50);
    int stale = read("c");
    assertFalse(lease.extend(Duration.ZERO, WAIT));
    swarm.advance(ofSeconds(1));
    write(map("c"), stale + 1);
    heal();
    assertEquals(50, read("a"));
    assertFalse(guards("m", "other"));
  }

  @Test
  void aPageReadsTheKeysWithItsPrefix() {
    Lease lease = take();
    SharedSet<String> seats = swarm.node("c").set("seats", String.class);
    assertEquals(List.of(), seats.page(PageQuery.first(10).startingWith("a")).items());
    overrun(lease);
    for (String seat : List.of("a1", "b1")) {
      await(swarm.node("b").set("seats", String.class).withAck(Ack.ALL).add(seat));
    }
    assertTrue(isRefused(seats.remove("a1")));
    assertFalse(isRefused(seats.remove("b1")));
  }

  @Test
  void aSnapshotReadsWhatIsTakenFromIt() {
    Overlay own = swarm.node("c").overlay();
    Overlay other = swarm.node("b").overlay().withAck(Ack.ALL);
    Value.Dictionary value = new Value.Dictionary(Map.of());
    Lease lease = take();
    assertNull(own.snapshot().entity("read"));
    assertEquals(Map.of(), own.snapshot().annotations());
    overrun(lease);
    await(other.updateEntities(Map.of("read", value, "unread", value)));
    await(other.addAnnotation("note", value));
    assertTrue(isRefused(own.updateEntities(Map.of("new", value, "read", value))));
    assertTrue(isRefused(own.removeAnnotation("note")));
    assertFalse(isRefused(own.updateEntity("unread", value)));
    assertFalse(guards("m", "n"));
  }

  @Test
  void itEndsAMinuteAfterTheThreadHasLearnedOfItsLoss() {
    Lease lease = take();
    read("c");
    swarm.advance(ofSeconds(100));
    overrun(lease);
    swarm.advance(ofSeconds(55));
    assertFalse(lease.isCurrent());
    assertTrue(guards("m", "n"));
    swarm.advance(ofSeconds(5));
    assertFalse(guards("m", "n"));
  }

  @Test
  void aWriteUnderALaterLockAnswersOnlyToThat() {
    Lease lease = take();
    read("c");
    overrun(lease);
    NamedLock later = swarm.node("c").lock("later");
    for (NamedLock each : List.of(later, later.withoutSharedData())) {
      assertTrue(each.asLock().tryLock());
      assertFalse(guards("m", "n"));
      each.asLock().unlock();
      assertTrue(guards("m", "n"));
    }
    CompletableFuture<Lease> passedOn = new CompletableFuture<>();
    Runnable request =
        () -> {
          var unused = later.acquireAsync(WAIT).thenAccept(passedOn::complete);
        };
    CompletableFuture.runAsync(request, task -> new Thread(task).start()).join();
    try (Lease passed = await(passedOn)) {
      assertTrue(guards("m", "n"));
      assertFalse(isRefused(map("c").guardedBy(passed).put("n", 1)));
    }
    await(lock("c").acquireAsync(WAIT)).close();
    assertFalse(guards("m", "n"), "the thread has taken the lost lock again");
  }

  @Test
  void anInnerLockOfTheSameWorkDoesNotReplaceIt() {
    Lease lease = take();
    assertTrue(swarm.node("c").lock("inner").asLock().tryLock());
    read("c");
    overrun(lease);
    assertTrue(guards("m", "n"));
  }

  @Test
  void keysBeyondTheBoundsStayGuarded() {
    Lease lease = take();
    for (int i = 0; i <= 4_096; i++) {
      assertTrue(map("c").get("k" + i).isEmpty());
    }
    overrun(lease);
    assertTrue(guards("m", "k4096") && guards("m", "unread"));
    assertFalse(guards("other", "n"));
    unlock();

    lease = take();
    for (int i = 0; i <= 1_024; i++) {
      assertEquals(0, map("c", "m" + i).size());
    }
    overrun(lease);
    assertTrue(guards("m1024", "n") && guards("other", "n"));
  }
}
