package dev.starling.testkit;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;
import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.swarm.Dispatch;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.support.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the log tells a program that loses data or messages without noticing. */
@Isolated
class FirstWarningsTest {
  private static final String UNREAD = "has not read this outcome";
  private static final String EARLY = "before the data";

  private final VirtualSwarm swarm = new VirtualSwarm(1);
  private final Logger logger = Logger.getLogger("dev.starling");
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final StreamHandler handler =
      new StreamHandler() {
        @Override
        public synchronized void publish(LogRecord entry) {
          lines.add(new SimpleFormatter().formatMessage(entry));
        }
      };

  @BeforeEach
  void start() throws Exception {
    logger.addHandler(handler);
    swarm.add("a", "b");
    swarm.start("a", "b");
    swarm.advance(ofSeconds(10));
    take("");
  }

  @AfterEach
  void stop() {
    logger.removeHandler(handler);
  }

  /** Lets some time pass, and returns the new lines with a text. */
  private List<String> take(String part) throws Exception {
    swarm.advance(ofSeconds(10));
    BackgroundLogger.of("dev.starling").log(System.Logger.Level.INFO, "so far");
    Await.until("the log is written", () -> lines.contains("so far"));
    List<String> found = lines.stream().filter(line -> line.contains(part)).toList();
    lines.clear();
    return found;
  }

  private void assertOne(String kind, String pattern) throws Exception {
    List<String> found = take(kind);
    assertEquals(1, found.size(), found.toString());
    assertTrue(found.get(0).matches(".*" + pattern + ".*"), found.get(0));
  }

  private Dispatch send(Priority priority) {
    return swarm.node("a").comms().send("b", Value.of(1), priority);
  }

  private void put(String node) {
    swarm.node(node).map("m", String.class, Integer.class).put("k", 1).toCompletableFuture().join();
  }

  /** Returns before the data are there, as the start of a leaf does. */
  private VirtualNode restart() {
    swarm.leave("b");
    swarm.world().start("b");
    return swarm.node("b");
  }

  @Test
  void anEarlyReadIsNamedButAnEarlyWriteIsNoRead() throws Exception {
    put("a");
    swarm
        .node("a")
        .overlay()
        .updateEntity("e", new Value.Dictionary(Map.of()))
        .toCompletableFuture()
        .join();
    assertTrue(restart().map("m", String.class, Integer.class).get("k").isEmpty());
    assertOne(EARLY, "map m .*awaitData");
    assertTrue(restart().overlay().snapshot().entities().isEmpty());
    assertOne(EARLY, "overlay \\(entity\\)");

    assertEquals(0, restart().overlay().snapshot().store().size());
    put("b");
    assertEquals(List.of(), take(EARLY));
  }

  @Test
  void aWatchReadsTooEarlyOnlyIfItsProgramWaitsForTheLoad() throws Exception {
    put("a");
    List<String> keys = new CopyOnWriteArrayList<>();
    var unused = restart().map("m", String.class, Integer.class).watch(it -> keys.add(it.key()));
    assertEquals(List.of(), take(EARLY));
    assertEquals(List.of("k"), keys);

    restart()
        .map("m", String.class, Integer.class)
        .watch(it -> {})
        .loaded()
        .toCompletableFuture()
        .join();
    assertOne(EARLY, "map m .*awaitData");
  }

