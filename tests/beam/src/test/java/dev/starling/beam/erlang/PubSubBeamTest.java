package dev.starling.beam.erlang;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Elixir;
import dev.starling.beam.support.Epmd;
import dev.starling.core.api.Value;
import dev.starling.swarm.PubSub;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests topics, groups and registered names with one Elixir node. {@code Phoenix.PubSub} is not
 * installed: a process takes the place of its adapter, which was seen to work in the same way.
 */
class PubSubBeamTest {
  private static final String COOKIE = "pub-sub-test";
  private static final String APP = "app@127.0.0.1";
  private static final Duration SOON = Duration.ofSeconds(40);

  private static Epmd epmd;
  private static Elixir elixir;
  private static Swarm jvm;

  @BeforeAll
  static void start() throws IOException {
    epmd = Epmd.start();
    elixir = Elixir.start(APP, COOKIE, epmd.port());
    elixir.eval(
        """
        {:ok, _} = :pg.start_link()
        {:ok, _} = :pg.start_link(Phoenix.PubSub)
        :pg.join(:workers, self())
        :pg.join(Phoenix.PubSub, Shop.PubSub.Adapter, self())
        broadcast = fn group, topic, message ->
          for pid <- :pg.get_members(Phoenix.PubSub, group), node(pid) != node(),
            do: send(pid, {:forward_to_local, topic, message, Phoenix.PubSub})
          :ok
        end
        """);
    jvm = node("jvm").start();
    connect(jvm);
  }

  @AfterAll
  static void stop() {
    jvm.close();
    elixir.close();
    epmd.close();
  }

  private static SwarmBuilder node(String name) {
    return Swarm.builder().name(name + "@127.0.0.1").cookie(COOKIE).epmdPort(epmd.port());
  }

  private static void connect(Swarm swarm) {
    swarm.connect(APP).toCompletableFuture().join();
  }

  private static String receive() {
    return elixir.eval("receive do message -> message after 30_000 -> :nothing end");
  }

  private static void awaitMember(String scope, String group, Swarm swarm) {
    String code =
        "Enum.any?(:pg.get_members(%s, %s), &(node(&1) == :\"%s\"))"
            .formatted(scope, group, swarm.self().name());
    Await.until("a member of " + group, SOON, () -> elixir.eval(code).equals("true"));
  }

  private static void await(List<?> expected, List<?> received) {
    Await.until("Java receives " + expected, SOON, () -> received.equals(expected));
  }

  private static List<Value> numbers(int... numbers) {
    return IntStream.of(numbers).<Value>mapToObj(Value::of).toList();
  }

  @Test
  @Tag("smoke")
  void messagesReachSubscribersOnBothSides() {
    PubSub shop = jvm.beam().pubSub("Shop.PubSub");
    List<Value> orders = new CopyOnWriteArrayList<>();
    Subscription subscription = shop.subscribe("orders", orders::add);
    awaitMember("Phoenix.PubSub", ":\"Elixir.Shop.PubSub.Adapter_2\"", jvm);

    elixir.eval("broadcast.(Shop.PubSub.Adapter, \"orders\", 1)");
    elixir.eval("broadcast.(Shop.PubSub.Adapter, \"returns\", 2)");
    elixir.eval("broadcast.(:\"Elixir.Shop.PubSub.Adapter_2\", \"orders\", 3)");
    // Phoenix.PubSub.direct_broadcast sends to the name of the group on one node.
    elixir.eval(
        "send({Shop.PubSub.Adapter, :\"jvm@127.0.0.1\"},"
            + " {:forward_to_local, \"orders\", 4, Phoenix.PubSub})");
    await(numbers(1, 3, 4), orders);

    shop.broadcast("orders", Value.of(5));
    assertEquals("{:forward_to_local, \"orders\", 5, Phoenix.PubSub}", receive());
    await(numbers(1, 3, 4, 5), orders);

    subscription.close();
    subscription = shop.subscribe("orders", orders::add);
    elixir.eval("broadcast.(Shop.PubSub.Adapter, \"orders\", 6)");
    await(numbers(1, 3, 4, 5, 6), orders);
    subscription.close();
  }

