package dev.starling.beam.erlang;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Command;
import dev.starling.beam.support.Elixir;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.StarlingProcess;
import dev.starling.core.api.HeldLock;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Value;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.support.MemoryLeases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The atomic calls of the Mix package, with real JVM nodes. */
class MixUpdateBeamTest {
  private static final String COOKIE = "mix-update";
  private static final Duration SOON = Duration.ofSeconds(60);

  private static final String HELPERS =
      """
      defmodule T do
        def add(nodes, key, options \\\\ []), do: Starling.Map.update(nodes, "m", key, 1, &(&1 + 1), options)
        def await(test), do: test.() || (Process.sleep(10) && await(test))

        # Returns a process that is inside the function, and goes on with the one that it is sent.
        def hold(nodes, key, around \\\\ & &1.()) do
          {:ok, _} = add(nodes, key)
          test = self()
          pause = fn old -> send(test, {:inside, self()}); receive do: ({:go, fun} -> fun.(old)) end
          update = fn -> send(test, {self(), Starling.Map.update(nodes, "m", key, 0, pause)}) end
          pid = spawn(fn -> around.(update) end)
          receive do: ({:inside, ^pid} -> pid)
        end

        # The same for a transaction of the keys "a" and "b", in the run that has their turns.
        def hold_turns(nodes, map, around \\\\ & &1.()) do
          test = self()
          pause = fn values -> send(test, {:inside, self()}); receive do: ({:go, fun} -> fun.(values)) end
          call = fn -> send(test, {self(), Starling.Map.transact(nodes, [{map, "a"}, {map, "b"}], pause)}) end
          pid = spawn(fn -> around.(call) end)
          receive do: ({:inside, ^pid} -> :ok)
          {:ok, _} = Starling.Map.update(nodes, map, "a", 1, &(&1 + 1))
          send(pid, {:go, fn _ -> raise "stale" end})
          receive do: ({:inside, ^pid} -> pid)
        end

        def finish(pid, fun) do
          send(pid, {:go, fun})
          receive do: ({^pid, result} -> result)
        end
      end
      jvm = :"jvm@127.0.0.1"
      """;

  @TempDir static Path build;

  private static Epmd epmd;
  private static Elixir elixir;
  private static Swarm jvm;
  private static SharedMap<String, Integer> map;

  @BeforeAll
  static void start() throws IOException {
    epmd = Epmd.start();
    ProcessBuilder mix = new ProcessBuilder("mix", "compile");
    mix.directory(Path.of("..", "..", "modules", "elixir").toFile());
    mix.environment().put("MIX_BUILD_PATH", build.toString());
    Command.run(mix, Duration.ofMinutes(3));
    jvm = alone("jvm").start();
    map = jvm.map("m", String.class, Integer.class);
    elixir = application("app");
  }

  @AfterAll
  static void stop() {
    elixir.close();
    jvm.close();
    epmd.close();
  }

  private static Elixir application(String name) throws IOException {
    Elixir started = Elixir.start(name + "@127.0.0.1", COOKIE, epmd.port());
    started.eval("true = Code.prepend_path(\"%s/lib/starling/ebin\")".formatted(build));
    started.eval(HELPERS);
    return started;
  }

  private static SwarmBuilder builder(String name) {
    return Swarm.builder()
        .name(name + "@127.0.0.1")
        .swarmName(name)
        .cookie(COOKIE)
        .epmdPort(epmd.port())
        .discoveryGrace(Duration.ofMillis(100));
  }

  private static SwarmBuilder alone(String name) {
    return builder(name).quorum(Quorum.ONE);
  }

  private static void check(String expected, String code) {
    assertEquals(expected, elixir.eval(code), code);
  }

  private static void checkError(String start, String code) {
    String result = elixir.eval(code);
    assertTrue(result.startsWith("{:error, " + start), code + " returns " + result);
  }

  private static void force(String owner) {
    HeldLock lock =
        jvm.locks().toCompletableFuture().join().stream()
            .filter(it -> it.owner().equals(owner))
            .findAny()
            .orElseThrow();
    assertTrue(jvm.lock(lock.name()).forceRelease(lock.token()).toCompletableFuture().join());
  }

  @Test
  void aLeaseStoreRefusesUpdatesAndWritesUnderALock() {
    try (Swarm store = builder("store").leases(new MemoryLeases()).start()) {
      elixir.eval("store = :\"store@127.0.0.1\"");
      elixir.eval("{:ok, held} = Starling.Lock.acquire(store, \"held\", wait: 30_000)");
      for (String write :
          List.of(
              "Starling.Map.put(store, \"m\", \"k\", 1)",
              "Starling.Set.add(store, \"s\", \"e\")",
              "Starling.Counter.add(store, \"c\", 1)")) {
        checkError("\"cannot change shared data under a lock", write);
      }
      check(":ok", "Starling.Lock.release(held)");
      assertTrue(elixir.eval("T.add(store, \"k\")").contains("Use voters"));

      elixir.eval("{:ok, held} = Starling.Lock.acquire(store, \"apart\", data: :none)");
      check(":ok", "Starling.Map.put(store, \"m\", \"k\", 2)");
      check(":ok", "Starling.Lock.release(held)");
      assertEquals(2, store.map("m", String.class, Integer.class).get("k").orElseThrow());
    }
  }

