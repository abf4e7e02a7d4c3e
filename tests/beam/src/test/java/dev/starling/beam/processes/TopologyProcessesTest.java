package dev.starling.beam.processes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.OverlayNode;
import dev.starling.beam.support.OverlayProcess;
import dev.starling.beam.support.Results;
import dev.starling.beam.support.WallClock;
import dev.starling.erldist.support.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that real processes agree on a commander, and on another one when it dies or is suspended.
 */
@Tag("full")
class TopologyProcessesTest {
  private static final boolean LONG = Boolean.getBoolean("starling.long");
  private static final int RUNS = Integer.getInteger("starling.runs", LONG ? 2 : 1);
  private static final Duration BOUND = Duration.ofSeconds(60);

  private OverlayProcess.Times times = OverlayProcess.Times.SHORT;
  private final List<OverlayProcess> nodes = new ArrayList<>();
  private int epmdPort;
  @TempDir private Path directory;

  /** The parent of the data directories; null if nodes have none. */
  private Path data;

  @AfterEach
  void end() {
    nodes.forEach(OverlayProcess::close);
    nodes.clear();
  }

  private static Stream<Arguments> starts() {
    return LONG
        ? IntStream.of(3, 5, 9)
            .boxed()
            .flatMap(size -> Stream.of(Arguments.of(size, true), Arguments.of(size, false)))
        : Stream.of(Arguments.of(3, true));
  }

  @ParameterizedTest
  @MethodSource("starts")
  void oldestNodeCommandsAndThenTheNextOne(int size, boolean together) throws Exception {
    List<Long> failovers = new ArrayList<>();
    for (int run = 0; run < RUNS; run++) {
      start(size, together, 1);
      assertOldestCommands();
      assertOneCommander();
      failovers.add(killCommander());
      assertOldestCommands();
      assertNeverTwoCommanders();
      end();
    }
    record(
        String.format(
            "%d processes started %s, kill -9 of the commander",
            size, together ? "together" : "one by one"),
        failovers);
  }

  private static IntStream sizes() {
    return LONG ? IntStream.of(3, 5, 9) : IntStream.of(3);
  }

  @ParameterizedTest
  @MethodSource("sizes")
  @Tag("long")
  void resumedCommanderSeesAtOnceThatItWasReplaced(int size) throws Exception {
    List<Long> failovers = new ArrayList<>();
    for (int run = 0; run < RUNS; run++) {
      start(size, true, 1);
      assertOneCommander();
      failovers.add(assertSuspendedCommanderIsReplaced());
      assertNeverTwoCommanders();
      end();
    }
    record(
        String.format(
            "%d processes, kill -STOP of the commander, down after %d ms", size, times.down()),
        failovers);
  }

  private static void record(String what, List<Long> millis) {
    Results.record(
        what + ", " + millis.size() + " runs, until all others agreed on the next, ms",
        millis.stream().sorted().toList().toString());
  }

  @Test
  void resumedCommanderSeesAtOnceThatItWasReplacedWithAQuorum() throws Exception {
    start(3, true, 2);
    assertOneCommander();
    assertSuspendedCommanderIsReplaced();
    killCommander();
  }

  @Test
  @Tag("long")
  void restartedCommanderIsLastInTheJoinOrder() throws Exception {
    start(3, false, 1);
    OverlayProcess first = commander();
    killCommander();
    String second = agreedCommander(nodes);
    joinAndAwait(OverlayProcess.start(alive(first), epmdPort, times));
    assertOneCommander();
    assertEquals(second, agreedCommander(nodes));
    assertLastInJoinOrder(first.name());
  }

  @ParameterizedTest
  @ValueSource(strings = {"-1d", "+1d"})
  @Tag("long")
  void newNodeWithAWrongClockDoesNotTakeOver(String offset) throws Exception {
    WallClock clock = WallClock.off(offset);
    start(2, false, 1);
    String first = agreedCommander(nodes);
    List<OverlayProcess> watching = List.copyOf(nodes);
    watching.forEach(node -> node.act("watch"));
    OverlayProcess newcomer = OverlayProcess.start("late", epmdPort, times, clock);
    long hours =
        Duration.ofMillis(
                Long.parseLong(newcomer.ask("clock")) - Long.parseLong(nodes.get(0).ask("clock")))
            .abs()
            .toHours();
    assertTrue(hours >= 23, "its clock is off by hours: " + hours);
    joinAndAwait(newcomer);
    assertStillOneCommander(watching);
    assertEquals(first, agreedCommander(nodes));
    assertLastInJoinOrder(newcomer.name());
  }

