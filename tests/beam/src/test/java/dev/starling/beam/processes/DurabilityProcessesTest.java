package dev.starling.beam.processes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Operations;
import dev.starling.beam.support.OverlayProcess;
import dev.starling.beam.support.OverlaySwarm;
import dev.starling.beam.support.Results;
import dev.starling.beam.support.WallClock;
import dev.starling.erldist.support.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills and restarts three processes with data directories. */
@Tag("full")
class DurabilityProcessesTest {
  private static final boolean LONG = Boolean.getBoolean("starling.long");
  private static final List<String> NAMES = List.of("a", "b", "c");
  private static final int KILLS = LONG ? 20 : 2;
  private static final int RESTARTS = LONG ? 20 : 2;
  private static final long MAX_UPTIME_MILLIS = 1_500;

  private final SplittableRandom random = new SplittableRandom(5);
  private int epmdPort;
  private OverlaySwarm swarm = new OverlaySwarm();
  @TempDir private Path directory;

  @BeforeEach
  void choosePort() throws IOException {
    epmdPort = Ports.free();
  }

  @AfterEach
  void end() {
    swarm.close();
  }

  private void startAll() throws IOException {
    swarm = new OverlaySwarm();
    for (String alive : NAMES) {
      swarm.add(start(alive));
    }
  }

  private OverlayProcess start(String alive) throws IOException {
    return OverlayProcess.start(
        alive, epmdPort, OverlayProcess.Times.SHORT, directory.resolve(alive));
  }

  /** Returns the entities of a node whose ids start with {@code prefix}. */
  private static TreeMap<String, String> entities(OverlayProcess node, String prefix) {
    TreeMap<String, String> entities = new TreeMap<>();
    String all = node.ask("all");
    for (String pair : all.substring(1, all.length() - 1).split(", ")) {
      if (pair.startsWith("entity/" + prefix)) {
        entities.put(
            pair.substring("entity/".length(), pair.indexOf('=')),
            pair.substring(pair.indexOf('=') + 1));
      }
    }
    return entities;
  }

  @Test
  void noAcknowledgedWriteIsLostWhenAllAreKilled() throws Exception {
    List<TreeMap<String, String>> known = new ArrayList<>();
    NAMES.forEach(name -> known.add(new TreeMap<>()));
    long[] next = new long[NAMES.size()];
    long acknowledged = 0;
    for (int kill = 0; kill < KILLS; kill++) {
      startAll();
      swarm.connectAll();
      for (int i = 0; i < NAMES.size(); i++) {
        swarm.node(i).act("operate " + NAMES.get(i) + "- " + next[i]);
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextLong(20, MAX_UPTIME_MILLIS)));
      swarm.close();
      List<OverlayProcess> killed = new ArrayList<>();
      NAMES.forEach(name -> killed.add(swarm.node(killed.size())));

      startAll();
      for (int i = 0; i < NAMES.size(); i++) {
        String prefix = NAMES.get(i) + "-";
        long acknowledgedUpTo = Math.max(killed.get(i).lastAcknowledged(), next[i] - 1);
        long attemptedUpTo = Math.max(killed.get(i).lastAttempted(), next[i] - 1);
        TreeMap<String, String> after = entities(swarm.node(i), prefix);
        long done =
            Operations.outcome(
                known.get(i), after, prefix, next[i], acknowledgedUpTo, attemptedUpTo);
        assertTrue(
            done >= 0,
            () ->
                "kill of "
                    + prefix
                    + ": "
                    + acknowledgedUpTo
                    + " to "
                    + attemptedUpTo
                    + " resulted in "
                    + after);
        acknowledged += acknowledgedUpTo + 1 - next[i];
        known.set(i, after);
        next[i] = attemptedUpTo + 1;
      }
      swarm.connectAll();
      swarm.awaitEqual();
      for (int i = 0; i < NAMES.size(); i++) {
        for (OverlayProcess node : swarm.others(swarm.node(i))) {
          assertEquals(known.get(i), entities(node, NAMES.get(i) + "-"), node.name());
        }
      }
      swarm.close();
    }
    assertTrue(acknowledged > 0);
    Results.record(
        "`kill -9` of three processes with data directories under write load, "
            + KILLS
            + " times: acknowledged writes that were not back",
        "0 of " + acknowledged);
  }

  @Test
  void restartedNodeHasExactlyItsLastState() throws Exception {
    startAll();
    swarm.connectAll();
    long incarnation = 0;
    Map<String, String> expected = new TreeMap<>();
    for (int restart = 0; restart < RESTARTS; restart++) {
      OverlayProcess c = swarm.node(2);
      long own = Long.parseLong(c.ask("incarnation"));
      assertTrue(own > incarnation, "the incarnation is higher than the earlier ones");
      incarnation = own;
      c.act("put own " + restart);
      c.act("put restart" + restart + " x");
      expected.put("own", Integer.toString(restart));
      expected.put("restart" + restart, "x");
      if (restart > 0) {
        c.act("remove restart" + (restart - 1));
        expected.remove("restart" + (restart - 1));
      }
      swarm.remove(c);
      OverlayProcess again = swarm.add(start("c"));
      assertEquals(expected, entities(again, ""), "the node has restored its state from disk");
      swarm.connectAll();
      swarm.awaitEqual();
      assertEquals(expected, entities(swarm.node(0), ""));
    }
  }

  /** The clock starts in 1970, then is days, a year and decades ahead or behind. */
  @Test
  @Tag("long")
  void wrongClocksLoseNoWrites() throws Exception {
    Map<String, String> expected = new TreeMap<>();
    for (String offset : List.of("-20700d", "+0d", "+3d", "-365d", "+4800d", "+0d")) {
      try (OverlayProcess node =
          OverlayProcess.start(
              "a",
              epmdPort,
              OverlayProcess.Times.SHORT,
              WallClock.off(offset),
              directory.resolve("a"))) {
        assertEquals(expected, entities(node, ""), "started with the clock at " + offset);
        node.ask("put same " + expected.size());
        expected.put("same", Integer.toString(expected.size()));
        node.ask("put at" + offset + " x");
        expected.put("at" + offset, "x");
      }
    }
  }
}