  @Test
  void javaAndElixirLoseNoAddition() {
    elixir.eval(
        """
        {:ok, 1} = T.add(jvm, "both")
        calls = :counters.new(1, [])
        add = fn old -> :counters.add(calls, 1, 1); Process.sleep(1); old + 1 end
        work = fn -> for _ <- 1..25, do: {:ok, _} = Starling.Map.update(jvm, "m", "both", 0, add) end
        tasks = for _ <- 1..4, do: Task.async(work)
        """);
    for (int i = 0; i < 100; i++) {
      map.update("both", old -> old.orElseThrow() + 1);
    }
    check("100", "Task.await_many(tasks, 50_000); :counters.get(calls, 1)");
    assertEquals(Optional.of(201), map.get("both"));
  }

  @Test
  void theTimeToLiveFollowsTheRulesOfJava() {
    elixir.eval(
        """
        {:ok, 1} = T.add(jvm, "permanent", ttl: 2_000)
        {:ok, _} = T.add(jvm, "permanent", ttl: :infinity)
        {:ok, 1} = T.add(jvm, "renewed", ttl: 2_000)
        {:ok, _} = T.add(jvm, "renewed", ttl: 600_000)
        {:ok, 1} = T.add(jvm, "plain")
        {:ok, 1} = T.add(jvm, "kept", ttl: 2_000)
        {:ok, 2} = T.add(jvm, "kept")
        {:ok, 1} = T.add(jvm, "put")
        put = fn old -> :ok = Starling.Map.put(jvm, "m", "put", old, ttl: 2_000); old end
        {:ok, 1} = Starling.Map.update(jvm, "m", "put", 0, put)
        """);
    Await.until("they expire", SOON, () -> map.get("kept").or(() -> map.get("put")).isEmpty());
    for (String key : List.of("permanent", "renewed", "plain")) {
      assertTrue(map.get(key).isPresent(), key);
    }
  }

  @Test
  void aFailureWritesNothingAndFreesTheKey() {
    elixir.eval(
        """
        {:ok, 1} = T.add(jvm, "bad")
        update = &Starling.Map.update(jvm, "m", "bad", 0, &1, &2)
        never = fn _ -> raise "has run" end
        """);
    for (String option : List.of("ttl: 0", "ttl: :soon", "ack: :most", "timeout: -1")) {
      checkError("\"", "update.(never, %s)".formatted(option));
    }
    checkError("\"argument 1", "Starling.Map.update(jvm, :entity, \"bad\", 0, never)");
    checkError("\"", "update.(fn _ -> self() end, [])");
    checkError("\"", "update.(fn _ -> :binary.copy(\"x\", 2_000_000) end, [])");
    check(":thrown", "try do update.(fn _ -> throw(:thrown) end, []) catch thrown -> thrown end");
    check(
        "{:ok, 1}",
        "update.(fn old -> {:error, \"this process is\" <> _} = T.add(jvm, \"bad\"); old end, [])");
    check("{:ok, 2}", "T.add(jvm, \"bad\")");
  }

  @Test
  void aMissingAcknowledgementLeavesTheOutcomeUnknown() {
    checkError("{:outcome_unknown", "T.add(jvm, \"acked\", ack: :one, timeout: 100)");
    check("{:ok, 2}", "T.add(jvm, \"acked\", ack: :majority)");
  }

  @Test
  void aNodeWithoutAChosenQuorumRefuses() {
    try (Swarm plain = builder("plain").start()) {
      checkError("{:not_allowed", "T.add(:\"plain@127.0.0.1\", \"k\")");
      checkError("{:not_allowed", "Starling.sync(:\"plain@127.0.0.1\")");
      checkError(
          "{:not_allowed",
          "Starling.Map.transact(:\"plain@127.0.0.1\", [{\"m\", \"k\"}], &{&1, [{:put, \"m\", \"k\", 1}]})");
      assertEquals(0, plain.map("m", String.class, Integer.class).size());
    }
  }

  @Test
  void aKilledCallerFreesTheKeyWhetherItHoldsOrWaits() {
    for (int round = 1; round <= 2; round++) {
      elixir.eval("holder = T.hold(jvm, \"killed\")");
      checkError("{:taken", "T.add(jvm, \"killed\", wait: 50)");
      elixir.eval(
          """
          waiter = spawn(fn -> T.add(jvm, "killed", wait: :infinity) end)
          T.await(fn -> match?({_, {Starling.Request, :exchange, _}}, Process.info(waiter, :current_function)) end)
          for pid <- [waiter, holder], do: Process.exit(pid, :kill)
          """);
      assertEquals(2 * round, map.update("killed", old -> old.orElseThrow() + 1));
    }
  }

  @Test
  void theEndOfTheCallersVmFreesTheKey() throws IOException {
    try (Elixir other = application("other")) {
      other.eval("T.hold(jvm, \"vm\")");
    }
    check("{:ok, 2}", "T.add(jvm, \"vm\")");
  }

