package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.LockException;
import dev.starling.core.api.Problem;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Token;
import dev.starling.core.lock.client.Claim;
import dev.starling.core.lock.client.Deadline;
import dev.starling.core.lock.client.LockTerms;
import dev.starling.core.message.LockChanges;
import dev.starling.core.message.LockMessage;
import dev.starling.core.message.Message;
import dev.starling.testkit.world.Bottleneck;
import dev.starling.testkit.world.CoreInput;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three voters keep one lock for each order. */
@Tag("full")
class LargeLockTableTest {
  private static final long HOUR_MILLIS = 3_600_000;
  private static final String OWNER = "shipping-7d9c5b7f64-x2k8p/worker-12";

  private final Service service = new Service(1, Quorum.majorityOf(3), true).start("a", "b", "c");
  private final List<Message> sent = new ArrayList<>();

  /** Asks for the locks of these orders, gives them back, and counts the results. */
  private Map<String, Integer> take(String host, int from, int to, long minMillis) {
    Map<String, Integer> results = new TreeMap<>();
    for (int first = from; first < to; first += 500) {
      List<Order> orders = new ArrayList<>();
      for (int number = first; number < Math.min(to, first + 500); number++) {
        String name =
            "order-"
                + new UUID(
                    new SplittableRandom(number).nextLong(),
                    new SplittableRandom(~number).nextLong());
        orders.add(new Order(host, new LockTerms(name, OWNER, minMillis, 0)));
      }
      orders.forEach(Order::acquire);
      await(orders);
      orders.forEach(order -> results.merge(order.result, 1, Integer::sum));
      orders.forEach(Order::release);
      await(orders);
    }
    return results;
  }

  private void await(List<Order> orders) {
    while (orders.stream().anyMatch(order -> order.result.isEmpty())) {
      service.world.advance(Duration.ofMillis(5));
    }
  }

  private final class Order implements Claim.Holder, Claim.Caller {
    private final String host;
    private final LockTerms terms;
    private final List<Claim> claim = new ArrayList<>();
    String result = "";

    Order(String host, LockTerms terms) {
      this.host = host;
      this.terms = terms;
    }

    void acquire() {
      service
          .world
          .requireProcess(host)
          .input(
              CoreInput.of(CoreInput.Kind.CALL, host),
              (core, now) ->
                  claim.add(core.locks().client(now).acquire(now, terms, 0, this, this)));
    }

    void release() {
      result = "";
      service
          .world
          .requireProcess(host)
          .input(
              CoreInput.of(CoreInput.Kind.CALL, host),
              (core, now) -> core.locks().client(now).release(now, claim.get(0), true, this));
    }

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
  }

  private LockChanges table(String host) {
    return service.world.requireProcess(host).core().locks().image();
  }

  private void recordLockMessages(String host) {
    service
        .world
        .requireProcess(host)
        .lose((node, message) -> {
          if (message instanceof LockMessage) {
            sent.add(message);
          }
          return false;
        });
  }

  private long entriesInParts() {
    return sent.stream()
        .filter(LockMessage.Part.class::isInstance)
        .mapToLong(part -> ((LockMessage.Part) part).locks().entries().size())
        .sum();
  }

  private void radio(String one, String other) {
    for (Bottleneck link :
        List.of(
            service.world.bottlenecks().link(one, other),
            service.world.bottlenecks().link(other, one))) {
      link.setRate(64_000);
      link.setDelay(Duration.ofMillis(100));
      link.setBuffer(64_000);
    }
  }

  /** Returns all bytes between the nodes in a minute with 100 locks. Voters store what they get. */
  private double bytesOfAMinute() {
    service.await(1); // Until the spare voter has confirmed the earlier locks.
    long before = service.world.bytes();
    long endNanos = service.world.nowNanos() + 60_000_000_000L;
    for (int i = 0; i < 100; i++) {
      assertEquals(Map.of("granted", 1), take("b", 900_000, 900_001, 0));
      // Otherwise chance decides whether the release shares a message with the next grant.
      service.world.advance(Duration.ofMillis(100));
    }
    service.world.advance(Duration.ofNanos(endNanos - service.world.nowNanos()));
    return (double) (service.world.bytes() - before);
  }

