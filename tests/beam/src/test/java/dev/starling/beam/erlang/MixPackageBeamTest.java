package dev.starling.beam.erlang;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Command;
import dev.starling.beam.support.DocumentedCode;
import dev.starling.beam.support.Elixir;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.StarlingProcess;
import dev.starling.core.api.HeldLock;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Right;
import dev.starling.core.api.Rights;
import dev.starling.swarm.Lease;
import dev.starling.swarm.Shards;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.swarm.Topic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds the Mix package of {@code modules/elixir}, runs its tests, and uses it with JVM nodes. */
class MixPackageBeamTest {
  private static final Path PACKAGE = Path.of("..", "..", "modules", "elixir").toAbsolutePath();
  private static final String COOKIE = "mix-package";
  private static final Duration BUILD = Duration.ofMinutes(3);

  /** Starts singletons whose child tells the test its pid and token, and ignores a shutdown. */
  private static final String SINGLETONS =
      """
      defmodule Job do
        def start_link(test, token, startup) do
          :proc_lib.start_link(Kernel, :apply, [fn ->
            Process.flag(:trap_exit, true)
            send(test, {:started, self(), token})
            Process.sleep(startup)
            :proc_lib.init_ack({:ok, self()})
            Process.sleep(:infinity)
          end, []])
        end

        def supervise(options) do
          {job, options} = Keyword.split(options, [:shutdown, :startup])
          test = self()
          child = fn token ->
            start = {Job, :start_link, [test, token, job[:startup] || 0]}
            %{id: Job, start: start, shutdown: job[:shutdown] || 10}
          end
          spec = {Starling.Singleton, [child: child] ++ options}
          {:ok, pid} = Supervisor.start_link([spec], strategy: :one_for_one, max_restarts: 100)
          pid
        end

        def shards(options) do
          {job, options} = Keyword.split(options, [:shutdown, :startup])
          test = self()
          child = fn shard, token ->
            start = {Job, :start_link, [test, {shard, token}, job[:startup] || 0]}
            %{id: Job, start: start, shutdown: job[:shutdown] || 10}
          end
          spec = {Starling.Shards, [child: child] ++ options}
          {:ok, pid} = Supervisor.start_link([spec], strategy: :one_for_one)
          pid
        end

        def started, do: receive(do: ({:started, pid, token} -> {pid, token}))

        def await(test), do: test.() || (Process.sleep(10) && await(test))

        def ended(pid) do
          monitor = Process.monitor(pid)
          receive do: ({:DOWN, ^monitor, _, _, _} -> :ended)
        end

        def stop(supervisor), do: with(:ok <- Supervisor.stop(supervisor), do: flush())
        def flush, do: receive(do: (_ -> flush()), after: (0 -> :ok))
      end
      """;

  @TempDir static Path build;

  private static Epmd epmd;
  private static Elixir elixir;
  private static Swarm jvm;

  @BeforeAll
  static void start() throws IOException {
    epmd = Epmd.start();
    mix("mix do format --check-formatted + compile --warnings-as-errors");
    jvm = builder("jvm").swarmName("jvm").quorum(Quorum.ONE).start();
    elixir = Elixir.start("app@127.0.0.1", COOKIE, epmd.port());
    elixir.eval(
        """
        true = Code.prepend_path("%s/lib/starling/ebin")
        jvm = :"jvm@127.0.0.1"
        next = fn -> receive do message -> message after 30_000 -> :nothing end end
        """
            .formatted(build));
    elixir.eval(SINGLETONS);
  }

  @AfterAll
  static void stop() {
    elixir.close();
    jvm.close();
    epmd.close();
  }

  private static String mix(String command) {
    ProcessBuilder mix = in(PACKAGE, command);
    mix.environment().put("MIX_BUILD_PATH", build.toString());
    mix.environment().put("MIX_ENV", "test");
    mix.environment().put("ERL_EPMD_PORT", Integer.toString(epmd.port()));
    return Command.run(mix, BUILD);
  }

  private static ProcessBuilder in(Path folder, String command) {
    return new ProcessBuilder("sh", "-ec", command).directory(folder.toFile());
  }

  private static SwarmBuilder builder(String name) {
    return Swarm.builder()
        .quorum(Quorum.ONE)
        .name(name + "@127.0.0.1")
        .cookie(COOKIE)
        .epmdPort(epmd.port());
  }

  /** Returns a swarm of one node. Without its name it would merge with those of other tests. */
  private static Swarm node(String name) {
    return builder(name).swarmName(name).start();
  }