  @Test
  void afterALostConnectionTheFunctionsResultIsDropped() {
    for (int round = 1; round <= 2; round++) {
      elixir.eval("holder = T.hold(jvm, \"cut\"); Node.disconnect(jvm)");
      check("{:ok, %d}".formatted(2 * round), "T.add(jvm, \"cut\")");
      checkError("{:unavailable", "T.finish(holder, fn _ -> 100 end)");
      assertEquals(Optional.of(2 * round), map.get("cut"));
    }
  }

  @Test
  void anExceptionPassesOnlyIfWhatWasReadIsConfirmed() {
    elixir.eval("holder = T.hold(jvm, \"stale\"); Node.disconnect(jvm)");
    check("{:ok, 2}", "T.add(jvm, \"stale\")");
    checkError("{:unavailable", "T.finish(holder, fn 1 -> raise \"sold out\" end)");
  }

  @Test
  void aDeleteCountsAfterTheUpdateThatRunsBesideIt() {
    elixir.eval(
        """
        holder = T.hold(jvm, "reset")
        test = self()
        spawn(fn -> send(test, {:deleted, Starling.Map.delete(jvm, "m", "reset")}) end)
        Enum.find(1..2_000, fn _ -> Process.sleep(1); Starling.Map.fetch(jvm, "m", "reset") == :error end)
        """);
    assertEquals(Optional.empty(), map.get("reset"));

    check("{:ok, 2}", "T.finish(holder, &(&1 + 1))");

    elixir.eval("receive do: ({:deleted, result} -> result)");
    assertEquals(Optional.empty(), map.getLatest("reset"));
  }

  @Test
  void anUpdateCannotRemoveItsKey() {
    elixir.eval(
        """
        {:ok, 1} = T.add(jvm, "own")
        within = fn call -> Starling.Map.update(jvm, "m", "own", 0, fn old -> send(self(), {:inner, call.()}); old end)
          receive do: ({:inner, result} -> result) end
        """);
    checkError("\"cannot remove", "within.(fn -> Starling.Map.delete(jvm, \"m\", \"own\") end)");
    checkError("\"this process is", "within.(fn -> Starling.Map.take(jvm, \"m\", \"own\") end)");
    assertEquals(Optional.of(1), map.getLatest("own"));
  }

  @Test
  void functionsMayNotWriteOtherKeys() {
    elixir.eval(
        """
        {:ok, 1} = T.add(jvm, "outer")
        writes = fn -> [
          Starling.Map.put(jvm, "m", "other", 1),
          Starling.Map.delete(jvm, "m", "other"),
          T.add(jvm, "other"),
          Starling.Map.put_new(jvm, "m", "other", 1),
          Starling.Map.replace(jvm, "m", "other", 1, 2),
          Starling.Map.take(jvm, "m", "other"),
          Starling.Map.transact(jvm, [{"m", "other"}], fn _ -> {1, [{:put, "m", "other", 1}]} end),
          Starling.Set.add(jvm, "others", "e"),
          Starling.Set.delete(jvm, "others", "e")
        ] ++ for kind <- [:entity, :waypoint, :annotation], write <- [&Starling.Map.put(&1, &2, "e", %{}), &Starling.Map.delete(&1, &2, "e")],
          do: write.(jvm, kind) end
        uses = fn -> [
          Starling.Map.fetch(jvm, "m", "outer"),
          Starling.Map.all(jvm, "m", prefix: "outer"),
          Starling.Map.get_latest(jvm, "m", "other"),
          Starling.Set.all(jvm, "others"),
          Starling.Counter.add(jvm, "inner", 1),
          Starling.Counter.value(jvm, "inner"),
          Starling.sync(jvm)
        ] end
        passed = &Enum.reject(&1, fn answer -> match?({:error, "cannot" <> _}, answer) and elem(answer, 1) =~ "transact" end)
        {:ok, 1} = Starling.Map.update(jvm, "m", "outer", 0, fn old -> send(self(), {:inner, writes.() ++ uses.()}); old end)
        """);
    check(
        "[{:ok, 1}, {:ok, %{\"outer\" => 1}}, :error, {:ok, MapSet.new([])}, :ok, {:ok, 1}, :ok]",
        "receive do: ({:inner, answers} -> passed.(answers))");
    check(
        "{:ok, []}",
        "Starling.Map.transact(jvm, [{\"m\", \"outer\"}], fn _ -> {passed.(writes.() ++ uses.()), []} end)");
    assertEquals(Optional.empty(), map.getLatest("other"));
    check(":ok", "Starling.Map.put(jvm, \"m\", \"other\", 1)");
  }

