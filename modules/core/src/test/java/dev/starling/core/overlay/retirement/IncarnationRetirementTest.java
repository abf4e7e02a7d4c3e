package dev.starling.core.overlay.retirement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.overlay.OverlayBench;
import dev.starling.core.overlay.TacticalOverlay;
import dev.starling.core.overlay.WriteCallback;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
class IncarnationRetirementTest {
  private static final Duration SOON = Duration.ofSeconds(3);
  private static final Duration RETENTION = Duration.ofSeconds(60);
  private static final Duration ANTI_ENTROPY = Duration.ofSeconds(5);

  /** Three rounds of {@link IncarnationRetirement}, and the time for two confirmations. */
  private static final Duration SLACK = Duration.ofSeconds(25);

  private final OverlayBench bench = new OverlayBench(1, 1_000);

  @BeforeEach
  void startThreeNodes() {
    bench.setRetention(RETENTION, ANTI_ENTROPY);
    for (String node : List.of("a", "b", "c")) {
      bench.setIncarnation(node, 100);
      bench.start(node);
    }
    bench.connectAll();
    bench.advance(SOON);
  }

  private VersionVector vector(String node) {
    return bench.overlays.get(node).snapshot().vector();
  }

  private boolean isRetired(String at, String node, long incarnation) {
    return vector(at).get(Replica.of(node, incarnation)) == VersionVector.ALL;
  }

  private void cutOff(String node) {
    for (String other : List.copyOf(bench.overlays.keySet())) {
      bench.disconnect(node, other);
    }
  }

  /** A crash, and a new process without stored state. */
  private void restart(String node, long incarnation) {
    restart(node, incarnation, CausalStore.empty());
  }

  private void restart(
      String node, long incarnation, CausalStore<OverlayKey, Value.Dictionary> kept) {
    cutOff(node);
    bench.setIncarnation(node, incarnation);
    bench.start(node, kept);
    bench.connectAll();
  }

  private CausalStore<OverlayKey, Value.Dictionary> store(String node) {
    return bench.overlays.get(node).snapshot().store();
  }

  @Test
  void anEndedIncarnationIsRetiredOnceAllHaveHadItForTheRetentionTime() {
    bench.put("c", "x", "of 100");
    assertTrue(bench.converges(SOON));
    restart("c", 101);
    assertTrue(bench.converges(SOON));
    bench.advance(RETENTION.minusSeconds(1));
    for (String node : List.of("a", "b", "c")) {
      assertFalse(isRetired(node, "c", 100), node);
    }
    bench.sent.clear();
    bench.advance(SLACK);
    assertEquals(0, bench.countSent(OverlayMessage.Range.class), "no node requests anything");
    assertEquals(0, bench.countSent(OverlayMessage.Offer.class));
    for (String node : List.of("a", "b", "c")) {
      assertTrue(isRetired(node, "c", 100), node);
      assertEquals("of 100", bench.text(node, "x"), "the current value stays");
      assertEquals(0, bench.overlays.get(node).divergences());
    }
    bench.put("a", "x", "of a");
    assertTrue(bench.converges(SOON));
    assertEquals("of a", bench.text("c", "x"));
  }

  @Test
  void manyRetiredIncarnationsTakeOneEntry() {
    for (int life = 101; life <= 160; life++) {
      bench.put("c", "x", "v" + life);
      bench.advance(SOON);
      restart("c", life);
      bench.advance(SOON);
      assertTrue(vector("a").size() < 40, "size " + vector("a").size());
    }
    bench.advance(RETENTION.plus(SLACK));
    assertTrue(bench.isConverged());
    assertEquals(Map.of("c", 159L), vector("a").retired());
    assertEquals(0, bench.overlays.get("a").divergences() + bench.overlays.get("b").divergences());
  }

  /** Within each retention time, a start adds an entry between those of the earlier ones. */
  @Test
  void aClockThatKeepsGoingBackDoesNotPreventRetirement() {
    cutOff("c");
    for (long incarnation : List.of(9_000L, 10_000L)) {
      bench.put("c", "x", "before " + incarnation);
      bench.setIncarnation("c", incarnation);
      bench.start("c", store("c"));
    }
    bench.put("c", "x", "of 10000");
    bench.connectAll();
    assertTrue(bench.converges(SOON));

    for (long incarnation = 8_000; incarnation > 4_000; incarnation -= 1_000) {
      bench.advance(SLACK);
      cutOff("c");
      bench.setIncarnation("c", incarnation);
      bench.start("c");
      bench.put("c", "y", "of " + incarnation);
      bench.connectAll();
      bench.advance(SOON);
      assertEquals(1, vector("a").get(Replica.of("c", incarnation)), "the entry of " + incarnation);
    }

    assertTrue(isRetired("a", "c", 100));
  }