  private static void check(String expected, String code) {
    assertEquals(expected, elixir.eval(code), code);
  }

  @Test
  @Tag("full")
  void itsOwnTestsPass() {
    String output =
        mix("elixir --name unit@127.0.0.1 --cookie unit -S mix test --warnings-as-errors");
    assertTrue(output.matches("(?s).*([1-9]\\d* tests, 0 failures|[1-9]\\d* passed).*"), output);
  }

  @Test
  @Tag("smoke")
  void theGuideWorks() throws IOException {
    // MixProjectBeamTest runs the files of a project, and the commands.
    List<DocumentedCode> blocks =
        DocumentedCode.of("guides/elixir-package.md").stream()
            .filter(block -> block.language().equals("elixir") && !block.code().startsWith("# "))
            .toList();
    assertTrue(blocks.size() >= 9, "the page has code");
    for (DocumentedCode block : blocks) {
      if (block.code().contains("Singleton.via")) {
        elixir.eval("Job.await(fn -> GenServer.whereis(Starling.Singleton.via(\"invoices\")) end)");
      } else if (block.code().contains("Shards.via")) {
        elixir.eval(
            "for n <- 0..3, do: Job.await(fn ->"
                + " GenServer.whereis(Starling.Shards.via(\"trucks\", n)) end)");
      }
      block.run(elixir::eval);
    }
    elixir.eval("Job.stop(supervisor)");
  }

  @Test
  void setsAreSharedWithJava() {
    check(":ok", "Starling.Set.add(jvm, \"blocked\", \"eve\", ack: :all)");
    jvm.set("blocked", String.class).add("bob").toCompletableFuture().join();
    check("{:ok, true}", "Starling.Set.contains(jvm, \"blocked\", \"bob\")");
    check(":ok", "Starling.Set.delete(jvm, \"blocked\", \"bob\")");
    check("{:ok, false}", "Starling.Set.contains(jvm, \"blocked\", \"bob\")");
    check("true", "Starling.Set.all(jvm, \"blocked\") == {:ok, MapSet.new([\"eve\"])}");
  }

  @Test
  void aNodeWithoutTheDataSaysSo() {
    try (Swarm joining =
        builder("joining")
            .swarmName("joining")
            .joinOnly(true)
            .quorum(Quorum.majorityOf(3))
            .start()) {
      elixir.eval(
          """
          ask = &GenServer.call({:starling, :"%s"}, &1)
          %%{state: :joining, swarm: "joining", members: []} = ask.(:status)
          for request <- [{:get, "m", "k"}, {:get, :entity, "k"}, {:all, "m"}, {:counter, "c"},
                          {:elements, "s"}, {:contains, "s", "e"}, {:with_tags, %%{}}, :topics,
                          {:ack, :local, {:delete, "m", "k"}}, {:remove, "s", "e"}],
              do: {:error, {:not_ready, _}} = ask.(request)
          :ok = ask.({:put, "m", "k", 1})
          {:ok, 1} = ask.({:get, "m", "k"})
          {:error, "" <> _} = ask.({:has_version, %%{1 => 2}})
          false = ask.({:has_version, %%{{"other", 1} => 2}})
          true = ask.({:has_version, ask.(:data_version)})
          :ok = ask.({:subscribe, :data, self()})
          %%{"k" => 1} = ask.({:all, "m"})
          ask.({:unsubscribe, :data, self()})
          """
              .formatted(joining.self().name()));
    }
  }

  /**
   * With these leases, nothing would move within the test unless it is handed over. A holder has an
   * eighth of the leave timeout to finish, which must also suffice on a busy machine.
   */
  @Test
  @Tag("full")
  void allWorkMovesToANodeWithANewName() throws InterruptedException {
    try (Swarm old = builder("old").swarmName("moves").leaveTimeout(BUILD).start()) {
      elixir.eval(
          """
          {:ok, client} = Starling.Client.start_link(name: Moves, nodes: :"old@127.0.0.1")
          singleton = Job.supervise(nodes: Moves, name: "one", lease: 3_600_000)
          {_, token} = Job.started()
          {:ok, %{node: :"old@127.0.0.1"}} = Starling.commander(Moves)
          shards = Job.shards(nodes: Moves, name: "group", count: 1)
          Job.started()
          {:ok, news} = Starling.Topic.subscribe(Moves, "news")
          """);
      // Only now, or it would command a swarm of its own, whose locks the merge could take.
      try (Swarm fresh = builder("fresh").swarmName("moves").start()) {
        moveWork(old, fresh);
      }
    }
  }

