package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.Token;
import dev.starling.core.lock.client.Claim;
import dev.starling.core.lock.client.Deadline;
import dev.starling.core.lock.client.LockTerms;
import dev.starling.core.message.OverlayMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How many messages the writes cost that wait for a majority, and how long they wait. */
class MajorityTrafficTest implements Claim.Holder {
  private static final Duration STEP = Duration.ofNanos(10_000);

  private final DataWorld swarm = new DataWorld(1);

  /** The receiver of each delta that asks for an answer at once. */
  private final List<String> asked = new ArrayList<>();

  private int ids;
  private boolean held;

  @BeforeEach
  void start() {
    swarm.join("a", "b", "c");
    swarm.world.setLatency("a", "b", Duration.ofNanos(200_000));
    swarm.world.setLatency("a", "c", Duration.ofNanos(200_000));
    swarm.world.advance(Duration.ofSeconds(5));
    swarm
        .world
        .requireProcess("a")
        .lose((node, message) -> {
          if (message instanceof OverlayMessage.Changes changes && !changes.casual()) {
            asked.add(node);
          }
          return false;
        });
  }

  @Test
  void writesThatWaitTogetherShareADelta() {
    List<DataWorld.Outcome> outcomes = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      outcomes.add(put(Ack.ALL));
    }
    assertTrue(millisUntil(outcomes.get(7)) < 2, "an answer ends the pause");

    assertEquals(4, asked.size(), "each member gets the first write, and then the others");
  }

  @Test
  void aMemberThatDoesNotAnswerStillGetsLaterWrites() {
    swarm.world.requireProcess("b").lose((node, message) -> true);
    swarm.world.requireProcess("c").lose((node, message) -> true);
    put(Ack.MAJORITY);
    put(Ack.MAJORITY);
    swarm.world.advance(Duration.ofMillis(6));

    assertTrue(swarm.has("b", "k1") && swarm.has("c", "k1"));
  }

  @Test
  void onlyTheMembersThatAreNeededAnswerEachWrite() {
    String quickest = learnQuickest();
    for (int i = 0; i < 20; i++) {
      millisUntil(put(Ack.MAJORITY));
    }
    assertEquals(List.of(quickest), asked.stream().distinct().toList());

    swarm.world.advance(Duration.ofMillis(70));
    assertTrue(swarm.has("b", "k" + (ids - 1)) && swarm.has("c", "k" + (ids - 1)));
  }

  @Test
  void anotherMemberTakesThePlaceOfOneThatStalls() {
    swarm.world.requireProcess(learnQuickest()).lose((node, message) -> true);

    assertTrue(millisUntil(put(Ack.MAJORITY)) < 9);
    assertTrue(millisUntil(put(Ack.MAJORITY)) < 2);
    assertTrue(millisUntil(put(Ack.MAJORITY)) < 2);
  }

  @Test
  void aWriteForAllIsHurriedToAll() {
    learnQuickest();

    assertTrue(millisUntil(put(Ack.ALL)) < 2);
  }

  @Test
  void theReleaseOfALockHurriesItsWritesToAll() {
    Claim[] claim = new Claim[1];
    LockTerms terms = new LockTerms("job", "", 0, 0);
    swarm.world.advance(Duration.ofSeconds(15));
    swarm.input(
        "a",
        (core, now) ->
            claim[0] = core.locks().client(now).acquire(now, terms, 0, this, Claim.Caller.NONE));
    swarm.await("the grant", () -> held);
    learnQuickest();
    swarm.input(
        "a",
        (core, now) -> core.locks().client(now).release(now, claim[0], true, Claim.Caller.NONE));
    swarm.world.advance(Duration.ofMillis(4));

    assertTrue(swarm.has("b", "k1") && swarm.has("c", "k1"), "the next holder may be anywhere");
  }

  @Override
  public void held(Token token, Deadline end) {
    held = true;
  }

  @Override
  public void lost(String why) {}

  private String learnQuickest() {
    millisUntil(put(Ack.MAJORITY));
    millisUntil(put(Ack.MAJORITY));
    String quickest = asked.get(asked.size() - 1);
    asked.clear();
    return quickest;
  }

  private DataWorld.Outcome put(Ack ack) {
    return swarm.put("a", "k" + ids++, ack, Duration.ofSeconds(2));
  }

  private double millisUntil(DataWorld.Outcome outcome) {
    long startNanos = swarm.world.nowNanos();
    while (!outcome.isDone()) {
      swarm.world.advance(STEP);
    }
    assertTrue(outcome.acknowledged, outcome.unknown);
    return (swarm.world.nowNanos() - startNanos) / 1e6;
  }
}