  @Test
  void aLiveNodeIsNeverRetired() {
    bench.put("c", "x", "1");
    bench.advance(RETENTION.multipliedBy(3));
    assertEquals(Map.of(), vector("a").retired());
    assertEquals(Map.of(), vector("c").retired());
  }

  @Test
  void theLastIncarnationOfANodeIsNeverRetired() {
    bench.put("c", "x", "1");
    assertTrue(bench.converges(SOON));
    cutOff("c");
    bench.advance(RETENTION.multipliedBy(2));
    assertFalse(isRetired("a", "c", 100), "the node is still a member");
    bench.forget("c");
    bench.advance(RETENTION.multipliedBy(3));
    assertFalse(isRetired("a", "c", 100), "the node was away during this time");
    bench.setIncarnation("c", 101);
    bench.start("c");
    bench.connectAll();
    bench.advance(RETENTION.plus(SLACK));
    assertTrue(isRetired("a", "c", 100));
    assertTrue(isRetired("b", "c", 100));
  }

  /**
   * Node b returns within the retention time, with more changes of the incarnation than the others
   * had.
   */
  @Test
  void changesOfANodeThatReturnsInTimeAreKept() {
    bench.disconnect("c", "a");
    bench.disconnect("b", "a");
    bench.put("c", "x", "only b has it");
    bench.advance(SOON);
    cutOff("c");
    bench.forget("c");
    OverlayBenchAway away = new OverlayBenchAway("b");
    bench.setIncarnation("c", 101);
    bench.start("c");
    bench.start("d");
    bench.connectAll();
    bench.advance(RETENTION.minusSeconds(10));
    away.comeBack();
    bench.connectAll();
    bench.advance(SLACK);
    assertEquals("only b has it", bench.text("a", "x"));
    assertFalse(
        isRetired("a", "c", 100), "its counter has increased, so the retention time starts again");
    bench.advance(RETENTION.plus(SLACK));
    assertTrue(isRetired("a", "c", 100));
    assertEquals("only b has it", bench.text("d", "x"));
    assertTrue(bench.isConverged());
  }

  /** A node that is not in the list of members for a while, because it was forgotten. */
  private final class OverlayBenchAway {
    private final String node;
    private final TacticalOverlay overlay;

    OverlayBenchAway(String node) {
      this.node = node;
      cutOff(node);
      this.overlay = bench.overlays.remove(node);
    }

    void comeBack() {
      bench.overlays.put(node, overlay);
    }
  }

  @Test
  void timeInWhichAProcessWasSuspendedDoesNotCount() {
    bench.put("c", "x", "1");
    assertTrue(bench.converges(SOON));
    restart("c", 101);
    assertTrue(bench.converges(SOON));
    bench.advance(Duration.ofSeconds(20));
    bench.setStopped("a", true);
    bench.setStopped("b", true);
    bench.setStopped("c", true);
    bench.advance(RETENTION.multipliedBy(2));
    for (String node : List.of("a", "b", "c")) {
      bench.setStopped(node, false);
    }
    bench.advance(Duration.ofSeconds(20));
    assertFalse(isRetired("a", "c", 100));
    bench.advance(RETENTION.plus(SLACK));
    assertTrue(isRetired("a", "c", 100));
  }

  private void retireIncarnationOfC() {
    bench.put("c", "x", "of 100");
    bench.put("c", "y", "of 100");
    assertTrue(bench.converges(SOON));
    restart("c", 101);
    bench.advance(RETENTION.plus(SLACK));
    assertTrue(isRetired("a", "c", 100) && isRetired("b", "c", 100) && isRetired("c", "c", 100));
    bench.sent.clear();
  }

  @Test
  void aNewMemberPullsASnapshot() {
    retireIncarnationOfC();
    bench.start("d");
    bench.connectAll();
    assertTrue(bench.converges(SOON));
    assertTrue(bench.countSent(OverlayMessage.Range.class) > 0);
    assertEquals("of 100", bench.text("d", "x"));
    assertEquals(vector("a").retired(), vector("d").retired());
    bench.sent.clear();
    bench.advance(ANTI_ENTROPY.multipliedBy(3));
    assertEquals(0, bench.countSent(OverlayMessage.Range.class), "once");
    assertEquals(0, bench.countSent(OverlayMessage.Offer.class));
    bench.put("d", "x", "of d");
    assertTrue(bench.converges(SOON));
    assertEquals(0, bench.countSent(OverlayMessage.Range.class));
  }

  /** Its store is outdated: removed entries do not come back, and its own writes are not lost. */
  @Test
  void aMemberThatWasAwayDuringARetirementPullsASnapshot() {
    bench.put("c", "x", "of 100");
    bench.put("c", "y", "of 100");
    assertTrue(bench.converges(SOON));
    OverlayBenchAway away = new OverlayBenchAway("b");
    assertTrue(bench.remove("a", "x"));
    away.overlay.put(
        bench.now("b"), OverlayKind.ENTITY, "z", OverlayBench.value("of b"), WriteCallback.IGNORED);
    restart("c", 101);
    bench.advance(RETENTION.plus(SLACK));
    assertTrue(isRetired("a", "c", 100));
    away.comeBack();
    bench.connectAll();
    assertTrue(bench.converges(SOON));
    for (String node : List.of("a", "b", "c")) {
      assertNull(bench.text(node, "x"));
      assertEquals("of 100", bench.text(node, "y"));
      assertEquals("of b", bench.text(node, "z"));
    }
  }

