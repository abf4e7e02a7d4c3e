package dev.starling.testkit.data;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.LockException;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Problem;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.overlay.StampedWrites;
import dev.starling.core.overlay.WriteCallback;
import dev.starling.core.overlay.store.AtomicEntries;
import dev.starling.core.overlay.store.Head;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.Write;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.world.CoreInput;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Plants what leaders of 0.11 and 0.12 have stored. {@code StoredAtomicTest} has real files. */
class StoredTermsTest {
  private static final List<String> VOTERS = List.of("a", "b", "c");

  private final VirtualSwarm swarm = new VirtualSwarm(1, true, Quorum.majorityOf(3));

  @BeforeEach
  void elect() {
    swarm.add("a", "b", "c", "truck");
    swarm.configure("truck", it -> it.leaf(true));
    for (String node : List.of("a", "b", "c", "truck")) {
      swarm.configure(node, it -> it.dataDirectory(Path.of("data")).forgetAfter(ofMinutes(10)));
      swarm.start(node);
      swarm.advance(ofSeconds(1));
    }
    swarm.advance(ofSeconds(15));
    assertEquals("a", leader());
  }

  @AfterEach
  void endTasks() {
    swarm.nodes().forEach(swarm::kill);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 600})
  void onceTheLeaderIsBackWithItsDiskNobodyElseIsAwaited(int keys) {
    swarm.cutPower("truck");
    crashWithLateWrites(keys);
    assertRefused("Start a with its data directory, or wait for 10 min");

    swarm.start("a");

    swarm.node("a").sync();
    assertSettlesWith(Map.of(), VOTERS);
  }

  @Test
  void aWriteAfterTheRemovalStaysAlthoughTheVoidOneHasAHigherTimestamp() {
    crashWithLateWrites(1);
    var _ = map("c").put("k0", 7);
    swarm.advance(ofSeconds(1));

    swarm.start("a");

    assertSettlesWith(Map.of("k0", 7), VOTERS);
  }

  @Test
  void withoutThatDiskTheLeafThatHasTheLateWriteIsAwaited() {
    crashWithLateWrites(1);
    worldOf(swarm).disks().lose("a");
    swarm.start("a");
    swarm.advance(ofSeconds(5));
    assertRefused("so start truck, or wait for 10 min");

    swarm.start("truck");
    swarm.advance(ofSeconds(10));

    assertSettlesWith(Map.of(), List.of("a", "b", "c", "truck"));
  }

  @Test
  void aRestartWithWhatOthersHaveSentIsNoReturnOfThatDisk() {
    crashWithLateWrites(1);
    worldOf(swarm).disks().lose("a");
    swarm.start("a");
    swarm.advance(ofSeconds(10));
    swarm.kill("a");
    swarm.start("a");
    swarm.advance(ofSeconds(10));
    assertRefused("so start truck, or wait for 9 min");

    swarm.start("truck");
    swarm.advance(ofSeconds(10));

    assertSettlesWith(Map.of(), List.of("a", "b", "c", "truck"));
  }

  @Test
  void afterALongStopOfAllNodesTheOldLeaderNeedNotStartFirst() {
    crashWithLateWrites(1);
    swarm.kill("b");
    swarm.kill("c");
    swarm.advance(ofMinutes(30));
    swarm.start("b", "c");
    swarm.advance(ofSeconds(30));

    swarm.start("a");

    assertSettlesWith(Map.of(), VOTERS);
  }

  @Test
  void theWaitEndsAfterForgetAfterWhoeverLeads() {
    Duration end = swarm.elapsed().plusMinutes(10);
    crashWithLateWrites(1);
    swarm.advance(ofMinutes(6));
    swarm.kill("b");
    swarm.kill("c");
    swarm.start("b", "c");
    swarm.advance(end.minus(swarm.elapsed()).minusSeconds(5));
    assertRefused("Start a with its data directory, or wait for 1 min");

    swarm.advance(ofSeconds(7));

    assertSettlesWith(Map.of(), List.of("b", "c"));
  }

  @ParameterizedTest
  @CsvSource({"nothing, 2", "closed head, 1", "higher epoch, 1"})
  void aProposalIsAdoptedUnlessAnOlderLeaderHasFollowed(String planted, int value) {
    map("a").update("k0", _ -> 1);
    swarm.advance(ofSeconds(1));
    assertThrows(
        OutcomeUnknownException.class,
        () ->
            map("a")
                .update(
                    "k0",
                    _ -> {
                      List.of("b", "c", "truck").forEach(swarm::cutPower);
                      return 2;
                    }));
    assertTrue(store("a").atomicEntries().hasProposals());
    Head head =
        Objects.requireNonNull(
            store("a").atomicEntries().head(worldOf(swarm).requireProcess("a").now()));
    if (planted.equals("closed head")) {
      Value.Dictionary closed = new Head(head.writer(), head.adopted(), true).toStored();
      plant("a", new Item(AtomicEntries.HEAD, 1, closed, 0, null));
    } else if (planted.equals("higher epoch")) {
      plantTerm("a", head.ballot() + 1, false);
    }
    swarm.advance(ofSeconds(1));
    swarm.kill("a");

    swarm.start("a", "b");

    assertEquals(value, map("b").update("k0", ofMinutes(1), Optional::orElseThrow));
  }

  /**
   * In its open term, a writes the keys again and crashes. Only the truck gets that, and is parked.
   * In the next term, b removes the keys and leaves markers.
   */
  private void crashWithLateWrites(int keys) {
    for (int i = 0; i < keys; i++) {
      var _ = map("a").put("k" + i, 1);
    }
    swarm.advance(ofSeconds(1));
    plantTerm("a", 1, true);
    swarm.advance(ofSeconds(5));
    swarm.cut("truck", "b");
    swarm.cut("truck", "c");
    swarm.advance(ofSeconds(20));
    swarm.cut("a", "b");
    swarm.cut("a", "c");
    long lateStamp = 0;
    for (int i = 0; i < keys; i++) {
      Write<OverlayKey, Value.Dictionary> old = Objects.requireNonNull(store("a").shown(key(i)));
      lateStamp = (old.stamp() + (1L << 40)) | 0x800f;
      plant("a", new Item(key(i), lateStamp, old.value(), 0, null));
    }
    swarm.advance(ofSeconds(10));
    if (swarm.node("truck").isAlive()) {
      assertEquals(lateStamp, Objects.requireNonNull(store("truck").shown(key(keys - 1))).stamp());
      swarm.cutPower("truck");
    }
    swarm.cutPower("a");
    for (String other : List.of("b", "c")) {
      swarm.heal("a", other);
      swarm.heal("truck", other);
    }
    plantTerm("b", 2, false);
    for (int i = 0; i < keys; i++) {
      OverlayKey marker =
          new OverlayKey(OverlayKind.ANNOTATION, "\037v" + key(i).id().substring(2));
      plant("b", Item.removal(key(i), 0));
      plant("b", new Item(marker, 2, Value.map(Map.of()), 0, null));
    }
    swarm.advance(ofSeconds(15));
    assertEquals(Map.of(), map("b").entries());
  }

  private void assertRefused(String cure) {
    String text = assertThrows(LockException.class, () -> map("c").take("x")).toString();
    assertTrue(text.contains("because a has crashed") && text.endsWith(cure), text);
    assertEquals(1, problems().size());
    assertTrue(problems().getFirst().text().endsWith(cure), problems().toString());
  }

  private void assertSettlesWith(Map<String, Integer> entries, List<String> nodes) {
    SharedMap<String, Integer> other = swarm.node("c").map("other", String.class, Integer.class);
    swarm
        .node("c")
        .transact(tx -> {
          tx.put(other, "x", 1);
          return true;
        });
    swarm.advance(ofSeconds(10));
    for (String node : nodes) {
      assertEquals(entries, map(node).entries(), node);
      assertEquals(Set.of(), store(node).atomicEntries().markers(), node);
      assertEquals(2, store(node).atomicEntries().terms().size(), "the notes are gone");
    }
    assertEquals(List.of(), problems());
  }

  private List<Problem> problems() {
    return swarm.node(leader()).problems().stream()
        .filter(problem -> problem.code().equals("old-leader-awaited"))
        .toList();
  }

  private String leader() {
    return swarm.node("c").topology().commander().orElseThrow().node();
  }

  private SharedMap<String, Integer> map(String node) {
    return swarm.node(node).map("m", String.class, Integer.class);
  }

  private static OverlayKey key(int number) {
    return new SharedKey(SharedKind.MAP, "m", "k" + number).toOverlayKey();
  }

  private StampedWrites store(String node) {
    return worldOf(swarm).requireProcess(node).core().overlay().stamped();
  }

  private void plantTerm(String node, long epoch, boolean open) {
    Value.Dictionary term =
        Value.map(Map.of("format", Value.of(1), "epoch", Value.of(epoch), "open", Value.of(open)));
    plant(node, new Item(AtomicEntries.termKey(epoch, store(node).self()), 1, term, 0, null));
  }

  private void plant(String node, Item item) {
    worldOf(swarm)
        .requireProcess(node)
        .input(
            CoreInput.of(CoreInput.Kind.WRITE, node),
            (core, now) -> core.overlay().stamped().write(now, item, false, WriteCallback.IGNORED));
  }
}
