package dev.starling.beam.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.DocumentedCode;
import dev.starling.beam.support.DocumentedProgram;
import dev.starling.beam.support.ProcessOutput;
import dev.starling.core.api.Value;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.Swarm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs Raxol's calls in {@code docs/guides/coming-from-elixir.md} as one program. */
@Tag("full")
class ComingFromRaxolPageTest {
  static final String HEADING = "## Raxol's calls in Java";

  private static final Duration SOON = Duration.ofSeconds(60);

  private static final String PROGRAM =
      """
      import dev.starling.core.api.*;
      import dev.starling.crdt.*;
      import dev.starling.discovery.dns.Dns;
      import dev.starling.discovery.epmd.Epmd;
      import dev.starling.discovery.gossip.Gossip;
      import dev.starling.discovery.tailscale.Tailscale;
      import dev.starling.swarm.*;
      import java.time.Duration;
      import java.util.Map;

      public class Example {
        public static void main(String[] args) throws Exception {
          %s
          System.out.println("results: " + value + " " + set.elements());
          Thread.currentThread().join();
        }
      }
      """;

  @TempDir Path folder;

  @Test
  void theProgramSharesItsDataAndSendsItsMessage() throws Exception {
    String code =
        DocumentedCode.after("guides/coming-from-elixir.md", HEADING).stream()
            .map(DocumentedCode::code)
            .collect(Collectors.joining());
    DocumentedProgram program =
        DocumentedProgram.compile("Example", PROGRAM.formatted(code), folder);
    int epmd = Ports.free();
    try (Swarm app =
        Swarm.builder()
            .name("app@127.0.0.1")
            .cookie(DocumentedProgram.COOKIE)
            .epmdPort(epmd)
            .start()) {
      List<Value> messages = new CopyOnWriteArrayList<>();
      app.comms().onMessage(message -> messages.add(message.body()));
      Process process = program.start(epmd);
      try {
        ProcessOutput output = ProcessOutput.of(process);
        Await.until(
            "the program ends its calls",
            SOON,
            () -> output.text().contains("results: ") || !process.isAlive());
        assertTrue(output.text().contains("results: new [b]"), output.text());
        Await.until("the message arrives", SOON, () -> messages.contains(Value.of("land")));
        Await.until(
            "the data arrives", SOON, () -> app.overlay().snapshot().annotation("note") != null);
        assertEquals(Set.of("unit_1"), app.overlay().snapshot().entities().keySet());
        assertEquals(Set.of(), app.overlay().snapshot().waypoints().keySet());
      } finally {
        process.destroyForcibly().onExit().join();
      }
    }
  }
}
