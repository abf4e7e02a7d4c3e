package dev.starling.core.overlay.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.OverlayMessage.State;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AbridgedVectorsTest {
  private final SplittableRandom random = new SplittableRandom(1);
  private AbridgedVectors leaf = new AbridgedVectors("n0");
  private AbridgedVectors base = new AbridgedVectors("base");

  private static VersionVector history(int names, int starts) {
    Map<Replica, Long> counters = new HashMap<>();
    for (int i = 0; i < names * starts; i++) {
      counters.put(Replica.of("n" + i % names, i / names), 5L);
    }
    return VersionVector.of(counters);
  }

  private VersionVector changed(VersionVector vector) {
    VersionVector result = vector;
    for (int i = random.nextInt(20); i > 0; i--) {
      Replica writer = Replica.of("n" + random.nextInt(12), random.nextInt(30));
      result =
          i % 5 == 0
              ? result.withRetired(writer.node(), writer.incarnation())
              : result.with(writer, random.nextInt(20));
    }
    return result;
  }

  private static State state(VersionVector vector) {
    return new State(true, vector, 1, 2);
  }

  /** Returns the number of entries that were sent. */
  private static int pass(AbridgedVectors from, AbridgedVectors to, VersionVector vector) {
    OverlayMessage sent = from.abridge(state(vector), vector, true);
    assertEquals(state(vector), to.restore(sent, VersionVector.EMPTY));
    return sent instanceof OverlayMessage.Abridged abridged
        ? abridged.vectors().get(0).news().size()
        : vector.size();
  }

  @Test
  void anyVectorsArriveAsTheyWere() {
    for (int run = 0; run < 300; run++) {
      leaf = new AbridgedVectors("n0");
      base = new AbridgedVectors("base");
      VersionVector common = changed(history(10, 20));
      VersionVector ofLeaf = changed(common);
      VersionVector ofBase = changed(common);
      base.handleOutline(leaf.outline(ofLeaf));
      pass(base, leaf, ofBase);
      for (int step = 0; step < 4; step++) {
        OverlayMessage crossing = base.abridge(state(ofBase), ofBase, true);
        pass(leaf, base, ofLeaf);
        assertEquals(state(ofBase), leaf.restore(crossing, ofLeaf));
        OverlayMessage fetch =
            new OverlayMessage.Fetch(
                1,
                List.of(
                    new OverlayMessage.Held(7, changed(common)),
                    new OverlayMessage.Held(0, ofLeaf)));
        assertEquals(fetch, base.restore(leaf.abridge(fetch), ofBase));
        ofLeaf = changed(random.nextBoolean() ? ofLeaf.join(ofBase) : ofLeaf);
        ofBase = changed(random.nextBoolean() ? ofBase.join(ofLeaf) : ofBase);
        OverlayMessage nack = new OverlayMessage.Nack(3, ofLeaf);
        assertEquals(nack, base.restore(leaf.abridge(nack), ofBase));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"100, 200", "20000, 1", "2, 10000"})
  @Tag("slow")
  void similarVectorsCostFewEntries(int names, int starts) {
    VersionVector common = history(names, starts);
    VersionVector ofLeaf =
        common.with(Replica.of("n0", starts - 1), 9).with(Replica.of("n0", starts), 1);
    VersionVector ofBase = common.with(Replica.of("n1", starts), 1);
    OverlayMessage.Outline outline = leaf.outline(ofLeaf);
    assertTrue(outline.groups().size() + outline.beginnings().size() < 500);
    base.handleOutline(outline);
    assertTrue(pass(base, leaf, ofBase) < 200);
    assertEquals(2, pass(leaf, base, ofLeaf));
  }

  @Test
  void aLostStateIsNoticedAndTheWholeVectorIsRequestedOnce() {
    VersionVector vector = history(10, 10);
    assertInstanceOf(OverlayMessage.Abridged.class, base.abridge(state(vector), vector, true));
    assertNull(leaf.restore(base.abridge(state(vector), vector, true), vector));
    base.handleOutline(Objects.requireNonNull(leaf.requestWhole()));
    assertNull(leaf.requestWhole());
    assertEquals(100, pass(base, leaf, vector));
    assertEquals(0, pass(base, leaf, vector));
  }

  @Test
  void eachLossLeadsToItsOwnRequest() {
    for (int starts = 10; starts < 13; starts++) {
      VersionVector vector = history(10, starts);
      base.abridge(state(vector), vector, true);
      assertNull(leaf.restore(base.abridge(state(vector), vector, true), vector));
      OverlayMessage.Outline request = leaf.requestWhole();
      assertNotNull(request);
      base.handleOutline(request);
      assertEquals(vector.size(), pass(base, leaf, vector));
    }
  }

  @Test
  void aRequestIsRepeatedEachTimeThatItsAnswerMayBeLost() {
    for (int i = 0; i < 3; i++) {
      assertNotNull(leaf.requestWhole());
      assertNull(leaf.requestWhole());
      leaf.handleLost();
    }
  }

  @Test
  void afterARequestNoStateRefersToTheFirstOneWhichTheOtherEndMayHaveDropped() {
    VersionVector ofLeaf = history(10, 20);
    pass(leaf, base, ofLeaf);
    leaf = new AbridgedVectors("n0");
    base.handleOutline(Objects.requireNonNull(leaf.requestWhole()));
    pass(base, leaf, history(10, 10));
    assertEquals(100, pass(base, leaf, ofLeaf));
  }

  @Test
  void aPlainStateWithOnlyTheNewsBecomesACompleteOne() {
    VersionVector before = history(3, 1);
    VersionVector after = history(3, 2);
    pass(base, leaf, before);
    assertEquals(
        state(after), leaf.restore(new State(false, after.newerThan(before), 1, 2), before));
    pass(base, leaf, before);
  }

  @Test
  void aMemberThatMayNotReadAbridgedStatesGetsPlainOnes() {
    VersionVector vector = history(10, 10);
    assertEquals(state(vector), base.abridge(state(vector), vector, false));
    pass(base, leaf, history(1, 1));
    pass(base, leaf, vector);
    assertInstanceOf(OverlayMessage.Abridged.class, base.abridge(state(vector), vector, false));
  }

  @Test
  void otherMessagesDoNotRepeatTheVectorOfTheLastState() {
    VersionVector vector = history(10, 10);
    pass(base, leaf, vector);
    var range = new OverlayMessage.Range(7, vector, 1, 2, List.of(), List.of(), true);
    for (OverlayMessage message :
        List.of(
            range,
            new OverlayMessage.News(range, new OverlayMessage.Checksum(3, 4)),
            new OverlayMessage.Fetch(7, List.of(new OverlayMessage.Held(2, vector))))) {
      var sent = assertInstanceOf(OverlayMessage.Abridged.class, base.abridge(message));
      assertEquals(VersionVector.EMPTY, sent.vectors().get(0).news());
      assertEquals(message, leaf.restore(sent, vector));
    }
    assertEquals(
        new OverlayMessage.Nack(3, VersionVector.EMPTY),
        base.abridge(new OverlayMessage.Nack(3, vector)));
  }

  @Test
  void anAbridgedStateKeepsAllButItsVector() {
    VersionVector vector = history(10, 10);
    State state = new State(true, vector, 1, 2, 3, state(vector).copy(), true);
    var sent = assertInstanceOf(OverlayMessage.Abridged.class, base.abridge(state, vector, true));
    assertEquals(VersionVector.EMPTY, assertInstanceOf(State.class, sent.message()).vector());
    assertEquals(state, leaf.restore(sent, vector));
  }
}