  private static void moveWork(Swarm old, Swarm fresh) throws InterruptedException {
    fresh.connect("old@127.0.0.1").toCompletableFuture().join();
    fresh.awaitReady(BUILD);
    elixir.eval(
        """
        both = ["old@127.0.0.1": :ready, "fresh@127.0.0.1": :ready]
        Job.await(fn -> Starling.Client.nodes(Moves) == both end)
        {:ok, tasks} = Task.Supervisor.start_link()
        holder = Task.Supervisor.async_nolink(tasks, fn ->
          Starling.Lock.run(Moves, "work", fn _ ->
            Process.register(self(), :holder)
            Job.await(fn -> match?([{:"fresh@127.0.0.1", _} | _], Starling.Client.nodes(Moves)) end)
            Starling.Counter.add(Moves, "done", 1)
          end)
        end)
        Job.await(fn -> Process.whereis(:holder) end)
        """);
    assertEquals(List.of(), old.leave().missed());
    check("{:ok, :ok}", "Task.await(holder, 30_000)");
    check("{:ok, 1}", "Starling.Counter.value(Moves, \"done\")");
    elixir.eval(
        """
        receive do: ({:starling, {:missed, {:topic, "news"}, :unknown}} -> :ok)
        {job, _} = receive do: ({:started, pid, {_, _, _} = later} when later > token -> {pid, later})
        {_, {0, _}} = Job.started()
        Job.await(fn -> GenServer.whereis(Starling.Singleton.via("one")) == job end)
        """);
    fresh.topic("news", Integer.class).publish(7);
    check("7", "receive do: ({:starling, {:topic, \"news\", _, value}} -> value)");
    elixir.eval(
        "Starling.unsubscribe(news); Job.stop(singleton); Job.stop(shards);"
            + " Job.stop(tasks); GenServer.stop(client)");
  }

  @Test
  @Tag("full")
  void aProcessThatHasReadOfItsLossIsGuardedOnlyForItsKeys() {
    try (Swarm orders = builder("orders").swarmName("orders").start()) {
      elixir.eval(
          """
          {:ok, client} = Starling.Client.start_link(name: Orders, nodes: :"orders@127.0.0.1")
          Task.await(Task.async(fn ->
            Process.flag(:trap_exit, true)
            {:ok, lock} = Starling.Lock.acquire(Orders, "order", at_most: 2000, wait: 30_000)
            put = &Starling.Map.put(Orders, "orders", "n", &1)
            later = Task.async(fn -> Starling.Lock.run(Orders, "order", [wait: 30_000], fn _ -> put.(50) end) end)
            {:ok, :ok} = Task.await(later, 30_000)
            {:error, _} = put.(1)
            receive do: ({:EXIT, _, {:lock_lost, "order", _}} -> :ok)
            {:error, _} = put.(1)
            other = &Starling.Map.put(Orders, "orders", "other", &1)
            :ok = Task.await(Task.async(fn -> other.(1) end))
            :ok = other.(2)
            Starling.Lock.release(lock)
            :ok = put.(51)
          end), 60_000)
          GenServer.stop(client)
          """);
      assertEquals(51, orders.map("orders", String.class, Integer.class).get("n").orElseThrow());
    }
  }

  @Test
  @Tag("full")
  void aNodeThatLeavesTellsAHolderWithAMaximum() {
    try (Swarm leaving =
        builder("leaving").swarmName("leaving").leaveTimeout(Duration.ofSeconds(16)).start()) {
      elixir.eval(
          """
          test = self()
          {_, monitor} = spawn_monitor(fn ->
            request = {:lock, "long", %{wait: 30_000, at_most: 3_600_000}}
            send(test, GenServer.call({:starling, :"leaving@127.0.0.1"}, request, 60_000))
            Process.sleep(:infinity)
          end)
          {:ok, _} = next.()
          """);
      assertEquals(List.of(), leaving.leave().missed());
      elixir.eval("{:DOWN, ^monitor, _, _, {:lock_lost, \"long\", _}} = next.()");
    }
  }

