package dev.starling.testkit.data;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.VirtualSwarm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One wrong clock removes no entry for other nodes, and expired entries still leave the store. */
@Tag("slow")
class ExpiryClocksTest {
  /** More than the lives that a new connection begins with. */
  private static final int ENTRIES = 400;

  private static final Duration TTL = ofMinutes(5);

  private final VirtualSwarm swarm = new VirtualSwarm(1, true, Quorum.ONE);

  @AfterEach
  void endTasks() {
    swarm.nodes().forEach(swarm::kill);
  }

  private void start(Consumer<SwarmBuilder> settings, String... nodes) {
    swarm.add(nodes);
    for (String node : nodes) {
      swarm.configure(node, settings.andThen(it -> it.dataDirectory(Path.of("data"))));
    }
    swarm.start(nodes);
    swarm.advance(ofSeconds(15));
  }

  private void startVoters() {
    start(it -> it.quorum(Quorum.majorityOf(3)), "a", "b", "c");
  }

  private SharedMap<String, String> map(String node) {
    return swarm.node(node).map("m", String.class, String.class);
  }

  private void write(String node) {
    write(node, "k", "first");
  }

  private void write(String node, String prefix, String value) {
    List<CompletableFuture<?>> puts = new ArrayList<>();
    for (int i = 0; i < ENTRIES; i++) {
      puts.add(map(node).put(prefix + i, value, TTL).toCompletableFuture());
      swarm.advance(ofMillis(1));
    }
    swarm.advance(ofSeconds(10));
    assertTrue(puts.stream().allMatch(put -> put.isDone() && !put.isCompletedExceptionally()));
  }

  private void isolate(String node) {
    swarm.nodes().stream().filter(it -> !it.equals(node)).forEach(it -> swarm.cut(node, it));
  }

  private void restart(String node, Duration step) {
    swarm.kill(node);
    swarm.stepClock(node, step);
    swarm.start(node);
  }

  private int stored(String node) {
    return swarm.node(node).overlay().snapshot().size();
  }

  private void assertAllLiveAndThenExpire() {
    swarm.nodes().forEach(node -> assertEquals(ENTRIES, map(node).size(), node));
    swarm.advance(TTL);
    swarm.nodes().forEach(node -> assertEquals(0, stored(node), node));
  }

  @ParameterizedTest
  @CsvSource({"a, 0", "a, 20", "c, 9", "c, 120"})
  void aVoterThatRestartsAheadRemovesNothingWheneverItMeetsTheOthers(String writer, int seconds) {
    startVoters();
    write(writer);
    isolate("c");
    for (int start = 0; start < 2; start++) {
      restart("c", ofHours(1));
      swarm.advance(ofSeconds(seconds / 2));
    }
    swarm.healAll();
    swarm.advance(ofSeconds(45));
    assertAllLiveAndThenExpire();
  }

  @ParameterizedTest
  @ValueSource(ints = {50, 3_600})
  void oneOfTwoNodesThatRestartsAheadEndsNothingEarly(int seconds) {
    start(it -> {}, "a", "b");
    write("a");
    restart("a", ofSeconds(seconds));
    swarm.advance(TTL.minusSeconds(40));
    assertAllLiveAndThenExpire();
  }

  @Test
  void aLeaderThatIsAheadAndReachesOneVoterGivesNoClaimTwice() {
    startVoters();
    write("a");
    swarm.kill("c");
    restart("a", ofHours(1));
    swarm.advance(ofSeconds(20));
    restart("b", Duration.ZERO);
    swarm.advance(ofSeconds(20));
    assertEquals(Role.COMMANDER, swarm.node("a").topology().role());

    for (int i = 0; i < ENTRIES; i++) {
      assertEquals(Optional.of("first"), map("b").putIfAbsent("k" + i, "second"));
    }
  }

  @ParameterizedTest
  @CsvSource({"base, base", "leaf, leaf", "base, leaf"})
  void aBaseOrLeafThatRestartsAheadRemovesNothingForTheOther(String writer, String wrong) {
    start(it -> {}, "base");
    start(it -> it.leaf(true), "leaf");
    write(writer);
    isolate("leaf");
    restart(wrong, ofHours(1));
    swarm.advance(ofSeconds(30));
    assertEquals(0, map(wrong).size(), "they are hidden");
    swarm.healAll();
    swarm.advance(ofSeconds(90));

    assertTrue(swarm.isFullyConnected());
    assertEquals(ENTRIES, map(wrong.equals("base") ? "leaf" : "base").size());
  }

  @Test
  void aLeafRemovesNothingByTheClockOfItsOnlyBase() {
    start(it -> {}, "a", "b");
    start(it -> it.leaf(true), "leaf");
    write("b");
    isolate("b");
    restart("a", ofHours(1));
    restart("leaf", Duration.ZERO);
    swarm.advance(ofSeconds(60));
    swarm.healAll();
    swarm.advance(ofSeconds(60));
    assertEquals(ENTRIES, map("b").size());
  }

  @Test
  void entriesThatWereWrittenWithAClockBehindSurviveTheRestartOfEachNode() {
    startVoters();
    isolate("c");
    restart("c", ofHours(-1));
    swarm.advance(ofSeconds(15));
    write("c");
    swarm.healAll();
    swarm.advance(ofSeconds(45));
    for (String node : List.of("a", "b", "c")) {
      restart(node, Duration.ZERO);
      swarm.advance(ofSeconds(20));
    }
    assertAllLiveAndThenExpire();
  }

