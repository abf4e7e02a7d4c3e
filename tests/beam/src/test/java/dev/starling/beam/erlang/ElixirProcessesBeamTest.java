package dev.starling.beam.erlang;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Elixir;
import dev.starling.beam.support.Epmd;
import dev.starling.core.api.BeamAddress;
import dev.starling.core.api.BeamPid;
import dev.starling.core.api.ElixirStruct;
import dev.starling.core.api.Value;
import dev.starling.swarm.BeamServer;
import dev.starling.swarm.Presence;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmException;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Exchanges data with the processes of one Elixir node. {@code shop.exs} stands in for Phoenix and
 * Decimal, unless {@code ERL_FLAGS} puts these libraries on the code path.
 */
class ElixirProcessesBeamTest {
  private static final String COOKIE = "elixir-processes";
  private static final String APP = "app@127.0.0.1";
  private static final Duration SOON = Duration.ofSeconds(30);

  private static Epmd epmd;
  private static Elixir elixir;
  private static Swarm jvm;

  enum State {
    IN_TRANSIT
  }

  @ElixirStruct("Shop.Order")
  record Order(
      State state,
      BigDecimal unitPrice,
      Instant placedAt,
      ZonedDateTime dueAt,
      LocalDate day,
      LocalTime opens,
      LocalDateTime seenAt,
      Set<Integer> shelves,
      Optional<String> note) {}

  record Ok(BeamPid pid) {}

  @BeforeAll
  static void start() throws IOException {
    epmd = Epmd.start();
    elixir = Elixir.start(APP, COOKIE, epmd.port());
    jvm =
        Swarm.builder()
            .bufferMemory(64 << 20)
            .name("jvm@127.0.0.1")
            .cookie(COOKIE)
            .epmdPort(epmd.port())
            .start();
    Path script = Path.of("src/test/resources/shop.exs").toAbsolutePath();
    elixir.eval("Code.require_file(\"" + script + "\"); jvm = :\"jvm@127.0.0.1\"");
    await(jvm.connect(APP));
  }

