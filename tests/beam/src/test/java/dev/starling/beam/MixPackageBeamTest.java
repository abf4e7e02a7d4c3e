package dev.starling.beam;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Builds the Mix package of {@code modules/elixir}, and uses it on one Elixir node. */
class MixPackageBeamTest {
  private static final Path PACKAGE = Path.of("..", "..", "modules", "elixir").toAbsolutePath();
  private static final String COOKIE = "mix-package";
  private static final Duration BUILD = Duration.ofMinutes(3);

  @TempDir static Path build;

  private static Epmd epmd;
  private static Elixir elixir;
  private static Swarm jvm;

  @BeforeAll
  static void start() throws IOException {
    ProcessBuilder mix =
        in(PACKAGE, "mix do format --check-formatted + compile --warnings-as-errors");
    mix.environment().put("MIX_BUILD_PATH", build.toString());
    Command.run(mix, BUILD);
    epmd = Epmd.start();
    jvm = node("jvm");
    elixir = Elixir.start("app@127.0.0.1", COOKIE, epmd.port());
    elixir.eval(
        """
        true = Code.prepend_path("%s/lib/starling/ebin")
        jvm = :"jvm@127.0.0.1"
        next = fn -> receive do message -> message after 30_000 -> :nothing end end
        """
            .formatted(build));
  }

  @AfterAll
  static void stop() {
    elixir.close();
    jvm.close();
    epmd.close();
  }

  private static ProcessBuilder in(Path folder, String command) {
    return new ProcessBuilder("sh", "-ec", command).directory(folder.toFile());
  }

  private static Swarm node(String name) {
    return Swarm.builder().name(name + "@127.0.0.1").cookie(COOKIE).epmdPort(epmd.port()).start();
  }

  private static void check(String expected, String code) {
    assertEquals(expected, elixir.eval(code), code);
  }

  @Test
  void eachFunctionHasASpec() {
    check(
        "[]",
        """
        Application.load(:starling)
        generated = [:child_spec, :code_change, :handle_call, :handle_cast, :terminate, :__struct__]
        for module <- [_ | _] = Application.spec(:starling, :modules),
            {:ok, specs} = Code.Typespec.fetch_specs(module),
            {name, _} <- module.__info__(:functions),
            name not in generated and not Enum.any?(specs, &match?({{^name, _}, _}, &1)),
            do: {module, name}
        """);
  }

  @Test
  void mapsAreSharedWithJava() {
    record Session(String userName) {}
    check(":ok", "Starling.Map.put(jvm, \"sessions\", \"s1\", %{user_name: \"eve\"}, ack: :all)");
    var sessions = jvm.map("sessions", String.class, Session.class);
    assertEquals(Optional.of(new Session("eve")), sessions.get("s1"));
    sessions.put("s1", new Session("ada")).toCompletableFuture().join();
    check("{:ok, %{\"s1\" => %{user_name: \"ada\"}}}", "Starling.Map.all(jvm, \"sessions\")");
    check(":ok", "Starling.Map.delete(jvm, \"sessions\", \"s1\")");
    check(":error", "Starling.Map.fetch(jvm, \"sessions\", \"s1\")");
    check(":ok", "Starling.Map.put(jvm, \"sessions\", \"s2\", 1, ttl: 1)");
    Await.until("the entry expires", BUILD, () -> sessions.get("s2").isEmpty());
  }

  @Test
  void countersUseTheFirstNodeThatRuns() {
    check(":ok", "Starling.Counter.add([:\"gone@127.0.0.1\", jvm], \"visits\", 2)");
    jvm.counter("visits").add(3).toCompletableFuture().join();
    check("{:ok, 5}", "Starling.Counter.value(jvm, \"visits\")");
    check(":ok", "Starling.Counter.delete(jvm, \"visits\")");
    check("{:ok, 0}", "Starling.Counter.value(jvm, \"visits\")");
  }

  @Test
  void failuresNameTheirCause() {
    check("{:error, :noconnection}", "Starling.Map.all(:\"gone@127.0.0.1\", \"m\")");
    check("{:error, :noproc}", "Starling.Map.all(node(), \"m\")");
    elixir.eval(
        """
        {:error, {:outcome_unknown, _}} = Starling.Counter.add(jvm, "c", 1, ack: :one, timeout: 50)
        {:error, "" <> _} = Starling.Map.put(jvm, "m", "k", self())
        %ArgumentError{} = try do Starling.Map.put(jvm, "m", "k", 1, tll: 5) rescue e -> e end
        """);
  }

  @Test
  void aSubscriptionWaitsForItsNodeAndOutlastsIt() {
    elixir.eval("{:ok, subscription} = Starling.subscribe(:\"late@127.0.0.1\", :data)");
    for (int run = 1; run <= 2; run++) {
      try (Swarm late = node("late")) {
        check("{:starling, {:missed, :unknown}}", "next.()");
        late.map("m", String.class, Integer.class).put("k", run).toCompletableFuture().join();
        check("{:starling, {:put, \"m\", \"k\", " + run + "}}", "next.()");
      }
    }
    check("false", ":ok = Starling.unsubscribe(subscription); Process.alive?(subscription)");
    check(":ok", "Starling.unsubscribe(subscription)");
  }

  @Test
  @EnabledIfSystemProperty(named = "starling.long", matches = "true")
  void aProjectCanDependOnItsGitUrl(@TempDir Path folder) throws IOException {
    Path copy = Files.createDirectories(folder.resolve("repository/modules"));
    ProcessBuilder commit =
        in(
            copy,
            "cp -r \"$PACKAGE\" elixir; cd ..; git init -q; git add .;"
                + " git -c user.name=test -c user.email=test@example.com commit -qm package");
    commit.environment().put("PACKAGE", PACKAGE.toString());
    Command.run(commit, BUILD);
    for (String option : new String[] {"sparse", "subdir"}) {
      Path project = Files.createDirectory(folder.resolve(option));
      Files.writeString(
          project.resolve("mix.exs"),
          """
          defmodule App.MixProject do
            use Mix.Project
            def project, do: [app: :app, version: "1.0.0", deps: deps()]
            defp deps, do: [{:starling, git: "file://%s", %s: "modules/elixir"}]
          end
          """
              .formatted(copy.getParent(), option));
      String output =
          Command.run(
              in(project, "mix deps.get; mix run -e 'IO.inspect(Starling.Map.all([], \"m\"))'"),
              BUILD);
      assertTrue(output.contains("{:error, :noconnection}"), output);
    }
  }
}