  @Test
  void aSwarmRemovesWhatHasExpiredDuringAStopOnceItsClocksHaveMet() {
    start(it -> {}, "a", "b");
    write("a");
    swarm.nodes().forEach(swarm::kill);
    swarm.advance(TTL);
    swarm.start("a");
    swarm.advance(ofSeconds(30));
    assertEquals(List.of(0, ENTRIES), List.of(map("a").size(), stored("a")));

    swarm.start("b");
    swarm.advance(ofSeconds(20));
    assertEquals(List.of(0, 0), List.of(stored("a"), stored("b")));
  }

  @Test
  void aNodeThatHasNeverMetAnotherRemovesByItsOwnClock() {
    start(it -> {}, "a");
    write("a");
    restart("a", TTL);
    swarm.advance(ofSeconds(11));
    assertEquals(0, stored("a"));
  }

  @Test
  void aNodeThatStaysAloneRemovesEntriesAfterTheirWholeTimeToLive() {
    start(it -> {}, "a", "b");
    write("a");
    swarm.kill("b");
    restart("a", ofHours(1));
    swarm.advance(TTL.minusSeconds(10));
    assertEquals(List.of(0, ENTRIES), List.of(map("a").size(), stored("a")));
    swarm.advance(ofSeconds(20));
    assertEquals(0, stored("a"));
  }

  @Test
  void aLoneNodeShowsEntriesAgainWhenItsClockIsCorrected() {
    start(it -> {}, "a", "b");
    write("a");
    swarm.kill("b");
    restart("a", ofHours(1));
    swarm.advance(ofSeconds(30));
    swarm.stepClock("a", ofHours(-1));
    swarm.advance(ofSeconds(2));
    assertEquals(ENTRIES, map("a").size());
  }

  /** Restarts the only node that is left, and returns what its subscriber then gets. */
  private List<String> changesAfterRestart(Duration step) {
    start(it -> {}, "a", "b");
    map("a").put("k", "first", TTL).toCompletableFuture().join();
    swarm.kill("b");
    restart("a", step);
    List<String> changes = new ArrayList<>();
    map("a").subscribe(change -> changes.add(change.before() + " to " + change.after()));
    return changes;
  }

  @ParameterizedTest
  @CsvSource({"240, 60", "3600, 10"})
  void aSubscriberOnALoneNodeHearsOfAnExpiryOnceAndOnTime(int stepSeconds, int seconds) {
    List<String> changes = changesAfterRestart(ofSeconds(stepSeconds));
    swarm.advance(ofSeconds(seconds));
    assertEquals(List.of("first to null"), changes);
    assertEquals(1, stored("a"));

    swarm.advance(TTL);
    assertEquals(List.of("first to null"), changes);
    assertEquals(0, stored("a"));
  }

  @Test
  void aSubscriberHearsOfAnEntryAgainWhenTheClockIsCorrected() {
    List<String> changes = changesAfterRestart(ofHours(1));
    swarm.advance(ofSeconds(10));
    swarm.stepClock("a", ofHours(-1));
    swarm.advance(ofSeconds(2));
    assertEquals(List.of("first to null", "null to first"), changes);

    swarm.advance(TTL);
    assertEquals(List.of("first to null", "null to first", "first to null"), changes);
  }

  @Test
  void aWriteOverAHiddenEntryIsAnAdditionForSubscribers() {
    List<String> changes = changesAfterRestart(ofHours(1));
    swarm.advance(ofSeconds(10));
    map("a").put("k", "second").toCompletableFuture().join();
    swarm.advance(TTL);
    assertEquals(List.of("first to null", "null to second"), changes);
    assertEquals(Optional.of("second"), map("a").get("k"));
  }

  @Test
  void aWrongClockEndsNoClaimInANearlyFullStore() {
    start(it -> it.quorum(Quorum.majorityOf(3)).storeMemory(1 << 20), "a", "b", "c");
    SharedMap<String, String> claims = map("a").expireAfterWrite(ofMinutes(30));
    IntStream.range(0, 87).forEach(i -> claims.putIfAbsent("order-" + i, "x".repeat(9_700)));
    swarm.advance(ofSeconds(8));
    isolate("c");
    restart("c", ofHours(1));
    swarm.advance(ofSeconds(15));
    assertEquals(0, map("c").size(), "they are hidden");
    swarm
        .node("c")
        .map("status", String.class, String.class)
        .put("c", "up")
        .toCompletableFuture()
        .join();
    swarm.advance(ofSeconds(5));
    swarm.healAll();
    swarm.advance(ofSeconds(40));
    assertEquals(87, map("a").size());
  }

  /** The entries of the first start take over half of the store, and seem to have expired. */
  @Test
  void aStoreWithoutAConfirmedTimeRefusesWritesUntilItHasHadItsEntriesForTheirLife() {
    start(it -> it.storeMemory(1 << 20), "a", "b");
    swarm.kill("b");
    write("a", "first-", "x".repeat(1_200));
    restart("a", TTL);
    swarm.advance(ofSeconds(15));
    Throwable why =
        assertThrows(
            CompletionException.class,
            () -> {
              for (int i = 0; i < ENTRIES; i++) {
                map("a").put("second-" + i, "x".repeat(1_200), TTL).toCompletableFuture().join();
              }
            });
    assertEquals(OverlayException.Reason.FULL, ((OverlayException) why.getCause()).reason());
    assertTrue(why.getMessage().contains(ENTRIES + " entries have expired only by"), why::toString);
    swarm.advance(TTL.plusSeconds(5));
    write("a", "third-", "x".repeat(1_200));
  }
}
