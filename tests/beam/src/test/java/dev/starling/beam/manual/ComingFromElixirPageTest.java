package dev.starling.beam.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.DocumentedCode;
import dev.starling.beam.support.DocumentedProgram;
import dev.starling.beam.support.Elixir;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.ProcessOutput;
import dev.starling.beam.support.StarlingProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the blocks of {@code docs/guides/coming-from-elixir.md} in order, up to Raxol's calls. */
@Tag("full")
class ComingFromElixirPageTest {
  /** Sends what Raxol's function sends, since Raxol is not installed. */
  private static final String RAXOL =
      """
      defmodule Raxol.Swarm.Topology do
        def get_commander(server), do: GenServer.call(server, :get_commander)
      end
      """;

  @TempDir Path folder;

  private final Epmd epmd;
  private Elixir elixir;
  private StarlingProcess jvm;
  private Process shop;

  ComingFromElixirPageTest() throws IOException {
    epmd = Epmd.start();
  }

  @AfterEach
  void stop() {
    if (elixir != null) {
      elixir.close();
    }
    if (jvm != null) {
      jvm.close();
    }
    if (shop != null) {
      shop.destroyForcibly().onExit().join();
    }
    epmd.close();
  }

  @Test
  void everyBlockWorks() throws Exception {
    List<DocumentedCode> blocks =
        DocumentedCode.before("guides/coming-from-elixir.md", ComingFromRaxolPageTest.HEADING);
    assertTrue(blocks.size() >= 10, "the page has code");
    for (DocumentedCode block : blocks) {
      switch (block.language()) {
        case "sh" -> runCommand(List.of(block.code().strip().split(" ")));
        case "elixir" -> block.run(elixir::eval);
        case "java" -> runProgram(block.code());
        default -> throw new AssertionError("not tested: " + block);
      }
    }
  }

  private void runCommand(List<String> command) throws IOException {
    String name = option(command, "--name");
    String cookie = DocumentedProgram.COOKIE;
    if (command.get(0).equals("iex")) {
      assertEquals(List.of("-S", "mix"), command.subList(3, command.size()));
      elixir = Elixir.start(name, cookie, epmd.port());
      elixir.eval(RAXOL);
    } else {
      assertEquals(List.of("./starling", "node"), command.subList(0, 2));
      jvm = StarlingProcess.start(name, cookie, epmd.port());
      Await.until(
          "the node is commander a few seconds after its start",
          Duration.ofSeconds(30),
          () -> !jvm.get("/api/v1/topology").get("commander").isNull());
    }
  }

  private static String option(List<String> command, String name) {
    return command.get(command.indexOf(name) + 1);
  }

  private void runProgram(String source) throws IOException {
    shop = DocumentedProgram.compile("Shop", source, folder).start(epmd.port());
    ProcessOutput output = ProcessOutput.of(shop);
    Await.until(
        "the program calls Elixir",
        Duration.ofSeconds(60),
        () -> output.text().contains("connected to Elixir 1."));
  }
}