  @AfterAll
  static void stop() {
    jvm.close();
    elixir.close();
    epmd.close();
  }

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
    T next = queue.poll(SOON.toSeconds(), TimeUnit.SECONDS);
    assertTrue(next != null, elixir::output);
    return next;
  }

  private static SwarmException failure(CompletionStage<?> stage) {
    return assertInstanceOf(
        SwarmException.class,
        assertThrows(CompletionException.class, () -> await(stage)).getCause());
  }

  private static CompletionStage<Value> call(String module, String function, Value... arguments) {
    return jvm.call(APP, module, function, List.of(arguments), SOON);
  }

  private static Value evaluate(String code) {
    return await(call("Elixir.Code", "eval_string", Value.of(code))).asList(Value.class).get(0);
  }

  private static BeamPid startLog(String options) {
    return evaluate("GenServer.start(Shop.Log, [], " + options + ")").as(Ok.class).pid();
  }

  @Test
  void aStructIsARecordInBothDirections() {
    Order order =
        new Order(
            State.IN_TRANSIT,
            new BigDecimal("-12.50"),
            Instant.parse("2026-01-31T09:30:00.123456Z"),
            ZonedDateTime.parse("2026-07-01T12:00+02:00[Europe/Paris]"),
            LocalDate.parse("2026-01-31"),
            LocalTime.parse("09:30:00.250"),
            LocalDateTime.parse("2026-01-31T09:30"),
            Set.of(1, 2),
            Optional.empty());
    assertEquals(order, await(call("Elixir.Shop.Order", "sample")).as(Order.class));
    assertEquals(Value.list(), await(call("Elixir.Shop.Order", "differences", Value.from(order))));
  }

  @Test
  void keywordListsAreOptions() {
    record Split(int parts, boolean trim) {}
    Value options = Value.keywords(new Split(2, true));
    assertEquals(
        List.of("a", "b c"),
        await(call("Elixir.String", "split", Value.of(" a b c"), Value.of(" "), options))
            .asList(String.class));
    assertEquals(new Split(3, false), evaluate("[trim: false, parts: 3]").as(Split.class));
  }

  @Test
  void exceptionsAreReadable() {
    record KeyError(String key) {}
    SwarmException raised = failure(call("Elixir.Date", "from_iso8601!", Value.of("soon")));
    assertEquals(
        "Elixir.Date:from_iso8601! on app@127.0.0.1: (ArgumentError) cannot parse \"soon\" as date,"
            + " reason: :invalid_format",
        raised.getMessage());
    SwarmException missing =
        failure(call("Elixir.Keyword", "fetch!", Value.list(), Value.atom("a")));
    assertTrue(missing.toString().contains("(KeyError) key: a"), missing.toString());
    assertEquals(new KeyError("a"), missing.reason().orElseThrow().as(KeyError.class));
    SwarmException crashed = failure(jvm.beam().call(startLog("[]"), Value.atom("crash"), SOON));
    assertTrue(crashed.toString().endsWith(">: (RuntimeError) out of stock"), crashed.toString());
  }

  @Test
  void everyTermReturnsUnchanged() {
    try (Subscription echo = jvm.beam().serve("echo", (caller, all) -> completedFuture(all));
        Subscription function =
            jvm.expose("m", "echo", (caller, all) -> completedFuture(all.get(0)))) {
      assertEquals(
          "{true, true}",
          elixir.eval(
              """
              terms = [self(), make_ref(), hd(Port.list()), &max/2, fn -> jvm end, [1 | 2], <<1::3>>,
                       %{self() => 1, make_ref() => 2}, {:"$pid", node(), 1, 2, 3}, {:"$term", <<255>>}]
              {GenServer.call({:echo, jvm}, terms) === terms, :erpc.call(jvm, :m, :echo, [terms]) === terms}
              """));
    }
  }

  @Test
  void aPidCanBeCalledAndMonitored() throws InterruptedException {
    BeamPid log = startLog("[]");
    BlockingQueue<Value> ended = new LinkedBlockingQueue<>();
    try (Subscription monitor = jvm.beam().monitor(log, ended::add)) {
      await(jvm.beam().cast(log, Value.of(1)));
      await(jvm.beam().send(log, Value.of(2)));
      assertEquals(
          List.of(1, 2), await(jvm.beam().call(log, Value.atom("all"), SOON)).asList(int.class));
      await(call("Elixir.GenServer", "stop", log.toValue()));
      assertEquals(Value.atom("normal"), next(ended));
    }
  }

  @Test
  void namesAreLookedUpAndKeepTheOrder() {
    Value key = Value.tuple(Value.atom("Elixir.Shop.Registry"), Value.of("cart"));
    Map<BeamAddress, String> names =
        Map.of(
            BeamAddress.global(APP, Value.of("cart")), "{:global, \"cart\"}",
            BeamAddress.via(APP, "Elixir.Shop.SlowRegistry", key),
                "{:via, Registry, {Shop.Registry, \"cart\"}}");
    names.forEach((address, name) -> {
      assertEquals(Optional.empty(), await(jvm.beam().whereis(address)));
      String missing = failure(jvm.beam().cast(address, Value.NULL)).toString();
      assertTrue(missing.contains("cart") && missing.endsWith("no such process"), missing);
      assertEquals(Optional.of(startLog("name: " + name)), await(jvm.beam().whereis(address)));
      List<Integer> numbers = IntStream.range(0, 50).boxed().toList();
      for (int number : numbers) {
        var unused = jvm.beam().cast(address, Value.of(number));
      }
      assertEquals(
          numbers, await(jvm.beam().call(address, Value.atom("all"), SOON)).asList(int.class));
    });
  }

  @Test
  void aJavaServerHandlesMessagesInOrderAndSurvivesExceptions() throws InterruptedException {
    BlockingQueue<Value> seen = new LinkedBlockingQueue<>();
    BeamServer server =
        new BeamServer() {
          @Override
          public CompletionStage<Value> handleCall(BeamPid caller, Value request) {
            if (request.equals(Value.atom("fail"))) {
              throw new IllegalStateException("closed today");
            }
            return completedFuture(Value.tuple(caller.toValue(), Value.of(seen.size())));
          }

          @Override
          public void handleCast(Value request) {
            seen.add(request);
          }

          @Override
          public void handleInfo(Value message) {
            seen.add(message);
          }

          @Override
          public void terminated(Value reason) {
            seen.add(reason);
          }
        };
    jvm.beam().serve("till", server).close();
    try (BeamServer.Running till = jvm.beam().serve("till", server)) {
      assertThrows(IllegalArgumentException.class, () -> jvm.beam().serve("till", server));
      await(call("persistent_term", "put", Value.atom("till"), till.pid().toValue()));
      assertEquals(
          "{:error, %RuntimeError{message: \"java.lang.IllegalStateException: closed today\"}}",
          elixir.eval("GenServer.call({:till, jvm}, :fail)"));
      elixir.eval(
          """
          till = :persistent_term.get(:till)
          me = self()
          GenServer.cast(till, 1)
          send(till, 2)
          {^me, 2} = GenServer.call(till, :count)
          :ok = GenServer.stop(till, :shutdown)
          """);
      assertEquals(
          List.of(Value.of(1), Value.of(2), Value.atom("shutdown")),
          List.of(next(seen), next(seen), next(seen)));
    }
  }

  @Test
  void aFullServerRefusesCalls() {
    CompletableFuture<Value> open = new CompletableFuture<>();
    try (Subscription slow =
        jvm.beam().serve("slow", (caller, any) -> completedFuture(open.join()))) {
      assertEquals(
          "true",
          elixir.eval(
              """
              :gen_server.send_request({:slow, jvm}, :wait)
              large = :binary.copy("x", 100_000)
              for _ <- 1..100, do: GenServer.cast({:slow, jvm}, large)
              {:error, error} = GenServer.call({:slow, jvm}, large, 30_000)
              error.message =~ "too many messages wait for slow"
              """));
    } finally {
      open.complete(Value.NULL);
    }
  }

  @Test
  void presenceIsListedAndFollowed() throws InterruptedException {
    record Meta(String deviceName) {}
    Presence presence = jvm.beam().presence(APP, "Shop.Presence", "Shop.PubSub");
    elixir.eval("ada = Shop.visit(\"lobby\", \"ada\", %{device_name: \"phone\"})");
    assertEquals(new Meta("phone"), await(presence.list("lobby")).get("ada").get(0).as(Meta.class));
    BlockingQueue<Presence.Change> changes = new LinkedBlockingQueue<>();
    try (Subscription lobby = presence.subscribe("lobby", changes::add)) {
      assertEquals(Set.of("ada"), next(changes).joins().keySet());
      elixir.eval("Shop.visit(\"lobby\", \"bo\", %{})");
      Presence.Change joined = next(changes);
      assertEquals(Set.of("bo"), joined.joins().keySet());
      assertEquals(Set.of("ada", "bo"), joined.present().keySet());
      elixir.eval("send(ada, :leave)");
      assertEquals(Set.of("ada"), next(changes).leaves().keySet());

      elixir.eval(
          "[{relay, _}] = Registry.lookup(Shop.PubSub, \"lobby\"); Process.exit(relay, :kill)");
      assertEquals(Map.of(), next(changes).present());
      assertEquals(Set.of("bo"), next(changes).present().keySet());

      elixir.eval("Process.exit(Process.whereis(Shop.Presence_shard0), :kill)");
      assertEquals(Map.of(), next(changes).present());
    }
    Await.until(
        "the relay ends",
        SOON,
        () -> elixir.eval("Registry.lookup(Shop.PubSub, \"lobby\")").equals("[]"));
    String unknown = failure(jvm.beam().presence(APP, "Typo", "Shop.PubSub").list("a")).toString();
    assertTrue(unknown.contains("Elixir.Typo") && unknown.contains("undef"), unknown);
  }
}
