package dev.starling.beam.erlang;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.EpmdEntry;
import dev.starling.beam.support.StarlingProcess;
import dev.starling.erldist.support.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs Starling nodes, stock {@code erl} and Debian's {@code epmd} on one host, and kills the
 * process that serves EPMD. All nodes must register again, and no connection between nodes may
 * close.
 */
@Tag("full")
class EpmdTakeoverBeamTest {
  private static final String COOKIE = "epmd-takeover-test";
  private static final Duration SOON = Duration.ofSeconds(30);
  private static final String ESTABLISHED = "01";

  private final List<AutoCloseable> opened = new ArrayList<>();
  private final Map<String, Integer> distPorts = new LinkedHashMap<>();
  private int epmdPort;

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable resource : opened) {
      resource.close();
    }
  }

  @Test
  @Tag("long")
  void realEpmdCannotStartWhileAStarlingNodeServes() throws Exception {
    epmdPort = Ports.free();
    StarlingProcess owner = jvm("owner");
    Mesh mesh = new Mesh(jvm("other"), beam("a"), beam("b"));
    mesh.connectTo(owner);
    Mesh.Snapshot before = mesh.snapshotWithout("owner");
    assertRealEpmdExits();
    owner.signal("-KILL");
    mesh.awaitGone(owner);
    awaitRegistered("other", "a", "b");
    assertRealEpmdExits();
    mesh.assertUnchanged(before);
    assertNewNodeConnectsToAll(mesh);
  }

  @Test
  @Tag("long")
  void nodesRegisterAtARealEpmdThatTakesOverFirst() throws Exception {
    epmdPort = Ports.free();
    StarlingProcess owner = jvm("owner");
    Mesh mesh = new Mesh(jvm("other"), beam("a"), beam("b"));
    mesh.connectTo(owner);
    Mesh.Snapshot before = mesh.snapshotWithout("owner");
    // A suspended node cannot take over, so the real epmd gets the port.
    mesh.jvm().signal("-STOP");
    owner.signal("-KILL");
    assertTrue(owner.process().waitFor(10, TimeUnit.SECONDS));
    Epmd real = opened(Epmd.start(epmdPort));
    mesh.jvm().signal("-CONT");
    mesh.awaitGone(owner);
    awaitRegistered("other", "a", "b");
    assertTrue(real.process().isAlive(), "the real epmd still runs");
    mesh.assertUnchanged(before);
    assertNewNodeConnectsToAll(mesh);
  }

  @Test
  void starlingNodeReplacesAKilledEpmd() throws Exception {
    Epmd real = opened(Epmd.start());
    epmdPort = real.port();
    StarlingProcess second = jvm("second");
    Mesh mesh = new Mesh(jvm("first"), beam("a"), beam("b"));
    mesh.connectTo(second);
    Mesh.Snapshot before = mesh.snapshot();
    real.close();
    awaitRegistered("first", "second");
    // erl_epmd retries every 2 s.
    awaitRegistered("a", "b");
    assertRealEpmdExits();
    mesh.assertUnchanged(before);
    assertNewNodeConnectsToAll(mesh);
  }

  @Test
  void nodesRegisterAtARealEpmdThatRestartsFirst() throws Exception {
    Epmd first = opened(Epmd.start());
    epmdPort = first.port();
    Mesh mesh = new Mesh(jvm("jvm"), beam("a"), beam("b"));
    Mesh.Snapshot before = mesh.snapshot();
    mesh.jvm().signal("-STOP");
    first.close();
    Epmd next = opened(Epmd.start(epmdPort));
    mesh.jvm().signal("-CONT");
    awaitRegistered("jvm", "a", "b");
    assertTrue(next.process().isAlive(), "the real epmd still runs");
    mesh.assertUnchanged(before);
  }

  /** A JVM node and two BEAM nodes that are connected to each other, and possibly to more nodes. */
  private final class Mesh {
    private final StarlingProcess jvm;
    private final List<Beam> beams;

    Mesh(StarlingProcess jvm, Beam... beams) {
      this.jvm = jvm;
      this.beams = List.of(beams);
      connectTo(jvm);
      assertEquals("pong", beams[0].eval("net_adm:ping('b@127.0.0.1')"));
    }

    StarlingProcess jvm() {
      return jvm;
    }

    void connectTo(StarlingProcess other) {
      for (Beam beam : beams) {
        assertEquals("pong", beam.eval("net_adm:ping('" + other.name() + "')"));
      }
    }

    void awaitGone(StarlingProcess dead) {
      for (Beam beam : beams) {
        Await.until(
            dead.name() + " is no longer connected",
            SOON,
            () -> !beam.eval("nodes()").contains(dead.name()));
      }
      Await.until(
          "the JVM node notices it, too", SOON, () -> !jvm.status(dead.name()).equals("healthy"));
    }

    /** Like {@link #snapshot}, without one node that dialed none of the others. */
    Snapshot snapshotWithout(String alive) throws IOException {
      distPorts.remove(alive);
      return snapshot();
    }

    /** Returns the creation of each node and the ports of each connection between nodes. */
    Snapshot snapshot() throws IOException {
      List<String> creations = new ArrayList<>();
      for (Beam beam : beams) {
        creations.add(beam.eval("erts_internal:get_creation()"));
      }
      creations.add(jvm.get("/api/v1/node").get("creation").asString());
      return new Snapshot(creations, links());
    }

    void assertUnchanged(Snapshot before) throws IOException {
      assertEquals(before, snapshot());
      for (Beam beam : beams) {
        assertEquals("", beam.output(), "nothing is logged");
      }
    }

    record Snapshot(List<String> creations, TreeSet<String> links) {}
  }

  /** Returns both ports of each TCP connection to a registered node. */
  private TreeSet<String> links() throws IOException {
    TreeSet<String> links = new TreeSet<>();
    for (String table : List.of("/proc/net/tcp", "/proc/net/tcp6")) {
      List<String> lines = Files.readAllLines(Path.of(table));
      for (String line : lines.subList(1, lines.size())) {
        String[] fields = line.strip().split(" +");
        int local = port(fields[1]);
        int remote = port(fields[2]);
        if (fields[3].equals(ESTABLISHED)
            && (distPorts.containsValue(local) || distPorts.containsValue(remote))) {
          links.add(local + "-" + remote);
        }
      }
    }
    return links;
  }

  private static int port(String address) {
    return Integer.parseInt(address.substring(address.indexOf(':') + 1), 16);
  }

  private void awaitRegistered(String... names) {
    for (String name : names) {
      int port = distPorts.get(name);
      Await.until(
          name + " is registered again, at the same port",
          SOON,
          () -> Epmd.listens(epmdPort) && EpmdEntry.lookUp(epmdPort, name) == port);
    }
  }

  /** Checks that Debian's {@code epmd} exits because the port is in use. */
  private void assertRealEpmdExits() throws Exception {
    Process real = Epmd.command(epmdPort).start();
    try {
      assertTrue(real.waitFor(20, TimeUnit.SECONDS), "epmd ends");
    } finally {
      real.destroyForcibly();
      real.onExit().join();
    }
  }

  /** Checks that the current EPMD server knows all nodes. */
  private void assertNewNodeConnectsToAll(Mesh mesh) throws IOException {
    Beam newcomer = beam("newcomer");
    for (String name : distPorts.keySet()) {
      if (!name.equals("newcomer")) {
        assertEquals("pong", newcomer.eval("net_adm:ping('" + name + "@127.0.0.1')"));
      }
    }
    mesh.jvm().awaitStatus("newcomer@127.0.0.1", "healthy", SOON);
  }

  private StarlingProcess jvm(String alive) throws IOException {
    StarlingProcess process =
        opened(
            StarlingProcess.start(
                alive + "@127.0.0.1",
                COOKIE,
                epmdPort,
                "--strategy",
                "none",
                // Otherwise a new connection that completes the mesh would look like a change.
                "--mesh",
                "partial"));
    distPorts.put(alive, EpmdEntry.lookUp(epmdPort, alive));
    return process;
  }

  private Beam beam(String alive) throws IOException {
    Beam beam = opened(Beam.start(alive + "@127.0.0.1", COOKIE, epmdPort));
    distPorts.put(alive, EpmdEntry.lookUp(epmdPort, alive));
    return beam;
  }

  private <T extends AutoCloseable> T opened(T resource) {
    opened.add(resource);
    return resource;
  }
}