  /**
   * Restarts a voter while the commander is suspended, so that only one other voter can report its
   * votes. It votes if it has stored its votes on disk, and otherwise not.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("long")
  void restartedVoterVotesOnlyIfItHasStoredItsVotes(boolean kept) throws Exception {
    data = directory;
    // A commander that is down no longer counts among the voters that must be asked.
    times = new OverlayProcess.Times(times.ping(), times.suspect(), 600_000, times.antiEntropy());
    // Nodes cannot start while the node that serves EPMD is suspended, so EPMD runs separately.
    try (Epmd epmd = Epmd.start()) {
      start(3, false, 2, epmd.port());
      assertVotesOnlyIf(kept);
    }
  }

  private void assertVotesOnlyIf(boolean kept) throws Exception {
    assertOneCommander();
    OverlayProcess commander = commander();
    long term = Long.parseLong(commander.ask("term"));
    OverlayProcess voter = without(commander).get(0);
    OverlayProcess other = without(commander).get(1);
    commander.signal("-STOP");
    voter.kill();
    nodes.remove(voter);
    data = kept ? directory : directory.resolve("empty");
    OverlayProcess again = launch(alive(voter), 2);
    again.act("connect " + other.name());
    nodes.add(again);
    List<OverlayProcess> two = List.of(again, other);
    if (kept) {
      Await.until(
          "the two have elected another commander",
          BOUND,
          () -> haveOtherCommander(two, commander));
      assertTrue(Long.parseLong(other.ask("term")) > term);
    } else {
      Await.until("the lease has ended", BOUND, () -> haveNoCommander(two));
      Await.throughout("there is no commander", Duration.ofSeconds(5), () -> haveNoCommander(two));
    }
    commander.signal("-CONT");
    Await.until("all follow one", BOUND, () -> isFullMesh() && agreedCommander(nodes) != null);
    assertTrue(Long.parseLong(again.ask("term")) > term);
  }

  private static boolean haveNoCommander(List<OverlayProcess> nodes) {
    return nodes.stream().allMatch(node -> node.ask("commander").equals("none"));
  }

  private static boolean haveOtherCommander(List<OverlayProcess> nodes, OverlayProcess than) {
    String followed = agreedCommander(nodes);
    return followed != null && !followed.equals(than.name());
  }

  private void joinAndAwait(OverlayProcess node) {
    join(node);
    Await.until("all follow one", BOUND, () -> isFullMesh() && agreedCommander(nodes) != null);
  }

  private void assertLastInJoinOrder(String name) {
    for (OverlayProcess node : nodes) {
      assertTrue(node.ask("births").endsWith("," + name), node.name() + " has another join order");
    }
  }

  private static String alive(OverlayProcess node) {
    return node.name().substring(0, node.name().indexOf('@'));
  }

  /** Returns the milliseconds until the others agreed on another commander. */
  private long assertSuspendedCommanderIsReplaced() throws Exception {
    OverlayProcess commander = commander();
    List<OverlayProcess> others = without(commander);
    commander.signal("-STOP");
    long stopNanos = System.nanoTime();
    Await.until(
        "the others have elected another commander",
        BOUND,
        () -> haveOtherCommander(others, commander));
    long tookMillis = (System.nanoTime() - stopNanos) / 1_000_000;
    CompletableFuture<String> firstRead = commander.askLater("commander");
    commander.signal("-CONT");
    assertNotEquals(commander.name(), firstRead.get(30, TimeUnit.SECONDS));
    Await.until("all have the same commander again", BOUND, () -> agreedCommander(nodes) != null);
    return tookMillis;
  }