  @Test
  void aLockCostsTheSameBytesUntilTheTableIsFull() {
    take("b", 0, 1, HOUR_MILLIS);
    double empty = bytesOfAMinute();
    assertEquals(Map.of("granted", 999), take("b", 1, 1_000, HOUR_MILLIS));
    assertEquals(empty, bytesOfAMinute(), 0.05 * empty);
    assertEquals(Map.of("granted", 19_000), take("a", 1_000, 20_000, HOUR_MILLIS));
    assertEquals(empty, bytesOfAMinute(), 0.05 * empty);
    assertEquals("", service.problems("a", Problem.Kind.STATE));

    assertEquals(Map.of("granted", 20_000), take("a", 20_000, 40_000, HOUR_MILLIS));
    assertTrue(service.problems("a", Problem.Kind.STATE).contains("nearly full"));
    assertEquals(Map.of("granted", 404, "FULL", 96), take("a", 40_000, 40_500, HOUR_MILLIS));
  }

  @Test
  void locksAndTheirTimesOutlastAllVotersAndARestart() {
    take("a", 0, 3_000, 300_000);
    long takenNanos = service.world.nowNanos();
    service.start("d", "e", "f");
    assertEquals(List.of(), service.stop("a", "b", "c"));
    service.await(100);
    List.of("d", "e", "f").forEach(service.world::kill);
    service.world.start("d", "e", "f");
    service.world.advance(Duration.ofNanos(takenNanos - service.world.nowNanos()).plusSeconds(290));
    assertEquals(Map.of("TAKEN", 3_000), take("e", 0, 3_000, 0));

    // The time without a commander, and up to 10 s before it, do not count.
    service.await(30);
    assertEquals(List.of(), table("e").entries());
  }

  @Test
  void aNewCommanderFetchesOnlyATableThatIsLaterThanItsOwn() {
    take("a", 0, 2_000, HOUR_MILLIS);
    recordLockMessages("c");
    service.world.kill("a");
    service.await(15);
    assertEquals("b", service.commander());
    assertEquals(0, entriesInParts());

    service.world.start("a");
    service.await(15);
    service
        .world
        .requireProcess("b")
        .lose((node, message) -> message instanceof LockMessage && node.equals("c"));
    take("b", 2_000, 2_010, HOUR_MILLIS);
    service.world.kill("b");
    service.await(15);
    assertEquals("c", service.commander());
    assertEquals(Map.of("TAKEN", 2_010), take("c", 0, 2_010, 0));
  }

  /** The commander needs the votes of the voter on the radio while that receives the table. */
  @Test
  void aVoterOnASlowLinkGetsTheTableOnceAndKeepsVoting() {
    service.world.kill("c");
    take("a", 0, 3_000, HOUR_MILLIS);
    long terms = service.checker.terms();
    radio("a", "c");
    recordLockMessages("a");
    service.world.start("c");
    service.await(8);
    assertEquals(Map.of("granted", 10), take("a", 3_000, 3_010, HOUR_MILLIS));
    service.world.kill("b");
    service.await(7);
    assertNotEquals(3_010, table("c").entries().size(), "the table is still under way");

    service.await(90);
    assertEquals(3_010, table("c").entries().size());
    assertEquals(3_000, entriesInParts());
    assertEquals(terms, service.checker.terms());
  }

  @Test
  void locksThatRunOutAtOnceCostNoElectionOnSlowLinks() {
    take("a", 0, 3_000, 60_000);
    long terms = service.checker.terms();
    radio("a", "b");
    radio("a", "c");
    service.await(65);
    assertNotEquals(List.of(), table("a").entries());
    assertEquals(Map.of("granted", 1), take("b", 2_999, 3_000, 0));

    service.await(120);
    assertEquals(List.of(), table("c").entries());
    assertEquals(terms, service.checker.terms());
  }
}
