package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.LockException;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Token;
import dev.starling.core.lock.client.Claim;
import dev.starling.core.lock.client.Deadline;
import dev.starling.core.lock.client.LockTerms;
import dev.starling.core.message.LockMessage;
import dev.starling.core.view.ViewConfig;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.Shutdown;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Copies of the locks that lag behind, which random faults rarely produce. */
class LockReplicationTest implements Claim.Holder, Claim.Caller {
  private Service service = new Service(1, Quorum.majorityOf(3), false).start("a", "b", "c");
  private String result = "";

  @Override
  public void held(Token token, Deadline end) {}

  @Override
  public void lost(String why) {}

  @Override
  public void done(LockMessage.@Nullable Answer answer) {
    result = "granted";
  }

  @Override
  public void failed(LockException why) {
    result = why.reason().name();
  }

  private String tryAcquire(String host, String name) {
    result = "";
    LockTerms terms = new LockTerms(name, "", 0, 3_600_000);
    service
        .world
        .requireProcess(host)
        .input(
            CoreInput.of(CoreInput.Kind.CALL, host),
            (core, now) -> core.locks().client(now).acquire(now, terms, 0, this, this));
    for (int millis = 0; millis < 20_000 && result.isEmpty(); millis++) {
      service.world.advance(Duration.ofMillis(1));
    }
    return result;
  }

  private void loseCopies(String from, String... to) {
    service
        .world
        .requireProcess(from)
        .lose((node, sent) -> sent instanceof LockMessage.Store && List.of(to).contains(node));
  }

  @Test
  void aGrantCostsOneRoundTripToTheVoters() {
    tryAcquire("a", "first");
    service.await(1);
    List<String> sent = new ArrayList<>();
    for (String host : List.of("a", "b", "c")) {
      service
          .world
          .requireProcess(host)
          .lose((node, message) -> {
            if (message instanceof LockMessage) {
              sent.add(message.getClass().getSimpleName());
            }
            return false;
          });
    }
    long startNanos = service.world.nowNanos();
    assertEquals("granted", tryAcquire("b", "job"));
    assertTrue(service.world.nowNanos() - startNanos < 25_000_000);
    service.world.advance(Duration.ofMillis(100));
    assertEquals(
        List.of("Answer", "Request", "Store", "Store", "Stored", "Stored"),
        sent.stream().sorted().toList());
  }

  @Test
  @Tag("full")
  void aMemberOfALargeSwarmConnectsToTheCommander() {
    service = new Service(1, Quorum.ONE, false);
    service.world.setViews(node -> new ViewConfig(4, 1));
    service.start("a", "b", "c", "d", "e", "f", "g", "h").await(90);
    String distant =
        service.world.nodes().stream()
            .filter(node ->
                !node.equals("a")
                    && !service.world.requireProcess(node).connectedTo().contains("a"))
            .findFirst()
            .orElseThrow();
    assertEquals("granted", tryAcquire(distant, "job"));
    assertEquals("TAKEN", tryAcquire("a", "job"));
  }

  @Test
  void aGrantThatNoMajorityHasDoesNotCount() {
    loseCopies("a", "b", "c");
    assertEquals("UNAVAILABLE", tryAcquire("b", "job"));
    service.world.advance(Duration.ofMillis(10)); // Until the commander knows that b has given up.
    loseCopies("a");
    assertEquals("granted", tryAcquire("c", "job"));
  }

  @Test
  void aCommanderWithoutTheGrantFindsIt() {
    loseCopies("a", "b");
    assertEquals("granted", tryAcquire("a", "job"));
    service.world.kill("a");
    service.await(10);
    assertTrue(service.world.requireProcess("b").core().topology().commands());
    assertEquals("TAKEN", tryAcquire("b", "job"));
  }

  @Test
  @Tag("full")
  void votersStayUntilTheirSuccessorsHaveTheLocks() {
    assertEquals("granted", tryAcquire("a", "job"));
    service.start("d", "e");
    loseCopies("a", "d", "e");
    List<Shutdown> leaving =
        List.of(
            new Shutdown(service.world.requireProcess("b"), () -> {}),
            new Shutdown(service.world.requireProcess("c"), () -> {}));
    service.await(5);
    assertFalse(leaving.stream().allMatch(Shutdown::isOver));

    loseCopies("a");
    service.await(5);
    assertTrue(leaving.stream().allMatch(Shutdown::isOver));
    service.world.kill("a");
    service.await(10);
    assertEquals("TAKEN", tryAcquire("d", "job"));
  }
}