  @Test
  void aChosenQuorumOfOneIsNoReasonToWarn() throws Exception {
    swarm.configure("b", node -> node.quorum(Quorum.ONE));
    restart().lock("n").acquire(ofSeconds(10)).close();
    swarm.node("b").map("m", String.class, Integer.class).update("k", old -> 1);
    assertEquals(List.of(), take("voters"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"own", "disk"})
  void aReadAfterWhichNothingArrivesHasMissedNothing(String source) throws Exception {
    if (source.equals("disk")) {
      swarm.configure("b", node -> node.dataDirectory(Path.of("data")));
      restart();
      put("a");
    }
    take("");
    var map = restart().map("m", String.class, Integer.class);
    var unused = map.put("k", 1);
    assertEquals(1, map.size());
    assertEquals(List.of(), take(EARLY));
  }

  @ParameterizedTest
  @ValueSource(strings = {"lock", "shard", "counter"})
  void holdersAndSubscribersNeedNotWaitForADistantMember(String reader) throws Exception {
    VirtualSwarm busy = new VirtualSwarm(1, true, Quorum.majorityOf(3));
    busy.add("a", "b", "c", "d");
    busy.link("c", "d").roundTrip(Duration.ofMillis(200));
    busy.start("a", "b", "c");
    busy.node("c").setTag("zone", "far");
    busy.node("a").counter("n").add(1).toCompletableFuture().join();
    busy.advance(ofSeconds(10));
    for (int round = 0; round < 2; round++) {
      busy.start("d");
      VirtualNode node = busy.node("d");
      List<Long> seen = new CopyOnWriteArrayList<>();
      switch (reader) {
        case "lock" -> {
          try (var unused = node.lock("l").acquire(ofSeconds(30))) {
            seen.add(node.counter("n").value());
          }
        }
        case "shard" ->
            node.shards("g", 1).whileOwner((shard, term) -> seen.add(node.counter("n").value()));
        default -> node.counter("n").subscribe(seen::add);
      }
      for (int i = 0; i < 100; i++) {
        var unused = busy.node("a").counter("n").add(1);
        busy.advance(Duration.ofMillis(50));
      }
      assertFalse(seen.isEmpty());
      assertEquals(List.of(), take(EARLY));
      node.close();
      busy.advance(ofSeconds(2));
    }
  }

  @Test
  void rejectedCriticalMessagesAreLoggedOnceAMinute() throws Exception {
    swarm.leave("b");
    for (int round = 0; round < 2; round++) {
      swarm.advance(ofSeconds(60));
      for (int i = 0; i < 2_000; i++) {
        send(Priority.CRITICAL);
      }
      assertOne(UNREAD, "CRITICAL message to b .*waitForAbsent.*outbox");
    }
  }

  @Test
  void aProgramThatReadsAFailureGetsNoLine() throws Exception {
    swarm.leave("b");
    swarm.advance(ofSeconds(1));
    send(Priority.CRITICAL).outcome().toCompletableFuture().join();
    var unused = send(Priority.HIGH).completion().thenAccept(outcome -> {});
    assertEquals(List.of(), take(UNREAD));
  }

  @Test
  void theFirstOutcomeDoesNotShowALaterExpiry() throws Exception {
    swarm.cut("a", "b");
    assertEquals(SendOutcome.SENT, send(Priority.CRITICAL).outcome().toCompletableFuture().join());
    swarm.advance(ofSeconds(60));
    assertOne(UNREAD, "CRITICAL message to b .*EXPIRED");
  }

  @Test
  void aPoorLinkIsNamedForMessagesAndTopics() throws Exception {
    swarm.node("b").topic("news", Integer.class).subscribe(value -> {});
    swarm.link("a", "b").roundTrip(Duration.ofMillis(300));
    swarm.advance(ofSeconds(90));
    send(Priority.NORMAL);
    assertOne(UNREAD, "NORMAL message to b .*HIGH");
    var unused = swarm.node("a").topic("news", Integer.class).publish(1, Priority.LOW);
    send(Priority.NORMAL);
    assertOne(UNREAD, "LOW message to b on the topic news");
  }

  @Test
  void strictListsTheUnmetItemsOfTheChecklistInOneWarning() throws Exception {
    String audit = "checklist for production";
    restart();
    put("b");
    assertEquals(List.of(), take(audit));

    swarm.configure("b", SwarmBuilder::strict);
    restart();
    assertOne(audit, "--voters.*--data-dir.*--swarm.*TLS");

    swarm.configure(
        "b", node -> node.quorum(Quorum.majorityOf(3)).dataDirectory(Path.of("d")).swarmName("s"));
    restart();
    assertOne(audit, "production: it accepts connections without TLS");

    swarm.add("c@127.0.0.1");
    swarm.configure(
        "c@127.0.0.1", node -> node.strict().leaf(true).dataDirectory(Path.of("d")).swarmName("s"));
    swarm.start("c@127.0.0.1");
    assertEquals(List.of(), take(audit));
  }

  @Test
  void strictJudgesByTheListenAddressBeforeTheName() throws Exception {
    swarm.add("open@127.0.0.1", "closed@depot");
    swarm.configure("open@127.0.0.1", node -> node.strict().listen("0.0.0.0"));
    swarm.configure("closed@depot", node -> node.strict().listen("::1"));
    swarm.start("open@127.0.0.1", "closed@depot");
    assertOne("without TLS", "open@127.0.0.1 does not meet");
  }
}
