package dev.starling.beam.erlang;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Elixir;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.Results;
import dev.starling.beam.support.StarlingProcess;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.Value;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.Swarm;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Two Raxol overlays and two JVM nodes write all the time. Again and again, the JVM node that
 * shares the data is killed, and an overlay is unreachable for a while. This takes a quarter of an
 * hour, or {@code -Dstarling.minutes}.
 */
@Tag("long")
class MixedClusterTest {
  private static final String COOKIE = "mixed-cluster-test";
  private static final Duration SOON = Duration.ofSeconds(90);
  private static final Duration TIME =
      Duration.ofMinutes(Integer.getInteger("starling.minutes", 15));

  private int writes;

  @Test
  void nothingIsLostNoMemoryLeaksAndNoBeamNodeLogsAnything() throws Exception {
    int epmd = Ports.free();
    try (Epmd server = Epmd.start(epmd);
        Swarm b = Swarm.builder().name("b@127.0.0.1").cookie(COOKIE).epmdPort(epmd).start();
        Elixir x = raxol("x", server);
        Elixir y = raxol("y", server)) {
      long endNanos = System.nanoTime() + TIME.toNanos();
      long[] memory = null;
      do {
        try (StarlingProcess a = StarlingProcess.start("a@127.0.0.1", COOKIE, epmd)) {
          b.connect("a@127.0.0.1").toCompletableFuture().join();
          write(b, x, y);
          awaitAll(b, x, y);
          write(b, x, y);
          // The process is killed before or while it shares the last writes.
        }
        awaitAll(b, x, y);
        write(b, x, y);
        interrupt(y, b);
        awaitAll(b, x, y);
        memory = memory == null ? usedMegabytes(x) : memory;
      } while (System.nanoTime() - endNanos < 0);
      long[] used = usedMegabytes(x);
      Results.record(
          "mixed cluster, " + writes + " writes by each node",
          "JVM heap %d → %d MB, BEAM %d → %d MB".formatted(memory[0], used[0], memory[1], used[1]));
      assertTrue(used[0] - memory[0] < 10 && used[1] - memory[1] < 10, "memory grows");
      assertEquals("", x.output());
      assertEquals("", y.output());
    }
  }

  private static Elixir raxol(String name, Epmd epmd) throws Exception {
    Elixir elixir = Elixir.start(name + "@127.0.0.1", COOKIE, epmd.port());
    try (var overlay = MixedClusterTest.class.getResourceAsStream("/raxol_overlay.exs")) {
      elixir.eval(new String(overlay.readAllBytes(), StandardCharsets.UTF_8));
    }
    elixir.eval("Raxol.Swarm.TacticalOverlay.start()");
    elixir.eval("true = Node.connect(:\"b@127.0.0.1\")");
    return elixir;
  }

  /** Pauses an overlay until {@code observer} has given it up. */
  private static void interrupt(Elixir overlay, Swarm observer) throws Exception {
    String name = overlay.eval("Atom.to_string(node())").replace("\"", "");
    overlay.stop();
    try {
      Await.until(
          name + " is down",
          SOON,
          () -> observer.monitor().health(name).orElseThrow().status() == NodeStatus.DOWN);
    } finally {
      overlay.resume();
    }
  }

  /** Returns the memory in use in this JVM and on a BEAM node, after garbage collection. */
  private static long[] usedMegabytes(Elixir overlay) {
    System.gc();
    long heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    overlay.eval("Enum.each(Process.list(), &:erlang.garbage_collect/1)");
    return new long[] {heap >> 20, Long.parseLong(overlay.eval(":erlang.memory(:total)")) >> 20};
  }

  /** Each side writes an entity of its own, whose value only grows. */
  private void write(Swarm b, Elixir... overlays) {
    writes++;
    b.overlay()
        .updateEntity("b", Value.map(Map.of("n", Value.of(writes))))
        .toCompletableFuture()
        .join();
    for (Elixir overlay : overlays) {
      overlay.eval(
          "Raxol.Swarm.TacticalOverlay.cast({:update_entity, Atom.to_string(node()), %{n: "
              + writes
              + "}})");
    }
  }

  private void awaitAll(Swarm b, Elixir... overlays) {
    String expected =
        "{%{\"b\" => %{\"n\" => N}, \"x@127.0.0.1\" => %{n: N}, \"y@127.0.0.1\" => %{n: N}}, [], %{}}"
            .replace("N", Integer.toString(writes));
    for (Elixir overlay : overlays) {
      String[] view = {""};
      try {
        Await.until(
            "the overlay has all",
            SOON,
            () -> (view[0] = overlay.eval("Raxol.Swarm.TacticalOverlay.view()")).equals(expected));
      } catch (AssertionError e) {
        throw new AssertionError("expected " + expected + ", got " + view[0], e);
      }
    }
    Await.until(
        "b has all",
        SOON,
        () ->
            b.overlay().snapshot().entities().values().stream()
                    .filter(entity -> entity.entries().containsValue(Value.of(writes)))
                    .count()
                == 3);
    assertEquals(3, b.overlay().snapshot().entities().size());
  }
}
