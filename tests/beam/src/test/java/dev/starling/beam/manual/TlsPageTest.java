package dev.starling.beam.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.ProcessOutput;
import dev.starling.erldist.support.Ports;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs all blocks of {@code docs/operations/tls.md}, in their order. */
class TlsPageTest {
  private static final Pattern BLOCK = Pattern.compile("```(\\w+)\n(.*?)```", Pattern.DOTALL);
  private static final Duration SOON = Duration.ofSeconds(60);

  @TempDir Path folder;

  private int epmdPort;
  private int httpPort;
  private final Queue<String> blocks = new ArrayDeque<>();

  @Test
  @Tag("long")
  void everyBlockWorks() throws Exception {
    epmdPort = Ports.free();
    httpPort = Ports.free();
    BLOCK
        .matcher(Files.readString(Path.of("..", "..", "docs", "operations", "tls.md")))
        .results()
        .filter(block -> !block.group(2).startsWith("starling leaves")) // It needs a fleet.
        .forEach(block -> blocks.add(block.group(2).strip()));

    try (Shell certs = new Shell(next())) {
      certs.awaitSuccess();
    }
    try (Shell node =
        new Shell(next().replace("--name", "--http 127.0.0.1:%d --name".formatted(httpPort)))) {
      node.awaitOutput("https://127.0.0.1:" + httpPort);
      try (Shell erlang = new Shell(next())) {
        erlang.type(next());
        erlang.awaitOutput("pong");
        try (Shell elixir = new Shell(next())) {
          elixir.type(next());
          elixir.awaitOutput(":pong");
          Files.writeString(folder.resolve("SecureNode.java"), next());
          try (Shell program = new Shell(java() + " SecureNode.java")) {
            program.awaitSuccess();
          }
          try (Shell nodes = new Shell(next().replace("4040", Integer.toString(httpPort)))) {
            nodes.awaitSuccess();
            assertTrue(nodes.output().contains("b@127.0.0.1"), nodes.output());
            assertTrue(nodes.output().contains("c@127.0.0.1"), nodes.output());
          }
        }
      }
    }
    try (Shell recipe = new Shell(next())) {
      recipe.awaitSuccess();
    }
    try (Shell revocation = new Shell(next())) {
      revocation.awaitSuccess();
    }
    assertEquals(0, blocks.size(), "blocks that were not run");
  }

  private String next() {
    return blocks.remove();
  }

  private static String java() {
    return "exec %s -cp '%s'"
        .formatted(
            Path.of(System.getProperty("java.home"), "bin", "java"),
            System.getProperty("java.class.path"));
  }

  /** A terminal in which one command runs. */
  private final class Shell implements AutoCloseable {
    private final String command;
    private final Process process;
    private final ProcessOutput output;

    Shell(String command) throws IOException {
      this.command = command;
      ProcessBuilder builder =
          new ProcessBuilder(
                  "sh",
                  "-c",
                  command
                      .replace("./starling", java() + " dev.starling.app.Main")
                      // An Erlang release in a folder of its own starts in another directory.
                      .replace(" certs/", " " + folder + "/certs/"))
              .directory(folder.toFile())
              .redirectErrorStream(true);
      builder.environment().put("ERL_EPMD_PORT", Integer.toString(epmdPort));
      builder.environment().put("HOME", folder.toString());
      this.process = builder.start();
      this.output = ProcessOutput.of(process);
    }

    void type(String line) throws IOException {
      process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
      process.getOutputStream().flush();
    }

    void awaitOutput(String text) {
      try {
        Await.until(command + " prints " + text, SOON, () -> output().contains(text));
      } catch (AssertionError e) {
        throw new AssertionError(e.getMessage() + "; it printed:\n" + output(), e);
      }
    }

    void awaitSuccess() {
      Await.until(command + " ends", SOON, () -> !process.isAlive());
      assertEquals(0, process.exitValue(), () -> command + ":\n" + output());
    }

    String output() {
      return output.text();
    }

    @Override
    public void close() {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
      process.onExit().join();
    }
  }
}