  /** Checks that no two nodes considered themselves the commander at the same time. */
  private void assertNeverTwoCommanders() {
    for (OverlayProcess one : nodes) {
      for (OverlayProcess other : without(one)) {
        for (OverlayNode.CommandPeriod period : periods(one)) {
          for (OverlayNode.CommandPeriod otherPeriod : periods(other)) {
            assertFalse(
                period.overlaps(otherPeriod),
                one.name() + " commands " + period + ", " + other.name() + " " + otherPeriod);
          }
        }
      }
    }
  }

  private static List<OverlayNode.CommandPeriod> periods(OverlayProcess node) {
    String all = node.ask("periods");
    return all.isEmpty()
        ? List.of()
        : Stream.of(all.split(",")).map(OverlayNode.CommandPeriod::parse).toList();
  }

  /** Starts processes, and connects each one to all others. */
  private void start(int size, boolean together, int quorum) throws Exception {
    start(size, together, quorum, Ports.free());
  }

  private void start(int size, boolean together, int quorum, int port) throws Exception {
    epmdPort = port;
    List<CompletableFuture<OverlayProcess>> starting = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      String alive = "t" + (size - i);
      CompletableFuture<OverlayProcess> start =
          CompletableFuture.supplyAsync(() -> {
            try {
              return launch(alive, quorum);
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
      starting.add(start);
      // The first one may serve EPMD to the others.
      if (!together || i == 0) {
        join(start.get());
      }
    }
    for (CompletableFuture<OverlayProcess> start : starting) {
      if (!nodes.contains(start.get())) {
        join(start.get());
      }
    }
    Await.until("all follow one", BOUND, () -> isFullMesh() && agreedCommander(nodes) != null);
  }

  private OverlayProcess launch(String alive, int quorum) throws IOException {
    return data == null
        ? OverlayProcess.start(alive, epmdPort, times, quorum)
        : OverlayProcess.start(alive, epmdPort, times, quorum, data.resolve(alive));
  }

  private void join(OverlayProcess node) {
    nodes.forEach(other -> node.act("connect " + other.name()));
    nodes.add(node);
  }

  private boolean isFullMesh() {
    return nodes.stream().allMatch(node -> node.number("healthy") == nodes.size() - 1);
  }

  private void assertOldestCommands() {
    String commander = agreedCommander(nodes);
    for (OverlayProcess node : nodes) {
      assertEquals(commander, node.ask("births").split(",")[0]);
    }
  }

  /** Checks for three seconds that no node sees another commander. Each node checks every 10 ms. */
  private void assertOneCommander() {
    List<OverlayProcess> watching = List.copyOf(nodes);
    watching.forEach(node -> node.act("watch"));
    assertStillOneCommander(watching);
  }

  /** Like {@link #assertOneCommander}, for nodes that already run their checks. */
  private void assertStillOneCommander(List<OverlayProcess> watching) {
    String commander = agreedCommander(nodes);
    Await.throughout(
        "all follow " + commander,
        Duration.ofSeconds(3),
        () -> commander.equals(agreedCommander(nodes)));
    for (OverlayProcess node : watching) {
      String watched = node.ask("watched");
      assertTrue(
          watched.endsWith("=" + commander) && watched.indexOf(',') < 0,
          node.name() + " saw " + watched);
    }
  }

  /**
   * Kills the commander, and returns the milliseconds until all others agree on the node that
   * joined next.
   */
  private long killCommander() {
    OverlayProcess commander = commander();
    List<OverlayProcess> others = without(commander);
    commander.kill();
    long killNanos = System.nanoTime();
    Await.until(
        "the others have elected the next commander",
        BOUND,
        () -> haveOtherCommander(others, commander));
    nodes.remove(commander);
    return (System.nanoTime() - killNanos) / 1_000_000;
  }

  private OverlayProcess commander() {
    String name = agreedCommander(nodes);
    return nodes.stream().filter(node -> node.name().equals(name)).findFirst().orElseThrow();
  }

  private List<OverlayProcess> without(OverlayProcess one) {
    return nodes.stream().filter(node -> node != one).toList();
  }

  /** Returns the commander that all nodes follow; null if they differ. */
  private static String agreedCommander(List<OverlayProcess> nodes) {
    List<String> followed = nodes.stream().map(node -> node.ask("commander")).distinct().toList();
    return followed.size() == 1 && !followed.get(0).equals("none") ? followed.get(0) : null;
  }
}