  /** Java goes on until Elixir is done, so a transaction that only tried again would starve. */
  @Test
  void transactionsGetTheirTurnBesideJava() {
    SharedMap<String, Integer> bank = jvm.map("bank", String.class, Integer.class);
    AtomicBoolean done = new AtomicBoolean();
    AtomicInteger moved = new AtomicInteger();
    Runnable move =
        () -> {
          while (!done.get()) {
            jvm.transact(tx -> {
              tx.put(bank, "b", tx.get(bank, "b").orElse(0) - 1);
              tx.put(bank, "a", tx.get(bank, "a").orElse(0) + 1);
              return true;
            });
            moved.incrementAndGet();
          }
        };
    CompletableFuture<Void> java = CompletableFuture.runAsync(move, Thread.ofPlatform()::start);
    try {
      Await.until("Java has begun", SOON, () -> moved.get() > 0);
      check(
          "[ok: 0]",
          """
          move = fn %{{"bank", "a"} => a, {"bank", "b"} => b} ->
            Process.sleep(5)
            0 = a + b
            {0, [{:put, "bank", "a", a - 1}, {:put, "bank", "b", b + 1}]}
          end
          work = fn -> for _ <- 1..10, do: Starling.Map.transact(jvm, [{"bank", "a"}, {"bank", "b"}], move) end
          for(_ <- 1..2, do: Task.async(work)) |> Task.await_many(50_000) |> List.flatten() |> Enum.uniq()
          """);
    } finally {
      done.set(true);
      java.join();
    }
    assertEquals(Map.of("a", moved.get() - 20, "b", 20 - moved.get()), bank.entries());
  }

  @Test
  void oddTransactionsHaveDefinedAnswers() {
    elixir.eval(
        """
        tx = &Starling.Map.transact(jvm, for(key <- &1, do: {"odd", key}), fn values -> {values, &2} end)
        puts = &for(key <- &1, do: {:put, "odd", key, &2})
        keys = &Enum.map(1..&1, fn i -> to_string(i) end)
        large = String.duplicate("x", 60_000)
        """);
    check("{:ok, %{}}", "tx.([], [])");
    check("{:ok, %{}}", "tx.(keys.(64) ++ keys.(64), [])");
    String one = "puts.([\"1\"], 1)";
    checkError("\"a transaction has at most 64 keys", "tx.(keys.(65), " + one + ")");
    checkError("\"a transaction has at most 256 KiB", "tx.(keys.(5), puts.(keys.(5), large))");
    checkError(
        "\"cannot make the transaction: it changes maps/odd/2", "tx.([\"1\"], puts.(keys.(2), 1))");
    checkError("\"cannot make the transaction: it changes", "tx.([], " + one + ")");
    checkError("\"argument 1", "tx.([\"1\"], " + one + " ++ [:other])");
    checkError("\"a transaction names its maps and keys as text", "tx.([:atom], [])");
    checkError("\"", "tx.([\"1\"], puts.([\"1\"], self()))");
    checkError("\"", "tx.([String.duplicate(\"k\", 10_000)], [])");
    check(
        "ArgumentError",
        "try do Starling.Map.transact(jvm, [{\"odd\", \"1\"}], & &1) rescue e -> e.__struct__ end");
    check("{:ok, %{}}", "Starling.Map.all(jvm, \"odd\")");

    check("{:ok, %{}}", "tx.([\"1\", \"1\"], " + one + " ++ puts.([\"1\"], nil))");
    check("{:ok, %{{\"odd\", \"1\"} => nil}}", "tx.([\"1\"], [{:delete, \"odd\", \"1\"}])");
    check("{:ok, %{}}", "Starling.Map.all(jvm, \"odd\")");
    elixir.eval("for key <- keys.(5), do: {:ok, _} = tx.([key], puts.([key], large))");
    checkError("\"a transaction has at most 256 KiB", "tx.(keys.(5), " + one + ")");
  }

  @Test
  void aTransactionHasTheOptionsOfUpdate() {
    elixir.eval(
        "put = fn key, options -> Starling.Map.transact(jvm, [{\"m\", key}], fn _ -> {1, [{:put, \"m\", key, 1}]} end, options) end");
    checkError("{:outcome_unknown", "put.(\"tx unacked\", ack: :one, timeout: 100)");
    check("{:ok, 1}", "put.(\"tx lasting\", ttl: 1_000); put.(\"tx lasting\", ttl: :infinity)");
    check("{:ok, 1}", "put.(\"tx brief\", ttl: 1_000); put.(\"tx brief\", [])");
    Await.until("it expires", SOON, () -> map.get("tx brief").isEmpty());
    assertEquals(Optional.of(1), map.get("tx lasting"));
  }

  @Test
  void aTransactionFreesItsTurnsWhenItsCallerOrItsLockIsLost() {
    SharedMap<String, Integer> turns = jvm.map("turns", String.class, Integer.class);
    String finish = "T.finish(holder, fn _ -> {0, [{:put, \"turns\", \"b\", 100}]} end)";
    elixir.eval("holder = T.hold_turns(jvm, \"turns\")");
    checkError("{:taken", "Starling.Map.take(jvm, \"turns\", \"b\", wait: 50)");
    elixir.eval("Process.exit(holder, :kill)");
    assertEquals(1, turns.update("b", old -> old.orElse(0) + 1));

    elixir.eval("holder = T.hold_turns(jvm, \"turns\"); Node.disconnect(jvm)");
    assertEquals(2, turns.update("b", old -> old.orElse(0) + 1));
    check("{:ok, 2}", "Starling.Map.get_latest(jvm, \"turns\", \"b\")");
    checkError("{:unavailable", finish);

    elixir.eval(
        """
        holder = T.hold_turns(jvm, "turns", fn transact ->
          Process.flag(:trap_exit, true)
          {:ok, _} = Starling.Lock.acquire(jvm, "around", owner: "around")
          transact.()
        end)
        """);
    force("around");
    jvm.lock("around").acquireAsync(SOON).join().close();
    checkError("\"cannot make the transaction: the call is under a lock", finish);
    assertEquals(3, turns.update("b", old -> old.orElse(0) + 1));
  }

