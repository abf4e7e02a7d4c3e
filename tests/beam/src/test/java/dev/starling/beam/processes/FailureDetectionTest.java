package dev.starling.beam.processes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.Results;
import dev.starling.beam.support.StarlingProcess;
import dev.starling.erldist.support.Ports;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Kills and suspends real processes: three JVM nodes that discover each other by gossip. */
class FailureDetectionTest {
  private static final String COOKIE = "failure-detection-test";
  private static final Duration SOON = Duration.ofSeconds(30);

  /** With these, only a refused connection can make a node down soon. */
  private static final String[] PATIENT = {"--suspect-after", "5m", "--down-after", "10m"};

  @Test
  @Tag("smoke")
  void killedNodeIsDownAtOnceAndHealthyAfterARestart() throws Exception {
    try (Epmd epmd = Epmd.start()) {
      int gossip = Ports.free();
      try (StarlingProcess a = start("a@127.0.0.1", epmd.port(), gossip, PATIENT);
          StarlingProcess b = start("b@127.0.0.1", epmd.port(), gossip, PATIENT);
          StarlingProcess c = start("c@127.0.0.1", epmd.port(), gossip, PATIENT)) {
        a.awaitStatus(c.name(), "healthy", SOON);
        b.awaitStatus(c.name(), "healthy", SOON);
        String incarnation = a.node(c.name()).orElseThrow().get("incarnation").asString();
        c.close();
        a.awaitStatus(c.name(), "down", SOON);
        b.awaitStatus(c.name(), "down", SOON);
        assertEquals("healthy", a.status(b.name()));
        try (StarlingProcess again = start("c@127.0.0.1", epmd.port(), gossip, PATIENT)) {
          a.awaitStatus(again.name(), "healthy", SOON);
          String next = a.node(again.name()).orElseThrow().get("incarnation").asString();
          assertTrue(Long.parseLong(next) > Long.parseLong(incarnation), next);
        }
      }
    }
  }

  @Test
  @Tag("long")
  void killedNodeThatServedEpmdIsDownAtOnce() throws Exception {
    int epmdPort = Ports.free();
    int gossip = Ports.free();
    try (StarlingProcess a = start("a@127.0.0.1", epmdPort, gossip, PATIENT);
        StarlingProcess b = start("b@127.0.0.1", epmdPort, gossip, PATIENT);
        StarlingProcess c = start("c@127.0.0.1", epmdPort, gossip, PATIENT)) {
      b.awaitStatus(a.name(), "healthy", SOON);
      c.awaitStatus(a.name(), "healthy", SOON);
      c.awaitStatus(b.name(), "healthy", SOON);
      a.close();
      b.awaitStatus(a.name(), "down", SOON);
      c.awaitStatus(a.name(), "down", SOON);
      // Another node now serves EPMD, so a new node can connect.
      try (StarlingProcess d = start("d@127.0.0.1", epmdPort, gossip, PATIENT)) {
        b.awaitStatus(d.name(), "healthy", SOON);
        d.awaitStatus(c.name(), "healthy", SOON);
      }
    }
  }

  @Test
  void suspendedNodeIsSuspectThenDownThenHealthyAgain() throws Exception {
    String[] fast = {"--ping-interval", "200ms", "--suspect-after", "1s", "--down-after", "3s"};
    suspendAndResume(Duration.ofSeconds(1), Duration.ofSeconds(3), Duration.ofMillis(600), fast);
  }

  @Test
  @Tag("long")
  void measuresUntilAKilledNodeIsDown() throws Exception {
    List<Long> millis = new ArrayList<>();
    try (Epmd epmd = Epmd.start()) {
      int gossip = Ports.free();
      try (StarlingProcess a = start("a@127.0.0.1", epmd.port(), gossip)) {
        for (int i = 0; i < 10; i++) {
          StarlingProcess c = start("c@127.0.0.1", epmd.port(), gossip);
          a.awaitStatus(c.name(), "healthy", SOON);
          // A connection must last a second before its loss causes an immediate retry, which
          // detects the end of the process.
          Await.until("the connection is steady", SOON, () -> measuredPings(a, c.name()) >= 3);
          long killed = System.nanoTime();
          c.process().destroyForcibly();
          a.awaitStatus(c.name(), "down", SOON);
          millis.add((System.nanoTime() - killed) / 1_000_000);
          c.close();
        }
      }
    }
    Collections.sort(millis);
    Results.record("kill -9 until down, ms, ten times, sorted", millis.toString());
  }

  private static void suspendAndResume(
      Duration suspectAfter, Duration downAfter, Duration tolerance, String... options)
      throws Exception {
    try (Epmd epmd = Epmd.start()) {
      int gossip = Ports.free();
      try (StarlingProcess a = start("a@127.0.0.1", epmd.port(), gossip, options);
          StarlingProcess b = start("b@127.0.0.1", epmd.port(), gossip, options);
          Beam c = Beam.start("c@127.0.0.1", COOKIE, epmd.port())) {
        a.awaitStatus(b.name(), "healthy", SOON);
        assertEquals("pong", c.eval("net_adm:ping('a@127.0.0.1')"));
        a.awaitStatus("c@127.0.0.1", "healthy", SOON);
        // Collect some round-trip times, to compare with those during the suspension.
        Await.until("a has measured b", SOON, () -> measuredPings(a, b.name()) >= 5);

        long stopped = System.nanoTime();
        c.stop();
        a.awaitStatus("c@127.0.0.1", "suspect", suspectAfter.plus(SOON));
        long suspectMillis = (System.nanoTime() - stopped) / 1_000_000;
        int before = measuredPings(a, b.name());
        a.awaitStatus("c@127.0.0.1", "down", downAfter.plus(SOON.dividedBy(2)));
        long downMillis = (System.nanoTime() - stopped) / 1_000_000;

        Results.record(
            "kill -STOP with suspect-after " + suspectAfter + ", down-after " + downAfter,
            "suspect after " + suspectMillis + " ms, down after " + downMillis + " ms");
        assertNotBefore(suspectAfter, suspectMillis, tolerance);
        assertNotBefore(downAfter, downMillis, tolerance);
        assertEquals("healthy", a.status(b.name()));
        JsonNode other = a.node(b.name()).orElseThrow();
        assertEquals(0.0, other.get("loss").asDouble(), "no ping to the other node was lost");
        assertTrue(measuredPings(a, b.name()) > before || before == 60, "b was still pinged");

        c.resume();
        a.awaitStatus("c@127.0.0.1", "healthy", Duration.ofSeconds(70));
      }
    }
  }

  private static int measuredPings(StarlingProcess of, String node) {
    return of.node(node).orElseThrow().get("rttHistoryMs").size();
  }

  /** {@code SilenceTest} has the upper bounds, in virtual time. */
  private static void assertNotBefore(Duration expected, long millis, Duration tolerance) {
    long early = expected.toMillis() - millis;
    assertTrue(early <= tolerance.toMillis(), millis + " ms, expected about " + expected);
  }

  private static StarlingProcess start(String name, int epmdPort, int gossipPort, String... options)
      throws IOException {
    String[] all = new String[options.length + 2];
    all[0] = "--gossip-port";
    all[1] = Integer.toString(gossipPort);
    System.arraycopy(options, 0, all, 2, options.length);
    return StarlingProcess.start(name, COOKIE, epmdPort, all);
  }
}