  @Test
  @Tag("full")
  void aLockOutlastsItsConnectionForTheTimeThatWasConfirmed() throws InterruptedException {
    try (Swarm cut = builder("cut").swarmName("cut").lease(Duration.ofSeconds(1)).start()) {
      elixir.eval(
          """
          test = self()
          cut = :"cut@127.0.0.1"
          spawn(fn ->
            Process.flag(:trap_exit, true)
            {:ok, _} = GenServer.call({:starling, cut}, {:lock, "kept", %{wait: 30_000}}, 60_000)
            sent = System.os_time(:millisecond)
            {:ok, millis} = GenServer.call({:starling, cut}, {:remaining, "kept", self()})
            Node.disconnect(cut)
            send(test, sent + millis)
          end)
          """);
      long promised = Long.parseLong(elixir.eval("next.()"));
      cut.lock("kept").acquire(BUILD).close();
      assertTrue(System.currentTimeMillis() >= promised, "the lock was free too early");
    }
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
    check(":ok", "Starling.Map.put(jvm, \"sessions\", \"s2\", %{user_name: \"bob\"}, ttl: 1)");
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
  void tagsAreFoundAndWatched() {
    jvm.setTag("zone", "東京");
    String member = "%{node: :\"jvm@127.0.0.1\", tags: %{\"zone\" => \"東京\"}}";
    elixir.eval(
        """
        {:ok, [member]} = Starling.Tags.find(jvm, zone: "東京")
        ^member = %s
        {:ok, []} = Starling.Tags.find(jvm, zone: "東京", rack: "7")
        {:ok, %%{"zone" => "東京"}} = Starling.Tags.of(jvm, jvm)
        {:error, "tags are a map" <> _} = Starling.Tags.watch(jvm, rack: 7)
        {:ok, watch} = Starling.Tags.watch(jvm, zone: "東京")
        {:starling, {:tags, %%{zone: "東京"}, %%{members: [^member], added: [^member]}}} = next.()
        """
            .formatted(member));
    jvm.removeTag("zone");
    elixir.eval(
        """
        {:starling, {:tags, _, %{members: [], removed: [^member]}}} = next.()
        Starling.unsubscribe(watch)
        """);
  }

  @Test
  void topicsAreSharedWithJava() throws InterruptedException {
    record Price(String symbol, int cents) {}
    Topic<Price> prices = jvm.topic("prices", Price.class);
    BlockingQueue<Price> received = new LinkedBlockingQueue<>();
    Subscription subscription = prices.subscribe(received::add);
    elixir.eval(
        """
        {:ok, %{^jvm => :delivered}} =
          Starling.Topic.publish(jvm, "prices", %{symbol: "ACME", cents: 7}, priority: :critical)
        {:error, "" <> _} = Starling.Topic.subscribe(jvm, "")
        {:error, "" <> _} = Starling.Topic.publish(jvm, "prices", self())
        {:ok, prices} = Starling.Topic.subscribe(jvm, "prices")
        """);
    assertEquals(new Price("ACME", 7), received.take());
    subscription.close();
    prices.publish(new Price("INIT", 9));
    elixir.eval(
        """
        {:starling, {:topic, "prices", ^jvm, %{"symbol" => "INIT", "cents" => 9}}} = next.()
        Starling.unsubscribe(prices)
        {:ok, relayed} = Starling.subscribe(jvm, {:via, {:topic, "news"}})
        {:ok, _} = Starling.Topic.publish(jvm, "news", 1)
        {:starling, {:via, nil, {:topic, "news", ^jvm, 1}}} = next.()
        Starling.unsubscribe(relayed)
        """);
    Await.until("the subscription ends", BUILD, () -> prices.subscribers().isEmpty());
  }

  @Test
  void shardsAreDividedAmongProcessesAndJava() {
    Shards devices = jvm.shards("devices", 6);
    check("" + devices.shardOf("é-7"), "Starling.Shards.shard_of(\"é-7\", 6)");
    elixir.eval(
        """
        started = fn count -> Map.new(1..count, fn _ ->
          {pid, {shard, token}} = Job.started(); {shard, {pid, token}} end) end
        first = Job.shards(nodes: jvm, name: "devices", count: 6, shutdown: 200)
        all = started.(6)
        {:ok, ^jvm} = Starling.Shards.owner(jvm, "devices", 6, "truck")
        {:error, "" <> _} = Starling.Shards.owner(jvm, "devices", 7, "truck")
        second = Job.shards(nodes: jvm, name: "devices", count: 6)
        moved = started.(3)
        """);
    check(
        "[true, true, true]",
        """
        for {shard, {_, token}} <- moved, {old, older} = all[shard],
          do: not Process.alive?(old) and token > older
        """);
    check(
        "true",
        """
        [{shard, {pid, token}} | _] = Map.to_list(moved)
        Process.exit(pid, :kill)
        match?({_, {^shard, ^token}}, Job.started())
        """);
    Subscription task = devices.whileOwner((shard, term) -> {});
    Await.until("Java has its share", BUILD, () -> devices.owned().size() == 2);
    elixir.eval("Job.stop(first); Job.stop(second)");
    Await.until("Java has all", BUILD, () -> devices.owned().size() == 6);
    task.close();
  }

  @Test
  @Tag("full")
  void theShardsOfAProcessMoveWhenItHangsOrEndsOrItsNodeLeaves() {
    try (Swarm fast =
        builder("fast").swarmName("fast").suspectAfter(Duration.ofSeconds(1)).start()) {
      Shards pair = fast.shards("pair", 2);
      for (String fault : new String[] {"Process.sleep(:infinity)", "exit(:kill)"}) {
        elixir.eval(
            """
            test = self()
            spawn(fn ->
              Stream.repeatedly(fn ->
                Process.sleep(10)
                GenServer.call({:starling, :"fast@127.0.0.1"}, {:own, "pair", 2, %%{}}, 60_000)
              end) |> Enum.find(&match?({:ok, %%{0 => _, 1 => _}, _}, &1))
              send(test, :owner)
              %s
            end)
            :owner = next.()
            """
                .formatted(fault));
        Subscription task = pair.whileOwner((shard, term) -> {});
        Await.until("Java has all", BUILD, () -> pair.owned().size() == 2);
        task.close();
      }
      elixir.eval(
          """
          supervisor = Job.shards(nodes: :"fast@127.0.0.1", name: "last", count: 1)
          {job, _} = Job.started()
          """);
      assertEquals(List.of(), fast.leave().missed());
      check("false", "Process.alive?(job)");
      elixir.eval("Job.stop(supervisor)");
    }
  }

  @Test
  @Tag("full")
  void theShardsOfAProcessWhoseChildrenCannotStartMove() {
    try (Swarm host = node("host")) {
      elixir.eval(
          """
          test = self()
          child = fn _, _ -> send(test, :tried); exit(:no_database) end
          spec = {Starling.Shards, nodes: :"host@127.0.0.1", name: "broken", count: 4, child: child}
          {:ok, supervisor} = Supervisor.start_link([spec], strategy: :one_for_one)
          :tried = next.()
          """);
      BooleanSupplier reported =
          () -> host.problems().stream().anyMatch(each -> each.code().equals("task-failing"));
      Shards broken = host.shards("broken", 4);
      Subscription task = broken.whileOwner((shard, term) -> {});
      Await.until("Java has all", BUILD, () -> broken.owned().size() == 4);
      Await.until("the problem is listed", BUILD, reported::getAsBoolean);
      elixir.eval("Job.flush()");
      task.close();
      check(":tried", "next.()");
      elixir.eval("Job.stop(supervisor)");
      Await.until("the problem ends", BUILD, () -> !reported.getAsBoolean());
    }
  }

  @Test
  void timesCanBeInfinite() throws InterruptedException {
    check(
        ":ok",
        "Starling.Map.put(jvm, \"m\", \"k\", 1, ack: :all, timeout: :infinity, ttl: :infinity)");
    check("{:ok, %{}}", "Starling.Topic.publish(jvm, \"nobody\", 1, timeout: :infinity)");
    Lease lease = jvm.lock("endless").acquire(BUILD);
    elixir.eval(
        """
        options = [wait: :infinity, at_most: :infinity]
        waiter = Task.async(fn -> Starling.Lock.run(jvm, "endless", options, fn _ -> :mine end) end)
        {:error, {:taken, _}} = Starling.Lock.acquire(jvm, "endless", wait: 50)
        """);
    lease.close();
    check("{:ok, :mine}", "Task.await(waiter, 30_000)");
  }

  @Test
  void topicsAndShardsNeedRights() {
    Rights rights = Rights.NONE.grant("strict@*", Right.values());
    try (Swarm strict =
        builder("strict").swarmName("strict").rights(rights).tag("a", "b").start()) {
      elixir.eval(
          """
          strict = :"%s"
          {:ok, [_]} = Starling.Tags.find(strict, [])
          {:error, "not allowed" <> _} = Starling.Topic.publish(strict, "t", 1)
          {:error, "not allowed" <> _} = Starling.Topic.subscribe(strict, "t")
          {:error, "not allowed" <> _} = GenServer.call({:starling, strict}, {:own, "g", 1, %%{}})
          """
              .formatted(strict.self().name()));
    }
  }

  @Test
  void aLockExcludesJava() throws InterruptedException {
    try (Lease lease = jvm.lock("invoice").acquire(BUILD)) {
      elixir.eval("{:error, {:taken, _}} = Starling.Lock.run(jvm, \"invoice\", & &1)");
    }
    elixir.eval("{:ok, lock} = Starling.Lock.acquire(jvm, \"invoice\", wait: 30_000)");
    assertEquals(Optional.empty(), jvm.lock("invoice").tryAcquire());
    HeldLock held =
        jvm.locks().toCompletableFuture().join().stream()
            .filter(each -> each.name().equals("invoice"))
            .findFirst()
            .orElseThrow();
    check("\"" + held.token() + "\"", "Starling.Lock.token_to_string(lock.token)");
    elixir.eval(
        "{:error, \"\" <> _} = GenServer.call({:starling, jvm}, {:extend, \"invoice\", 1})");
    check(":ok", "Starling.Lock.release(lock)");
    check("{:ok, true}", "Starling.Lock.run(jvm, \"invoice\", &(&1 > lock.token))");
    check(
        ":out",
        "try do Starling.Lock.run(jvm, \"invoice\", fn _ -> throw(:out) end) catch x -> x end");
    jvm.lock("invoice").tryAcquire().orElseThrow().close();
  }

  @Test
  void aSingletonRunsOnceAndMovesOn() throws InterruptedException {
    jvm.lock("elected").acquire(BUILD).close();
    elixir.eval(
        """
        first = Job.supervise(nodes: jvm, name: "billing", lease: 60_000)
        {job, token} = Job.started()
        second = Job.supervise(nodes: jvm, name: "billing", lease: 60_000)
        [{_, waiting, _, _}] = Supervisor.which_children(second)
        Job.await(fn -> match?(%{runner: nil, request: {_, _}}, :sys.get_state(waiting)) end)
        """);
    assertEquals(Optional.empty(), jvm.lock("billing").tryAcquire());
    elixir.eval("Supervisor.stop(first); {next_job, next_token} = Job.started()");
    check("{false, true}", "{Process.alive?(job), next_token > token}");
    check("true", "Process.exit(next_job, :kill); elem(Job.started(), 1) > next_token");
    elixir.eval("Job.stop(second)");
    jvm.lock("billing").acquire(BUILD).close();
  }

  @Test
  @Tag("full")
  void aSingletonStopsWithItsNode() throws InterruptedException {
    try (Swarm other = node("other")) {
      other.lock("elected").acquire(BUILD).close();
      elixir.eval(
          """
          supervisor = Job.supervise(nodes: :"other@127.0.0.1", name: "report", lease: 600_000)
          {job, _} = Job.started()
          Node.disconnect(:"other@127.0.0.1")
          """);
      check(":ended", "Job.ended(job)");
      elixir.eval("Job.stop(supervisor)");
      assertEquals(Optional.empty(), other.lock("report").tryAcquire(), "the lease still runs");
    }
  }

  @Test
  @Tag("long")
  void aSingletonLeavesAFrozenNodeForAnother() throws Exception {
    try (StarlingProcess a =
            StarlingProcess.start(
                "a@127.0.0.1", COOKIE, epmd.port(), "--voters", "3", "--swarm", "voters");
        Swarm b = voter("b");
        Swarm c = voter("c")) {
      b.connect("a@127.0.0.1").toCompletableFuture().join();
      c.connect("a@127.0.0.1").toCompletableFuture().join();
      b.awaitReady(BUILD);
      c.awaitReady(BUILD);
      elixir.eval(
          """
          first = Job.supervise(nodes: :"a@127.0.0.1", name: "poll", lease: 10_000)
          {job, token} = Job.started()
          second = Job.supervise(nodes: :"b@127.0.0.1", name: "poll", lease: 10_000)
          [{_, singleton, _, _}] = Supervisor.which_children(first)
          deadline = :sys.get_state(singleton).deadline
          """);
      Await.until(
          "the first lease is over",
          BUILD,
          () -> elixir.eval("System.monotonic_time(:millisecond) > deadline").equals("true"));
      check("true", "Process.alive?(job)");
      a.signal("-STOP");
      check("{true, false}", "{elem(Job.started(), 1) > token, Process.alive?(job)}");
      elixir.eval("Job.stop(first); Job.stop(second)");
    }
  }

  private static Swarm voter(String name) {
    return builder(name).swarmName("voters").quorum(Quorum.majorityOf(3)).start();
  }

  @Test
  @Tag("long")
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