  @Test
  void ownedEntriesEndWithTheirLockOrItsProcess() {
    SharedMap<String, Integer> owned = jvm.map("owned", String.class, Integer.class);
    elixir.eval(
        """
        fill = fn lock ->
          own = [owned_by: lock]
          :ok = Starling.Map.put(jvm, "owned", "put", 1, own)
          :ok = Starling.Map.put_new(jvm, "owned", "new", 1, own)
          {:ok, 1} = Starling.Map.update(jvm, "owned", "update", 1, & &1, own)
          {:ok, 1} = Starling.Map.transact(jvm, [{"owned", "tx"}], fn _ -> {1, [{:put, "owned", "tx", 1}]} end, own)
          :ok = Starling.Map.put(jvm, "owned", "replace", 0)
          {:ok, true} = Starling.Map.replace(jvm, "owned", "replace", 0, 1, own)
        end
        :ok = Starling.Map.put(jvm, "owned", "stays", 1)
        {:ok, lock} = Starling.Lock.acquire(jvm, "session", data: :none)
        fill.(lock)
        """);
    assertEquals(6, owned.size());
    checkError("\"", "Starling.Map.put(jvm, \"owned\", \"put\", 2)");
    check("{:ok, 2}", "Starling.Map.update(jvm, \"owned\", \"put\", 0, &(&1 + 1))");
    check(":ok", "Starling.Map.delete(jvm, \"owned\", \"new\", owned_by: lock)");
    assertEquals(5, owned.size());
    check(":ok", "Starling.Lock.release(lock)");
    Await.until("they go", SOON, () -> owned.entries().equals(Map.of("stays", 1)));
    checkError(
        "\"the lease of owned_by", "Starling.Map.put(jvm, \"owned\", \"late\", 1, owned_by: lock)");
    checkError(
        "\"the lease of owned_by",
        "Starling.Map.delete(jvm, \"owned\", \"stays\", owned_by: lock)");

    elixir.eval(
        """
        {:ok, holder} = Agent.start(fn -> Starling.Lock.acquire(jvm, "session", wait: 30_000) end)
        {:ok, lock} = Agent.get(holder, & &1)
        fill.(lock)
        """);
    assertEquals(6, owned.size());
    elixir.eval("Process.exit(holder, :kill)");
    Await.until("they go", SOON, () -> owned.entries().equals(Map.of("stays", 1)));
  }

  @Test
  void aTransactionDropsAndGivesTheOwnersOfSingleKeys() {
    elixir.eval(
        """
        {:ok, one} = Starling.Lock.acquire(jvm, "one", data: :none, wait: 30_000)
        {:ok, two} = Starling.Lock.acquire(jvm, "two", data: :none)
        for key <- ~w(anew kept), do: :ok = Starling.Map.put(jvm, "each", key, 1, owned_by: one)
        keys = for key <- ~w(anew kept plain one two), do: {"each", key}
        change = &Starling.Map.transact(jvm, keys, fn _ -> {:done, &1} end)
        {:ok, :done} = change.([
          {:delete, "each", "anew"}, {:put, "each", "anew", 2}, {:put, "each", "kept", 2},
          {:put, "each", "plain", 2}, {:put, "each", "one", 2, owned_by: one},
          {:put, "each", "two", 2, owned_by: two}])
        :ok = Starling.Lock.release(one)
        """);
    SharedMap<String, Integer> each = jvm.map("each", String.class, Integer.class);
    Await.until("those of one go", SOON, () -> each.size() <= 3);
    assertEquals("{anew=2, plain=2, two=2}", each.entries().toString());
    checkError(
        "\"the lease of owned_by",
        "change.([{:delete, \"each\", \"plain\"}, {:put, \"each\", \"one\", 3, owned_by: one}])");
    check(":ok", "Starling.Lock.release(two)");
    Await.until("that of two goes", SOON, () -> each.size() <= 2);
    assertEquals("{anew=2, plain=2}", each.entries().toString());
  }

