package dev.starling.beam.erlang;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Command;
import dev.starling.beam.support.DocumentedCode;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.JavaCommand;
import dev.starling.beam.support.ProcessOutput;
import dev.starling.core.api.Quorum;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Makes a project of the files in the Mix package's guide, and releases and tests it. */
@Tag("full")
class MixProjectBeamTest {
  private static final Duration BOUND = Duration.ofMinutes(3);

  private static final String MIX_EXS =
      """
      defmodule MyApp.MixProject do
        use Mix.Project
        def project, do: [app: :my_app, version: "1.0.0", deps: [{:starling, path: "%s"}]]
        def application, do: [mod: {MyApp.Application, []}, extra_applications: [:logger]]
      end
      """;

  @TempDir static Path project;

  private static String commands;

  private final int epmdPort = Ports.free();

  @BeforeAll
  static void writeProject() throws IOException {
    write("mix.exs", MIX_EXS.formatted(Path.of("..", "..", "modules", "elixir").toRealPath()));
    for (DocumentedCode block : DocumentedCode.of("guides/elixir-package.md")) {
      String code = block.code();
      if (block.language().equals("sh")) {
        commands = code;
      } else if (code.startsWith("# ")) {
        write(code.substring(2, code.indexOf('\n')), code);
      } else if (code.startsWith("defmodule MyApp.Invoices")) {
        write("lib/my_app/invoices.ex", code.substring(0, code.indexOf("\nend\n") + 5));
      }
    }
  }

  private static Path write(String name, String content) throws IOException {
    Path file = project.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, content);
  }

  private ProcessBuilder shell(Path folder, String script) {
    ProcessBuilder shell = new ProcessBuilder("sh", "-ec", script).directory(folder.toFile());
    shell.environment().put("ERL_EPMD_PORT", Integer.toString(epmdPort));
    return shell;
  }

  /** The JVM node starts first, and so serves EPMD. */
  @Test
  void aReleaseMigratesRunsAndStopsBesideAJvmNode() throws Exception {
    Command.run(shell(project, "MIX_ENV=prod mix release"), BOUND);
    Path folder = project.resolve("_build/prod/rel/my_app");
    Path cookie = Files.writeString(project.resolve("cookie"), "demo");
    String script = commands.replace("~/.erlang.cookie", cookie.toString());
    String exports =
        script.lines().filter(it -> it.startsWith("export ")).collect(Collectors.joining("\n"));
    ProcessBuilder start = shell(folder, script).redirectErrorStream(true);
    start.environment().put("ERL_AFLAGS", "-kernel inet_dist_use_interface {127,0,0,1}");

    try (Swarm jvm =
        Swarm.builder()
            .name("jvm@127.0.0.1")
            .cookie("demo")
            .epmdPort(epmdPort)
            .quorum(Quorum.ONE)
            .start()) {
      Process release = start.start();
      try {
        ProcessOutput output = ProcessOutput.of(release);
        Await.until(
            "the singleton has its lock",
            BOUND,
            () -> {
              assertTrue(release.isAlive(), output::text);
              return holds(jvm, "invoices");
            });
        assertEquals(
            Optional.of(2), jvm.map("settings", String.class, Integer.class).get("schema"));

        String update = "IO.inspect(Starling.Map.update(MyApp.Swarm, ~s(m), ~s(k), 1, & &1))";
        String rpc = "%s\nbin/my_app rpc '%s'\nbin/my_app stop".formatted(exports, update);
        assertEquals("{:ok, 1}", Command.run(shell(folder, rpc), BOUND).strip());
        Await.until("the release ends", BOUND, () -> !release.isAlive());
        assertEquals(0, release.exitValue(), output::text);
        assertEquals(Map.of("k", 1), jvm.map("m", String.class, Integer.class).entries());
        assertTrue(!output.text().contains("[warning]"), output::text);
      } finally {
        release.descendants().forEach(ProcessHandle::destroyForcibly);
        release.destroyForcibly();
      }
    }
  }

  private static boolean holds(Swarm jvm, String lock) {
    return jvm.locks().toCompletableFuture().exceptionally(noLeader -> List.of()).join().stream()
        .anyMatch(it -> it.name().equals(lock));
  }

  @Test
  void mixTestStartsANodeAndEndsIt() throws IOException {
    String java =
        JavaCommand.with("-Xmx128m").stream()
            .map(word -> "'" + word + "'")
            .collect(Collectors.joining(" "));
    Path starling =
        write(
            "tools/starling", "#!/bin/sh\nexec %s dev.starling.app.Main \"$@\"\n".formatted(java));
    assertTrue(starling.toFile().setExecutable(true));

    String output = Command.run(shell(project, "PATH=$PWD/tools:$PATH mix test"), BOUND);
    assertTrue(output.matches("(?s).*(1 test, 0 failures|1 passed).*"), output);
    Await.until("the node's EPMD ends", BOUND, () -> !Epmd.listens(epmdPort));
  }
}
