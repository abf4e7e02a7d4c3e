package dev.starling.testkit.locks;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.Value;
import dev.starling.swarm.Lease;
import dev.starling.swarm.internal.guard.Guard;
import dev.starling.testkit.support.ThreeVoters;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Of a guarded and a concurrent plain write, the later one wins. */
class WriteOrderTest extends ThreeVoters {
  private Lease cutOffHolder() throws InterruptedException {
    Lease lease = lock("c").atMost(Duration.ofHours(1)).acquire(WAIT);
    isolate("c");
    swarm.advance(ofSeconds(6));
    return lease;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aHolderThatIsCutOffWritesAtItsTrueTime(boolean closesBeforeReturn)
      throws InterruptedException {
    Lease lease = cutOffHolder();
    write(map("a"), 1);
    swarm.advance(ofSeconds(6));
    write(map("c").guardedBy(lease), 2);
    await(map("c").guardedBy(lease).put("other", 2));
    await(map("c").guardedBy(lease).put("brief", 2, ofSeconds(55)));
    swarm.advance(ofSeconds(15));
    await(map("a").put("other", 3));
    if (closesBeforeReturn) {
      var unused = lease.closeAsync();
    }
    heal();
    lease.close();
    assertTrue(await(lease.handedOver()));
    assertEquals(Map.of("n", 2, "other", 3), map("b").entries());
  }

  @Test
  @Tag("full")
  void aHolderWithTooManySuchWritesIsTold() throws InterruptedException {
    Lease lease = cutOffHolder();
    Map<String, Value.Dictionary> many = new HashMap<>();
    for (int i = 0; i <= 65_536; i++) {
      many.put("e" + i, new Value.Dictionary(Map.of()));
    }
    await(swarm.node("c").overlay().guardedBy(lease).updateEntities(many));
    assertTrue(Objects.requireNonNull(Guard.of(lease)).writeGuard().isSpoiled());
  }

  @ParameterizedTest
  @ValueSource(strings = {"other", "n"})
  void theClockOfABystanderDoesNotDecide(String itsKey) throws InterruptedException {
    swarm.stepClock("b", ofSeconds(30));
    await(map("b").withAck(Ack.ALL).put(itsKey, 7));
    isolate("c");
    write(map("c"), 1);
    swarm.advance(ofSeconds(3));
    try (Lease lease = lock("a").acquire(WAIT)) {
      write(map("a").guardedBy(lease), 2);
    }
    heal();
    assertEquals(2, read("c"));
  }
}