  @Test
  void aPrefixLimitsListingsAndSubscriptions() {
    elixir.eval(
        """
        {:ok, paths} = Starling.Map.subscribe(jvm, "paths", prefix: "a/")
        :ok = Starling.Set.add(jvm, "paths", "a/0")
        for {name, key} <- [{"paths", "a"}, {"paths2", "a/0"}, {"paths", "b/1"}, {"paths", "a/1"}],
          do: :ok = Starling.Map.put(jvm, name, key, 1)
        {:ok, units} = Starling.Map.subscribe(jvm, :entity, prefix: "a/")
        for id <- ["b/1", "a/1"], do: :ok = Starling.Map.put(jvm, :entity, id, %{})
        events = for _ <- 1..2, do: receive(do: ({:starling, event} -> event))
        Enum.each([paths, units], &Starling.unsubscribe/1)
        """);
    check("[{:put, :entity, \"a/1\", %{}}, {:put, \"paths\", \"a/1\", 1}]", "Enum.sort(events)");
    check("{:ok, %{\"a/1\" => 1}}", "Starling.Map.all(jvm, \"paths\", prefix: \"a/\")");
    check("{:ok, %{\"a/1\" => %{}}}", "Starling.Map.all(jvm, :entity, prefix: \"a/\")");
  }

  @Test
  void callsWithoutAFunctionHaveOneWinner() {
    elixir.eval(
        """
        race = fn call -> 1..20 |> Enum.map(&Task.async(fn -> call.(&1) end)) |> Task.await_many(50_000) end
        claims = race.(&Starling.Map.put_new(jvm, "m", "race", &1))
        winner = Enum.find_index(claims, &(&1 == :ok)) + 1
        """);
    check("19", "Enum.count(claims, &(&1 == {:exists, winner}))");
    check("{:ok, false}", "Starling.Map.replace(jvm, \"m\", \"race\", winner * 1.0, 0)");
    check(
        "%{{:ok, false} => 19, {:ok, true} => 1}",
        "Enum.frequencies(race.(fn _ -> Starling.Map.replace(jvm, \"m\", \"race\", winner, 0) end))");
    check("{:ok, 0}", "Starling.Map.get_latest(jvm, \"m\", \"race\")");
    check(
        "%{:error => 19, {:ok, 0} => 1}",
        "Enum.frequencies(race.(fn _ -> Starling.Map.take(jvm, \"m\", \"race\") end))");
    assertEquals(Optional.empty(), map.get("race"));
  }

  @Test
  void callsWithoutAFunctionHaveTheOptionsAndErrorsOfUpdate() {
    elixir.eval("put_new = &Starling.Map.put_new(jvm, \"m\", &1, &2, &3)");
    for (String rest : List.of("1, ttl: 0", "1, ack: :most", "self(), []", "<<0::800_000>>, []")) {
      checkError("\"", "put_new.(\"refused\", %s)".formatted(rest));
    }
    checkError("{:outcome_unknown", "put_new.(\"unacked\", 1, ack: :one, timeout: 100)");
    check(":ok", "put_new.(\"lasting\", 1, ttl: 1_000)");
    check("{:ok, true}", "Starling.Map.replace(jvm, \"m\", \"lasting\", 1, 2, ttl: :infinity)");
    check(":ok", "put_new.(\"brief\", 1, ttl: 1_000)");
    Await.until("it expires", SOON, () -> map.get("brief").isEmpty());
    assertEquals(Optional.of(2), map.get("lasting"));
    assertEquals(Optional.empty(), map.get("refused"));
  }

  @Test
  void aKilledCallerTakesNothing() {
    elixir.eval("holder = T.hold(jvm, \"token\")");
    checkError("{:taken", "Starling.Map.take(jvm, \"m\", \"token\", wait: 50)");
    elixir.eval(
        """
        taker = spawn(fn -> Starling.Map.take(jvm, "m", "token") end)
        T.await(fn -> match?({:monitored_by, [_ | _]}, Process.info(taker, :monitored_by)) end)
        Process.exit(taker, :kill)
        T.await(fn -> not Process.alive?(taker) end)
        {:ok, _} = T.add(jvm, "after the kill")
        """);
    check("{:ok, 2}", "T.finish(holder, &(&1 + 1))");
    assertEquals(Optional.of(2), map.getLatest("token"));
  }

  @Test
  void anUpdateUnderALostNamedLockWritesNothing() {
    elixir.eval(
        """
        holder = T.hold(jvm, "inner", fn update ->
          Process.flag(:trap_exit, true)
          {:ok, _} = Starling.Lock.acquire(jvm, "outer", owner: "outer")
          update.()
        end)
        """);
    force("outer");
    jvm.lock("outer").acquireAsync(SOON).join().close();
    checkError("\"cannot update", "T.finish(holder, fn _ -> 100 end)");
    check("{:ok, 2}", "T.add(jvm, \"inner\")");
  }

  @Test
  @Tag("full")
  void aNodeThatLosesItsRightsFreesItsKeys(@TempDir Path folder) throws IOException {
    Path rights = Files.writeString(folder.resolve("rights"), "*@* all");
    try (Swarm strict = alone("strict").rightsFile(rights).start()) {
      elixir.eval("holder = T.hold(:\"strict@127.0.0.1\", \"k\")");
      Files.writeString(rights, "strict@* all");
      SharedMap<String, Integer> own = strict.map("m", String.class, Integer.class);
      assertEquals(2, own.update("k", old -> old.orElseThrow() + 1));
      checkError("\"", "T.finish(holder, fn _ -> 100 end)");
    }
  }