  @Test
  void eventsGoThroughTheDispatcherOfChannelsIfJsonCanHoldThem() {
    PubSub shop = jvm.beam().pubSub("Shop.PubSub");
    Value.Dictionary price = Value.map(Map.of("cents", Value.of(5)));
    shop.broadcast("room:1", "price", price);
    shop.broadcast(
        "room:1",
        new Value.Dictionary(
            Map.of(
                Value.atom("__struct__"), Value.atom("Elixir.Phoenix.Socket.Broadcast"),
                Value.atom("topic"), Value.of("room:1"),
                Value.atom("event"), Value.of("price"),
                Value.atom("payload"), price)));
    String isEvent =
        """
        event = %{__struct__: Phoenix.Socket.Broadcast, topic: "room:1", event: "price",
                  payload: %{"cents" => 5}}
        receive do: (got -> got == {:forward_to_local, "room:1", event, Phoenix.Channel.Server})
        """;
    assertEquals("true", elixir.eval(isEvent));
    assertEquals("true", elixir.eval(isEvent));

    Value prices = Value.elixir(List.of(new BigDecimal("12.50"), LocalDate.EPOCH));
    shop.broadcast("room:1", "price", Value.map(Map.of("all", prices)));
    assertEquals(
        "%{\"all\" => [\"12.50\", ~D[1970-01-01]]}",
        elixir.eval("receive do: ({_, _, event, Phoenix.Channel.Server} -> event.payload)"));

    Value struct = new Value.Dictionary(Map.of(Value.atom("__struct__"), Value.atom("Elixir.My")));
    Value date = new Value.Dictionary(Map.of(Value.atom("__struct__"), Value.atom("Elixir.Date")));
    for (Value part : List.of(Value.tuple(price), new Value.Bytes(new byte[] {-1}), struct, date)) {
      Value.Dictionary payload = Value.map(Map.of("all", new Value.Sequence(List.of(part))));
      assertThrows(IllegalArgumentException.class, () -> shop.broadcast("room:1", "x", payload));
    }
  }

  @Test
  void propertiesGiveDecimalsAndTimesTheFormsOfTheSecondRelease() {
    List<String> properties =
        List.of("dev.starling.elixir.decimalStructs", "dev.starling.elixir.millisecondTimes");
    properties.forEach(name -> System.setProperty(name, "true"));
    try {
      Instant time = Instant.ofEpochMilli(123);
      Value all = Value.elixir(List.of(new BigDecimal("12.50"), time, time.plusNanos(1_000)));
      jvm.beam().pubSub("Shop.PubSub").broadcast("room:1", "x", Value.map(Map.of("all", all)));
    } finally {
      properties.forEach(System::clearProperty);
    }
    assertEquals(
        "[1250, ~U[1970-01-01 00:00:00.123Z], ~U[1970-01-01 00:00:00.123001Z]]",
        elixir.eval(
            """
            [price | times] = receive do: ({_, _, event, _} -> event.payload["all"])
            [price.coef | times]
            """));
  }

  @Test
  void handlersOutlastALinkedProcessThatCrashes() {
    List<Value> received = new CopyOnWriteArrayList<>();
    Consumer<Value> handler = received::add;
    Subscription member = jvm.beam().join("linked", handler);
    Subscription topic = jvm.beam().pubSub("Linked").subscribe("t", handler);
    awaitMember(":pg", ":linked", jvm);
    awaitMember("Phoenix.PubSub", "Linked.Adapter", jvm);
    elixir.eval(
        """
        [member] = :pg.get_members(:linked)
        [adapter] = :pg.get_members(Phoenix.PubSub, Linked.Adapter)
        {_, crash} = spawn_monitor(fn -> Enum.each([member, adapter], &Process.link/1); exit(:oops) end)
        receive do: ({:DOWN, ^crash, _, _, _} -> Node.ping(node(member)))
        send(member, 1)
        send(adapter, {:forward_to_local, "t", 2, Phoenix.PubSub})
        """);
    await(numbers(1, 2), received);
    assertEquals(List.of("jvm@127.0.0.1"), jvm.beam().members("linked"));
    member.close();
    topic.close();
  }

  @Test
  void whatIsClosedIsFreeAtOnce() {
    for (int i = 0; i < 200; i++) {
      jvm.beam().register("again", message -> {}).close();
      jvm.beam().join("again", message -> {}).close();
      assertEquals(List.of(), jvm.beam().members("again"));
    }
    List<Value> received = new CopyOnWriteArrayList<>();
    Subscription last = jvm.beam().register("again", received::add);
    assertThrows(IllegalArgumentException.class, () -> jvm.beam().register("again", any -> {}));
    elixir.eval("send({:again, :\"jvm@127.0.0.1\"}, 1)");
    await(numbers(1), received);
    last.close();
  }

  @Test
  void theFirstBroadcastOfAHiddenNodeArrivesAlsoIfItKnowsOnlyANeighbor() {
    try (Swarm hidden = node("hidden").hidden(true).start()) {
      connect(hidden);
      hidden.beam().pubSub("Shop.PubSub").broadcast("orders", Value.of(1));
      assertEquals("{:forward_to_local, \"orders\", 1, Phoenix.PubSub}", receive());
      assertEquals(1, hidden.beam().broadcast("workers", Value.of(2)));
      assertEquals("2", receive());
      assertFalse(elixir.eval("Node.list()").contains("hidden"));

      // The other JVM node is found through the Elixir node.
      Subscription other = jvm.beam().join("mesh", message -> {});
      Await.until(
          "the hidden node finds the other",
          SOON,
          () -> hidden.beam().members("mesh").equals(List.of("jvm@127.0.0.1")));
      other.close();

      // A scope that starts later does not announce itself to hidden nodes.
      List<Value> jobs = new CopyOnWriteArrayList<>();
      hidden.beam().join("jobs", jobs::add);
      elixir.eval("GenServer.stop(:pg); :pg.start_link(); :pg.join(:workers, self())");
      awaitMember(":pg", ":jobs", hidden);
      elixir.eval("for pid <- :pg.get_members(:jobs), do: send(pid, 3)");
      await(numbers(3), jobs);
    }
  }