  /**
   * Both have reported the same counter, but the snapshot that one then merges has more changes.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMergedRetirementIsNotAdopted(boolean empty) {
    bench.put("c", "early", "of 100");
    assertTrue(bench.converges(SOON));
    CausalStore<OverlayKey, Value.Dictionary> copy = empty ? CausalStore.empty() : store("a");
    retireIncarnationOfC();
    bench.start("restored", copy);
    bench.start("parked", copy);
    bench.connect("restored", "parked");
    bench.advance(SOON);
    bench.connect("restored", "a");
    assertTrue(bench.converges(SLACK));
    for (String node : bench.overlays.keySet()) {
      assertEquals("of 100", bench.text(node, "x"), node);
    }
  }

  @Test
  void bothSidesPullIfEachHasRetiredSomethingElse() {
    for (String node : List.of("d", "e")) {
      bench.setIncarnation(node, 100);
      bench.start(node);
    }
    bench.connectAll();
    bench.put("d", "x", "of d");
    bench.put("e", "y", "of e");
    assertTrue(bench.converges(SOON));
    TacticalOverlay b = bench.overlays.get("b");
    TacticalOverlay a = bench.overlays.get("a");
    TacticalOverlay c = bench.overlays.get("c");
    bench.disconnect("a", "b");
    bench.disconnect("a", "e");
    bench.disconnect("a", "c");
    bench.disconnect("b", "d");
    bench.disconnect("b", "c");
    bench.disconnect("c", "d");
    bench.disconnect("c", "e");
    bench.disconnect("d", "e");
    // One partition is a and d, where e restarted without stored state; the other is b and e, where
    // d did.
    TacticalOverlay e = bench.overlays.get("e");
    TacticalOverlay d = bench.overlays.get("d");
    bench.overlays.keySet().retainAll(List.of("a", "d"));
    bench.setIncarnation("e", 101);
    bench.start("e");
    bench.connectAll();
    bench.advance(RETENTION.plus(SLACK));
    assertTrue(isRetired("a", "e", 100));
    assertFalse(isRetired("a", "d", 100));
    cutOff("a");
    cutOff("e");
    bench.overlays.clear();
    bench.comeBack("b", b, 100);
    bench.comeBack("e", e, 100);
    bench.setIncarnation("d", 101);
    bench.start("d");
    bench.connectAll();
    bench.advance(RETENTION.plus(SLACK));
    assertTrue(isRetired("b", "d", 100));
    cutOff("b");
    cutOff("e");
    bench.overlays.clear();
    bench.overlays.putAll(Map.of("a", a, "b", b, "c", c));
    bench.connectAll();
    assertTrue(bench.converges(Duration.ofSeconds(10)));
    assertTrue(isRetired("a", "d", 100) && isRetired("c", "e", 100));
    assertEquals("of d", bench.text("b", "x"));
    assertEquals("of e", bench.text("a", "y"));
    assertEquals(0, a.divergences() + b.divergences());
    assertTrue(d.snapshot().size() > 0);
  }

  /** Its clock was set back, so the others have retired its incarnation before it began. */
  @Test
  void aNodeWithARetiredIncarnationRepeatsItsWrites() {
    bench.put("c", "x", "of 100");
    bench.put("c", "y", "of 100");
    bench.put("a", "z", "of a");
    assertTrue(bench.converges(SOON));
    CausalStore<OverlayKey, Value.Dictionary> kept = store("c");
    restart("c", 101);
    bench.advance(RETENTION.plus(SLACK));
    assertTrue(isRetired("a", "c", 100));
    cutOff("c");
    bench.setIncarnation("c", 50);
    bench.start("c", kept);
    bench.put("c", "new", "of 50");
    bench.put("c", "z", "of 50");
    assertTrue(bench.remove("c", "x"));
    bench.put("c", "gone", "of 50");
    assertTrue(bench.remove("c", "gone"));
    bench.connectAll();
    assertTrue(bench.converges(SOON));
    for (String node : List.of("a", "b", "c")) {
      assertEquals("of 50", bench.text(node, "new"), node);
      assertEquals("of 50", bench.text(node, "z"), node);
      assertNull(bench.text(node, "x"), node);
      assertEquals("of 100", bench.text(node, "y"), node);
      assertNull(bench.text(node, "gone"), node);
      assertEquals(0, bench.overlays.get(node).divergences(), node);
    }
    assertTrue(vector("c").latestIncarnation("c").orElseThrow() > 100);
  }
}
