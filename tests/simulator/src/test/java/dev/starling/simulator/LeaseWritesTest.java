package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.LockException;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Token;
import dev.starling.core.lock.client.Claim;
import dev.starling.core.lock.client.Deadline;
import dev.starling.core.lock.client.LockTerms;
import dev.starling.core.message.LockMessage;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.LeaseServer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What locks cost a lease store, which keeps each version for a while. */
@Tag("full")
class LeaseWritesTest implements Claim.Holder, Claim.Caller {
  private final Service service = new Service(7, Quorum.ONE, false);
  private int granted;

  @Override
  public void held(Token token, Deadline end) {}

  @Override
  public void lost(String why) {}

  @Override
  public void done(LockMessage.@Nullable Answer answer) {
    granted++;
  }

  @Override
  public void failed(LockException why) {
    throw why;
  }

  private void acquire(String name) {
    LockTerms terms = new LockTerms(name, "", 0, 3_600_000, false);
    service
        .world
        .requireProcess("a")
        .input(
            CoreInput.of(CoreInput.Kind.CALL, "a"),
            (core, now) -> core.locks().client(now).acquire(now, terms, 0, this, this));
  }

  @Test
  void aBusyLockWritesALimitedNumberOfBytes() {
    LeaseServer store = new LeaseServer(service.world, 7);
    service.world.setLeases(store);
    service.start("a").await(15);
    for (int i = 0; i < 500; i++) {
      acquire("customer-" + i);
    }
    service.await(5);
    assertEquals(500, granted);

    long before = store.lockCharacters();
    for (int i = 0; i < 500; i++) {
      acquire("order-" + i);
      service.world.advance(Duration.ofMillis(20));
    }
    long written = store.lockCharacters() - before;
    assertTrue(written > 1_000_000 && written < 10 * 250_000 + 600_000, written + " in 10 s");
    service.await(1);
    assertEquals(1_000, granted);
  }
}
