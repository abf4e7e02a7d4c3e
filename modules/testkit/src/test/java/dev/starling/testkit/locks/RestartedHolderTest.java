package dev.starling.testkit.locks;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.swarm.Lease;
import dev.starling.testkit.Internals;
import dev.starling.testkit.support.ThreeVoters;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After a start, a node gives way with its unconfirmed guarded writes, and with no others. */
@Tag("slow")
class RestartedHolderTest extends ThreeVoters {
  @BeforeEach
  void giveDisks() {
    for (String node : new String[] {"c", "b"}) {
      swarm.leave(node);
      swarm.configure(node, it -> it.dataDirectory(Path.of("data")));
      swarm.start(node);
      swarm.advance(ofSeconds(15));
    }
    await(map("a").withAck(Ack.ALL).put("n", 1));
  }

  private Lease acquire(String node) {
    return await(lock(node).acquireAsync(WAIT));
  }

  private void assertAllHave(Optional<Integer> value) {
    heal();
    swarm.nodes().forEach(node -> assertEquals(value, map(node).get("n"), node));
  }

  @ParameterizedTest
  @ValueSource(strings = {"stop", "power", "twice", "snapshot"})
  void aKeyThatTheNextHolderHasRemovedStaysRemoved(String how) {
    Lease first = acquire("c");
    isolate("c");
    write(map("c").guardedBy(first), 2);
    await(map("c").guardedBy(first).put("other", 3));
    try (Lease next = acquire("b")) {
      assertTrue(await(map("b").guardedBy(next).withAck(Ack.MAJORITY).remove("n")));
    }
    if (how.equals("snapshot")) { // A snapshot ends the failure of a disk.
      Internals.worldOf(swarm).disks().makeReadOnly("c");
      assertThrows(CompletionException.class, () -> await(map("c").put("lost", 1)));
      Internals.worldOf(swarm).disks().heal("c");
      swarm.advance(ofSeconds(15));
    }
    if (how.equals("stop")) {
      swarm.leave("c");
    } else {
      swarm.cutPower("c");
    }
    swarm.start("c");
    if (how.equals("twice")) {
      swarm.advance(ofSeconds(5));
      swarm.cutPower("c");
      swarm.start("c");
    }
    assertAllHave(Optional.empty());
    assertEquals(Optional.of(3), map("a").get("other"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWriteStaysFromTheMomentWhenItsProgramIsTold(boolean byRelease) {
    Lease first = acquire("c");
    isolate("c");
    await(map("c").guardedBy(first).remove("n"));
    Lease next = acquire("b");
    Internals.worldOf(swarm).disks().slowDown("b", ofMillis(500));
    write(map("b").guardedBy(next).withAck(byRelease ? Ack.LOCAL : Ack.MAJORITY), 2);
    if (byRelease) {
      next.close();
    }
    swarm.cutPower("b");
    Internals.worldOf(swarm).disks().heal("b");
    swarm.start("b");
    swarm.advance(ofSeconds(30));
    assertAllHave(Optional.of(2));
  }

  @Test
  void aDiskThatHangsDelaysTheNewsOfAConfirmationByFiveSeconds() {
    Lease lease = acquire("b");
    write(map("b").guardedBy(lease), 2);
    Internals.worldOf(swarm).disks().stall("b", WAIT);
    var closed = lease.closeAsync().toCompletableFuture();
    swarm.advance(ofSeconds(4));
    assertFalse(closed.isDone());
    assertTrue(swarm.advanceUntil(closed::isDone, ofSeconds(2)));
    closed.join();
  }
}