  @Test
  @Tag("full")
  void aNodeThatStopsLetsTheFunctionFinish() {
    Swarm leaving = alone("leaving").start();
    elixir.eval("leaving = :\"leaving@127.0.0.1\"; holder = T.hold(leaving, \"k\")");
    CompletableFuture<Void> closed = CompletableFuture.runAsync(leaving::close);
    elixir.eval("T.await(fn -> Starling.Client.nodes(leaving) == [{leaving, :leaving}] end)");
    check("{:ok, 2}", "T.finish(holder, &(&1 + 1))");
    closed.join();
  }

  @Test
  @Tag("full")
  void aNodeThatStopsLetsTheFirstRunOfATransactionFinish() {
    Swarm ending = alone("ending").start();
    elixir.eval(
        """
        ending = :"ending@127.0.0.1"
        {:ok, 1} = T.add(ending, "k")
        test = self()
        late = Task.async(fn ->
          Starling.Map.transact(ending, [{"m", "k"}], fn _ ->
            send(test, :inside)
            T.await(fn -> Starling.Client.nodes(ending) == [{ending, :leaving}] end)
            {:late, [{:put, "m", "k", 2}]}
          end)
        end)
        receive do: (:inside -> :ok)
        """);
    ending.close();
    check("{:ok, :late}", "Task.await(late, 50_000)");
  }

  @Test
  @Tag("full")
  void aFloodOnOneKeyLeavesRoomForOthers() {
    elixir.eval(
        """
        holder = T.hold(jvm, "crowded")
        test = self()
        waiters = for _ <- 2..10_000 do
          pid = spawn(fn ->
            {:ok, _} = Starling.Wire.post(jvm, {:begin_update, "m", "crowded", %{wait: 600_000}})
            send(test, :sent)
            Process.sleep(:infinity)
          end)
          receive do: (:sent -> pid)
        end
        T.await(fn -> match?({:error, {:full, _}}, T.add(jvm, "crowded", wait: 0)) end)
        late = Task.async(fn -> T.add(jvm, "crowded") end)
        """);
    check("{:ok, 1}", "T.add(jvm, \"room\", wait: 0)");
    check(":ok", "Starling.Map.put_new(jvm, \"m\", \"more room\", 1, wait: 0)");
    check("nil", "Task.yield(late, 200)");
    check(
        "{:ok, 2}",
        "for pid <- waiters, do: Process.exit(pid, :kill); T.finish(holder, &(&1 + 1))");
    check("{:ok, 3}", "Task.await(late, 50_000)");
  }

  @Test
  @Tag("full")
  void aFloodOfTransactionsThatShareAKeyLeavesRoomForOthers() {
    elixir.eval(
        """
        {:ok, 1} = T.add(jvm, "shared")
        test = self()
        begun = for i <- 1..5_000 do
          begin = {:begin_transaction, [{"m", "own #{i}"}, {"m", "shared"}], %{}}
          spawn(fn -> send(test, {:begun, GenServer.call({:starling, jvm}, begin, 50_000)}); Process.sleep(:infinity) end)
        end
        answers = for _ <- begun, uniq: true, do: receive(do: ({:begun, answer} -> with({:error, {why, _}} <- answer, do: why)))
        """);
    check("[:full, {:ok, %{{\"m\", \"shared\"} => 1}}]", "Enum.sort(answers)");
    check("{:ok, 1}", "T.add(jvm, \"beside\")");
    check("{:ok, 2}", "for pid <- begun, do: Process.exit(pid, :kill); T.add(jvm, \"shared\")");
  }

  @Test
  @Tag("full")
  void aBurstOfCallsSucceedsAlsoIfItsAnswersExceedTheQueueOfTheConnection() {
    try (Swarm small = alone("small").bufferMemory(32 << 20).start()) {
      elixir.eval(
          """
          burst = fn count, key, value ->
            put = fn i -> Starling.Map.put_new(:"small@127.0.0.1", "m", key.(i), value) end
            1..count
            |> Task.async_stream(put, max_concurrency: count, timeout: :infinity)
            |> Enum.frequencies_by(fn {:ok, answer} -> with {:exists, _} <- answer, do: :exists end)
            |> Enum.sort()
          end
          """);
      check("[ok: 10000]", "burst.(10_000, &to_string/1, 1)");
      check(
          "[exists: 1, ok: 1]",
          "burst.(2, fn _ -> \"large\" end, String.duplicate(\"x\", 50_000))");
      check("[exists: 500]", "burst.(500, fn _ -> \"large\" end, 1)");
      assertEquals(10_001, small.map("m", String.class, Value.class).size());
    }
  }

  @Test
  @Tag("full")
  void theQueueOfOneLockLeavesRoomForOthers() {
    elixir.eval(
        """
        lock = &GenServer.call({:starling, jvm}, {:lock, &1, %{wait: &2}}, 60_000)
        {:ok, _} = lock.("queued", 30_000)
        test = self()
        waiters = for _ <- 1..1_100, do: spawn(fn -> send(test, {:refused, lock.("queued", 50_000)}) end)
        for _ <- 1..101, do: receive(do: ({:refused, {:error, "BEAM processes" <> _}} -> :ok))
        """);
    check(
        ":ok",
        "{:ok, _} = lock.(\"other\", 0); GenServer.call({:starling, jvm}, {:unlock, \"other\"})");
    check(
        ":ok",
        "for pid <- waiters, do: Process.exit(pid, :kill); GenServer.call({:starling, jvm}, {:unlock, \"queued\"})");
  }

