package dev.starling.testkit.restricted;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Ack;
import dev.starling.core.message.FeedMessage;
import dev.starling.testkit.support.RestrictedFleet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What a program can expect of a restricted leaf because it holds on a full one. */
class RestrictedProgramsTest extends RestrictedFleet {
  private int storedKeys() {
    return swarm.node(TRUCK).overlay().snapshot().store().size();
  }

  private void leaveRange() {
    swarm.cut(A, TRUCK);
    settle();
  }

  private void comeBack() {
    swarm.heal(A, TRUCK);
    settle();
  }

  @Test
  void keysThatComeAndGoOutOfRangeLeaveNothingAndRemoveNothing() {
    start(A, TRUCK);
    for (int round = 0; round < 2; round++) {
      int before = storedKeys();
      leaveRange();
      put(A, "own", "job" + round, "unseen");
      for (int process = 0; process < 2; process++) {
        join(map(TRUCK, "own").put("seen" + process, "", ofSeconds(20)));
        put(TRUCK, "own", "job" + round, "open");
        put(TRUCK, "own", "job" + round, "done");
        join(map(TRUCK, "own").remove("job" + round));
        restart(TRUCK);
        swarm.advance(ofMinutes(2));
        assertEquals(before, storedKeys());
      }
      comeBack();
    }
    assertMap(Map.of("job0", "unseen", "job1", "unseen"), "own", A, TRUCK);
  }

  @Test
  void aRemovalTravelsIfTheBaseMayHaveTheKeyOrACallerWaits() {
    start(A, TRUCK);
    for (int round = 0; round < 2; round++) {
      leaveRange();
      put(TRUCK, "own", "sent", "");
      var base = worldOf(swarm).requireProcess(A);
      base.lose((to, message) -> message instanceof FeedMessage.Written);
      comeBack();
      assertMap(Map.of("sent", ""), "own", A);
      leaveRange();
      base.lose((to, message) -> false);
      restart(TRUCK);
      join(map(TRUCK, "own").remove("sent"));
      put(TRUCK, "own", "awaited", "");
      var awaited = map(TRUCK, "own").withAck(Ack.ONE, ofMinutes(5)).remove("awaited");
      settle();
      comeBack();
      join(awaited);
      assertMap(Map.of(), "own", A, TRUCK);
    }
  }

  @Test
  void aWriteThatTurnsOutToHaveExpiredLeavesTheLeafToo() {
    start(A, TRUCK);
    for (int round = 0; round < 2; round++) {
      leaveRange();
      join(map(TRUCK, "own").put("k", "", ofMinutes(3)));
      swarm.cutPower(TRUCK);
      swarm.advance(ofMinutes(4));
      swarm.stepClock(TRUCK, ofHours(-5));
      swarm.start(TRUCK);
      comeBack();
      assertMap(Map.of(), "own", A, TRUCK);
    }
  }

  @Test
  void aConnectedLeafGetsValuesInTheOrderOfTheirWrites() {
    start(A, TRUCK);
    swarm.link(A, TRUCK).rate(64_000);
    List<String> written = new ArrayList<>();
    List<String> heard = new ArrayList<>();
    map(TRUCK, "limits").subscribe(change -> heard.add(change.key()));
    for (String value : List.of("first", "second")) {
      for (int i = 0; i < 300; i++) {
        written.add("step" + i);
        var unused = map(A, "limits").put("step" + i, value);
      }
      settle();
      assertEquals(written, heard);
    }
  }
}
