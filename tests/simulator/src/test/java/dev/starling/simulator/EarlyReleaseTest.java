package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.LockException;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Token;
import dev.starling.core.lock.client.Claim;
import dev.starling.core.lock.client.Deadline;
import dev.starling.core.lock.client.LockClient;
import dev.starling.core.lock.client.LockTerms;
import dev.starling.core.message.LockMessage;
import dev.starling.core.port.Now;
import dev.starling.testkit.world.CoreInput;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A program goes on before its release is stored. No single failure may bring the lease back. */
@Tag("full")
class EarlyReleaseTest implements Claim.Holder, Claim.Caller {
  private final Service service =
      new Service(1, Quorum.majorityOf(3), true).start("a", "b", "c", "d");
  private final List<Claim> claims = new ArrayList<>();
  private String result = "";

  @Override
  public void held(Token token, Deadline end) {}

  @Override
  public void lost(String why) {}

  @Override
  public void done(LockMessage.@Nullable Answer answer) {
    result = answer == null ? "ended" : answer.result().name();
  }

  @Override
  public void failed(LockException why) {
    result = why.reason().name();
  }

  @Test
  void theNextCommanderLearnsOfTheRelease() {
    assertEquals("DONE", acquire("d", "job"));
    assertEquals("FREED", release("d"));
    service.world.kill("a");
    assertTrue(
        service.world.advanceUntil(
            () -> !List.of("a", "nobody").contains(service.commander()), Duration.ofSeconds(20)));
    service.await(1);

    assertEquals("DONE", acquire("b", "job"));
  }

  @Test
  void aReleaseThatIsRepeatedOverARadioDoesNotFreeTheNextHolder() {
    Radio.connect(service.world, "d");
    service.await(5);
    assertEquals("DONE", acquire("d", "job"));
    assertEquals("FREED", release("d"));
    assertEquals("DONE", acquire("b", "job"));
    assertFalse(service.world.requireProcess("d").core().locks().isIdle(), "it knows too early");
    service.world.cut("a", "d");
    service.world.kill("a");
    service.await(20);

    assertTrue(service.world.requireProcess("d").core().locks().isIdle());
    assertEquals("TAKEN", acquire("c", "job"));
  }

  @Test
  void theReleaseSurvivesItsNode() {
    assertEquals("DONE", acquire("d", "job"));
    assertEquals("FREED", release("d"));
    service.world.kill("d");

    assertEquals("DONE", acquire("b", "job"));
  }

  @Test
  void theCommanderStoresItsOwnReleaseFirst() {
    assertEquals("DONE", acquire("a", "job"));
    assertEquals("DONE", release("a"));
  }

  @Test
  void aNodeHasWorkUntilItsReleaseIsStored() {
    assertEquals("DONE", acquire("d", "job"));
    assertEquals("FREED", release("d"));
    assertFalse(service.world.requireProcess("d").core().locks().isIdle());

    service.world.advance(Duration.ofMillis(100));
    assertTrue(service.world.requireProcess("d").core().locks().isIdle());
  }

  @Test
  void aClosedLeaseMakesRoomAtOnce() {
    assertEquals("DONE", acquire("d", "job"));
    call(
        "d",
        (client, now) -> {
          for (int i = 1; i < 4_096; i++) {
            client.acquire(now, new LockTerms("other-" + i, "", 0, 0), 0, this, Claim.Caller.NONE);
          }
          client.acquire(now, new LockTerms("one more", "", 0, 0), 0, this, this);
        });
    assertEquals("FULL", result);
    service.await(1);

    assertEquals("FREED", release("d"));
    assertEquals("DONE", acquire("d", "one more"));
  }

  private String acquire(String host, String name) {
    LockTerms terms = new LockTerms(name, "", 0, 0);
    return call(host, (client, now) -> claims.add(client.acquire(now, terms, 0, this, this)));
  }

  private String release(String host) {
    return call(host, (client, now) -> client.release(now, claims.get(0), true, this));
  }

  private String call(String host, BiConsumer<LockClient, Now> request) {
    result = "";
    service
        .world
        .requireProcess(host)
        .input(
            CoreInput.of(CoreInput.Kind.CALL, host),
            (core, now) -> request.accept(core.locks().client(now), now));
    for (int millis = 0; millis < 20_000 && result.isEmpty(); millis++) {
      service.world.advance(Duration.ofMillis(1));
    }
    return result;
  }
}