  @Test
  void aSlowHandlerLearnsOfEachLossAtItsPlace() {
    try (Swarm small = node("small").bufferMemory(64 << 20).start()) {
      connect(small);
      CompletableFuture<Void> gate = new CompletableFuture<>();
      AtomicLong next = new AtomicLong(1);
      AtomicLong lost = new AtomicLong();
      small
          .beam()
          .pubSub("Shop.PubSub")
          .subscribe(
              "burst",
              number -> {
                gate.join();
                assertEquals(next.getAndIncrement(), number.as(long.class));
              },
              missed -> {
                lost.addAndGet(missed.count());
                next.addAndGet(missed.count());
              });
      awaitMember("Phoenix.PubSub", "Shop.PubSub.Adapter", small);
      elixir.eval(
          """
          to = {Shop.PubSub.Adapter, :"small@127.0.0.1"}
          Enum.each(1..40_000, &send(to, {:forward_to_local, "burst", &1, Phoenix.PubSub}))
          :pong = Node.ping(:"small@127.0.0.1")
          """);
      gate.complete(null);
      Await.until("all are received or missed", SOON, () -> next.get() == 40_001);
      assertTrue(lost.get() > 0 && lost.get() < 10_000, lost + " are lost");
      assertEquals(lost.get(), small.counters().get("messages_unhandled"));
      assertEquals(0, small.counters().get("handlers_failed"));
    }
  }

  @Test
  void aHandlerKeepsTheOrderOfItsSubscriptionsAndAMonitorComesLast() {
    List<Value> seen = new CopyOnWriteArrayList<>();
    CompletableFuture<Void> gate = new CompletableFuture<>();
    Consumer<Value> handler =
        message -> {
          gate.join();
          seen.add(message);
        };
    Subscription odd = jvm.beam().register("odd", handler);
    Subscription even = jvm.beam().register("even", handler);
    elixir.eval(
        """
        worker = spawn(fn ->
          receive do: (:go -> :ok)
          for {name, n} <- [odd: 1, even: 2, odd: 3], do: send({name, :"jvm@127.0.0.1"}, n)
          exit(4)
        end)
        Process.register(worker, :worker)
        """);
    jvm.beam().monitor(APP, "worker", seen::add);
    jvm.beam().send(APP, "worker", Value.atom("go"));
    elixir.eval(
        """
        monitor = Process.monitor(worker)
        receive do: ({:DOWN, ^monitor, _, _, _} -> :pong = Node.ping(:"jvm@127.0.0.1"))
        """);
    gate.complete(null);
    await(numbers(1, 2, 3, 4), seen);
    odd.close();
    even.close();
  }

  @Test
  @Tag("full")
  void aHandlerMayWaitForAMonitor() {
    CompletableFuture<Value> reason = new CompletableFuture<>();
    Subscription waiter =
        jvm.beam()
            .register(
                "waiter",
                message -> {
                  jvm.beam().monitor(APP, "nobody", reason::complete);
                  reason.join();
                });
    elixir.eval("send({:waiter, :\"jvm@127.0.0.1\"}, 1)");
    Await.until("the monitor fires", SOON, reason::isDone);
    assertEquals(Value.atom("noproc"), reason.join());
    waiter.close();
  }

  @Test
  void errorsOfCalledFunctionsAndJobsThatQuantumLosesAreLogged() {
    List<String> errors = new CopyOnWriteArrayList<>();
    Handler recorder =
        new Handler() {
          @Override
          public void publish(LogRecord record) {
            if (record.getLevel().equals(Level.SEVERE)) {
              errors.add(record.getMessage());
            }
          }

          @Override
          public void flush() {}

          @Override
          public void close() {}
        };
    Logger.getLogger("").addHandler(recorder);
    try {
      Value code = Value.of("require Logger; Logger.error(\"out of stock\"); :ok");
      jvm.call(APP, "Elixir.Code", "eval_string", List.of(code), SOON).toCompletableFuture().join();
      elixir.eval(":rpc.call(:\"jvm@127.0.0.1\", :erlang, :whereis, [Shop.Jobs.TaskSupervisor])");
      for (String text : List.of("process of app@127.0.0.1: out of stock", "hidden(true)")) {
        Await.until("logs " + text, SOON, () -> errors.toString().contains(text));
      }
    } finally {
      Logger.getLogger("").removeHandler(recorder);
    }
  }

  @Test
  void aNativeRecordPassesThroughAHandler() {
    assumeTrue(
        Integer.parseInt(elixir.eval("String.to_integer(System.otp_release())")) >= 29,
        "native records need OTP 29");
    Subscription echo =
        jvm.beam().register("echo", message -> jvm.beam().broadcast("workers", message));
    String code =
        """
        item = {:ok, :records.create(:shop, :item, [name: "a", count: 3], %{is_exported: true})}
        send({:echo, :"jvm@127.0.0.1"}, item)
        receive do got -> got === item after 30_000 -> :nothing end
        """;
    assertEquals("true", elixir.eval(code));
    echo.close();
  }
}
