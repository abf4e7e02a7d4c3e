package dev.starling.testkit.restricted;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMinutes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.overlay.Durability;
import dev.starling.core.overlay.store.GapNotes;
import dev.starling.core.port.Now;
import dev.starling.crdt.Write;
import dev.starling.testkit.support.RestrictedFleet;
import dev.starling.testkit.world.CoreInput;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The notes by which bases judge the marks of restricted leaves, and their bounds. */
@Tag("slow")
class RestrictedMarksTest extends RestrictedFleet {
  private static final String ROUND = GapNotes.PREFIX + "\u001fr";
  private static final String SEEN = GapNotes.PREFIX + "\u001fs";
  private static final Value VERSION = Value.of(1);

  private List<Write<OverlayKey, Value.Dictionary>> notes(String prefix) {
    return swarm.node(A).overlay().snapshot().store().range(0, Integer.MAX_VALUE).stream()
        .filter(write -> write.key().id().startsWith(prefix))
        .toList();
  }

  private void writeNotes(Stream<String> ids, Value fields) {
    Value.Dictionary note = Value.map(List.of(VERSION), List.of(fields));
    List<Item> items =
        ids.map(id -> new Item(new OverlayKey(OverlayKind.ANNOTATION, id), 1, note, 0, null))
            .toList();
    worldOf(swarm)
        .requireProcess(A)
        .input(
            CoreInput.of(CoreInput.Kind.WRITE, A),
            (core, now) -> {
              core.overlay().stamped().stage(now, items, false);
              core.overlay()
                  .stamped()
                  .store(
                      now,
                      false,
                      new Durability.Callback() {
                        @Override
                        public void stored(Now at) {}

                        @Override
                        public void refused(Now at, String why) {
                          throw new AssertionError(why);
                        }
                      });
            });
    settle();
  }

  private int writers() {
    return ((Value.Sequence) notes(SEEN).get(0).value().entries().get(VERSION)).elements().size();
  }

  @Test
  void aRoundWithoutTheChangesThatItHasFedCoversNothing() {
    start(A, TRUCK);
    writeNotes(
        Stream.of(notes(SEEN).get(0).key().id()),
        Value.list(Value.list(Value.of(B), Value.of(1), Value.of(1))));
    restart(A);
    swarm.advance(ofMinutes(1));
    assertTrue(reports("history-lost"));
  }

  @Test
  void aNoteNamesTheLastWritersForTenMinutes() {
    start(A);
    for (int i = 0; i < 34; i++) {
      put(A, "limits", "k", "" + i);
      restart(A);
    }
    start(TRUCK);
    assertEquals(32, writers());
    swarm.advance(ofMinutes(10));
    put(A, "limits", "k", "later");
    settle();
    assertEquals(0, writers());
  }

  @Test
  void theOldestProcessesAreForgotten() {
    start(A, TRUCK);
    writeNotes(IntStream.range(0, 1_023).mapToObj(i -> ROUND + i), Value.list(Value.of(1)));
    for (int i = 0; i < 2; i++) {
      restart(A);
      swarm.advance(ofMinutes(1));
      assertEquals(1_024, notes(ROUND).size());
      assertFalse(reports("history-lost"));
    }
  }

  @Test
  void aLeafWithTooManyMarksKeepsTheOldestAndAnAbsentBaseGetsTenMinutes() {
    start(A, B, TRUCK);
    swarm.kill(A);
    put(B, "limits", "k", "v");
    settle();
    swarm.kill(B);
    List<FeedMessage.Open> opened = sent(TRUCK, FeedMessage.Open.class);
    for (int i = 0; i < 18; i++) {
      swarm.kill(A);
      swarm.start(A);
      join(map(TRUCK, "own").withAck(Ack.ONE, ofMinutes(2)).put("k", "" + i));
    }
    assertEquals(16, opened.get(opened.size() - 1).marks().size());
    swarm.advance(ofMinutes(9));
    assertMap(Map.of("k", "v"), "limits", TRUCK);
    swarm.advance(ofMinutes(2));
    assertTrue(reports("history-lost"));
  }
}