  /** Each call appends a number of its own, so the final list shows which calls have counted. */
  @Test
  @Tag("full")
  void killsOfCallersAndJvmNodesLoseAndRepeatNoUpdate() throws IOException {
    List<StarlingProcess> voters = new ArrayList<>();
    try {
      for (int i = 0; i < 3; i++) {
        voters.add(voter(i));
      }
      elixir.eval(APPENDERS);
      for (int round = 0; round < 2; round++) {
        elixir.eval("T.await(seated); progress.()");
        String used = elixir.eval("Starling.Client.nodes(Voters) |> hd() |> elem(0)");
        int victim = used.charAt(used.indexOf('@') - 1) - '0';
        elixir.eval("holder = T.hold(Voters, \"held\")");
        voters.get(victim).close();
        // Until the client has seen the loss, too, it sends the write, whose outcome is unknown.
        elixir.eval("T.await(fn -> Starling.Client.nodes(Voters)[%s] == nil end)".formatted(used));
        elixir.eval("T.await(fn -> %s not in Node.list(:connected) end)".formatted(used));
        checkError(":noconnection", "T.finish(holder, fn _ -> 100 end)");
        elixir.eval("progress.()");
        voters.set(victim, voter(victim));
      }
      check("{:ok, 3}", "T.add(Voters, \"held\")");
      check("[lost: [], refused: [], repeated: [], ran_twice: [], whole: true]", VERDICT);
    } finally {
      voters.forEach(StarlingProcess::close);
    }
  }

  private static final String APPENDERS =
      """
      {:ok, _} = Starling.Client.start_link(name: Voters, nodes: for(i <- 0..2, do: :"v#{i}@127.0.0.1"))
      T.await(fn -> match?({:ok, _}, Starling.Map.update(Voters, "m", "list", [], & &1)) end)
      # The first leader needs only two voters, and the swarm would not outlast the loss of one.
      seated = fn ->
        Enum.all?(0..2, fn i ->
          seats = GenServer.call({:starling, :"v#{i}@127.0.0.1"}, :voters, 30_000).seats
          Enum.count(seats, &(&1.state == :present)) == 3
        end)
      end
      log = :ets.new(:log, [:public, :duplicate_bag])
      append = fn ->
        id = System.unique_integer([:positive, :monotonic])
        add = fn list -> :ets.insert(log, {:ran, id}); Process.sleep(5); [id | list] end
        both = fn values -> Process.sleep(5); {id, for(key <- ["list", "even"], do: {:put, "m", key, [id | values[{"m", key}] || []]})} end
        answer = if rem(id, 2) == 0,
          do: Starling.Map.transact(Voters, [{"m", "list"}, {"m", "even"}], both),
          else: Starling.Map.update(Voters, "m", "list", [id], add)
        outcome = case answer do
          {:ok, _} -> :ok
          {:error, {:outcome_unknown, _}} -> :unknown
          {:error, _} -> Process.sleep(10); :refused
        end
        :ets.insert(log, {outcome, id})
      end
      ids = fn outcome -> for {_, id} <- :ets.lookup(log, outcome), do: id end
      call = fn patience ->
        {pid, monitor} = spawn_monitor(append)
        receive do: ({:DOWN, ^monitor, _, _, _} -> :ok), after: (patience.() -> Process.exit(pid, :kill))
      end
      workers = for patience <- [fn -> :infinity end, fn -> :infinity end, fn -> :rand.uniform(40) end],
        do: spawn(fn -> Stream.repeatedly(fn -> call.(patience) end) |> Stream.run() end)
      progress = fn -> goal = length(ids.(:ok)) + 40; T.await(fn -> length(ids.(:ok)) >= goal end) end
      """;

  private static final String VERDICT =
      """
      for pid <- workers, do: Process.exit(pid, :kill)
      {confirmed, refused, ran} = {ids.(:ok), ids.(:refused), ids.(:ran)}
      {:ok, %{{"m", "list"} => list, {"m", "even"} => even}} = Starling.Map.transact(Voters, [{"m", "list"}, {"m", "even"}], &{&1, []})
      GenServer.stop(Voters)
      [lost: confirmed -- list, refused: Enum.filter(refused, &(&1 in list)),
       repeated: list -- Enum.uniq(list), ran_twice: ran -- Enum.uniq(ran),
       whole: even == Enum.filter(list, &(rem(&1, 2) == 0))]
      """;

  private static StarlingProcess voter(int number) throws IOException {
    return StarlingProcess.start(
        "v" + number + "@127.0.0.1",
        COOKIE,
        epmd.port(),
        "--swarm=voters",
        "--voters=3",
        "--lease=2s",
        "--strategy=epmd",
        "--hosts=v0@127.0.0.1,v1@127.0.0.1,v2@127.0.0.1");
  }
}
