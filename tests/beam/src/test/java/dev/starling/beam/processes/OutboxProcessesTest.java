package dev.starling.beam.processes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.client.ApiClient;
import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.EpmdEntry;
import dev.starling.beam.support.JavaCommand;
import dev.starling.beam.support.ProcessOutput;
import dev.starling.beam.support.Results;
import dev.starling.beam.support.StarlingProcess;
import dev.starling.core.api.Value;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The outbox between real processes that are killed, also of the last release and of Erlang. */
class OutboxProcessesTest {
  private static final String BASE = "base@127.0.0.1";
  private static final String TRUCK = "truck@127.0.0.1";
  private static final String RELAY = "relay@127.0.0.1";
  private static final Duration BOUND = Duration.ofMinutes(2);
  private static final String OUTBOX = "/api/v1/outbox";
  private static final int ORDERS_PER_KILL = 40;

  private final Deque<AutoCloseable> running = new ArrayDeque<>();
  private final List<String> ids = new ArrayList<>();
  private final List<String> handled = new CopyOnWriteArrayList<>();

  @TempDir private Path directory;

  /** An {@link OrderTaker}. */
  private record Taker(Process process, ProcessOutput output) implements AutoCloseable {
    /** Kills it by its handle, which leaves its last lines readable. */
    @Override
    public void close() {
      process.toHandle().destroyForcibly();
      process.onExit().join();
      output.awaitEnd();
    }
  }

  @AfterEach
  void endAll() throws Exception {
    while (!running.isEmpty()) {
      running.pop().close();
    }
  }

  @Test
  @Tag("long")
  void ordersOutlastKillsOfBothSides() throws Exception {
    Epmd epmd = keep(Epmd.start());
    deliverDuringKills(5, epmd, TRUCK, () -> start(TRUCK, false, epmd, Ports.free(), BASE));
  }

  @Test
  @Tag("upgrade")
  @EnabledIfSystemProperty(named = "starling.previous", matches = ".+")
  void aReceiverGoesToThisReleaseAndBack() throws Exception {
    Epmd epmd = keep(Epmd.start());
    Iterator<Boolean> earlier = List.of(true, true, false, true).iterator();
    deliverDuringKills(
        3, epmd, TRUCK, () -> start(TRUCK, earlier.next(), epmd, Ports.free(), BASE));
  }

  /** Each base leaves pending orders to the next. */
  @Test
  @Tag("upgrade")
  @EnabledIfSystemProperty(named = "starling.previous", matches = ".+")
  void pendingOrdersGoToThisReleaseAndBack() throws Exception {
    String earlier = System.getProperty("starling.previous");
    Epmd epmd = keep(Epmd.start());
    StarlingProcess base = startBase(earlier, epmd, TRUCK);
    send(base, ORDERS_PER_KILL);
    Taker truck = start(TRUCK, true, epmd, Ports.free(), BASE);
    awaitHalfOfTheLastOrders();
    truck.close();
    send(base, ORDERS_PER_KILL);
    base.process().destroy();
    base.process().onExit().join();

    base = startBase(epmd, TRUCK);
    truck = start(TRUCK, true, epmd, Ports.free(), BASE);
    awaitHalfOfTheLastOrders();
    truck.close();
    send(base, ORDERS_PER_KILL);
    kill(base);

    start(TRUCK, false, epmd, Ports.free(), BASE);
    assertAllHandledInOrder(startBase(earlier, epmd, TRUCK));
  }

  /** The base and the truck each have an EPMD that knows only the relay. */
  @ParameterizedTest
  @CsvSource({"true, false", "false, true", "true, true"})
  @Tag("upgrade")
  @EnabledIfSystemProperty(named = "starling.previous", matches = ".+")
  void aRelayOrItsReceiverHasTheLastRelease(boolean relay, boolean receiver) throws Exception {
    Epmd yard = keep(Epmd.start());
    Epmd road = keep(Epmd.start());
    int port = Ports.free();
    keep(EpmdEntry.register(road.port(), "relay", port, false));
    start(RELAY, relay, yard, port, BASE);
    deliverDuringKills(1, yard, RELAY, () -> start(TRUCK, receiver, road, Ports.free(), RELAY));
  }

  /** The last release gives a relay its batches in another form. */
  @ParameterizedTest
  @CsvSource({"true, false", "false, true", "false, false"})
  @Tag("upgrade")
  @EnabledIfSystemProperty(named = "starling.previous", matches = ".+")
  void aSenderOfTheLastReleaseUsesARelay(boolean relay, boolean receiver) throws Exception {
    Epmd yard = keep(Epmd.start());
    Epmd road = keep(Epmd.start());
    int port = Ports.free();
    keep(EpmdEntry.register(road.port(), "relay", port, false));
    start(RELAY, relay, yard, port, BASE);
    start(TRUCK, receiver, road, Ports.free(), RELAY);
    StarlingProcess base = startBase(System.getProperty("starling.previous"), yard, RELAY);
    send(base, ORDERS_PER_KILL);
    assertAllHandledInOrder(base);
  }

  @Test
  @Tag("upgrade")
  @EnabledIfSystemProperty(named = "starling.previous", matches = ".+")
  void ordersWaitWhileTheSenderRunsTheLastRelease() throws Exception {
    Epmd epmd = keep(Epmd.start());
    StarlingProcess base = startBase(epmd, TRUCK);
    send(base, 5);
    kill(base);
    int port = Ports.free();
    Taker earlier = start(BASE, true, epmd, port, TRUCK);
    Await.until("the earlier release has opened the directory", BOUND, () -> Epmd.listens(port));
    earlier.close();
    start(TRUCK, false, epmd, Ports.free(), BASE);
    assertAllHandledInOrder(startBase(epmd, TRUCK));
  }

  @Test
  @Tag("upgrade")
  @EnabledIfSystemProperty(named = "starling.previous", matches = ".+")
  void aSlowHandlerOfTheLastReleaseRunsOnce() throws Exception {
    Epmd epmd = keep(Epmd.start());
    Swarm base = keep(baseInThisProcess(epmd).criticalDeadline(Duration.ofSeconds(4)).start());
    base.outbox().send(TRUCK, OrderTaker.SLOW, Duration.ofDays(1)).toCompletableFuture().join();
    start(TRUCK, true, epmd, Ports.free(), BASE);
    Await.until("it is delivered", BOUND, () -> base.outbox().pending().isEmpty());
    assertEquals(List.of("order -1 false"), handled);
  }

  @Test
  @Tag("smoke")
  void anErlangNodeGetsWhatWasStoredBeforeItStarted() throws Exception {
    Epmd epmd = keep(Epmd.start());
    SwarmBuilder settings = baseInThisProcess(epmd).pingInterval(Duration.ofMillis(200));
    try (Swarm base = settings.start()) {
      for (int i = 0; i < 3; i++) {
        base.outbox().send(TRUCK, Value.of(i), Duration.ofDays(1)).toCompletableFuture().join();
      }
    }
    Beam truck = keep(Beam.start(TRUCK, OrderTaker.COOKIE, epmd.port()));
    truck.eval("register(swarm_comms, self())");
    Swarm base = keep(settings.start());
    base.connect(TRUCK).toCompletableFuture().join();
    Await.until("all are delivered", BOUND, () -> base.outbox().pending().isEmpty());
    assertEquals(
        "[0,1,2,none]",
        truck.eval("[receive {swarm_msg, N} -> N after 0 -> none end || _ <- [1, 2, 3, 4]]"));
    assertEquals(3L, base.counters().get("outbox_delivered"));
  }

  private void deliverDuringKills(int rounds, Epmd epmd, String seed, Callable<Taker> startTruck)
      throws Exception {
    StarlingProcess base = startBase(epmd, seed);
    send(base, ORDERS_PER_KILL);
    Taker truck = startTruck.call();
    for (int round = 0; round < rounds; round++) {
      awaitHalfOfTheLastOrders();
      truck.close();
      send(base, ORDERS_PER_KILL);
      truck = startTruck.call();
      awaitHalfOfTheLastOrders();
      kill(base);
      base = startBase(epmd, seed);
      send(base, ORDERS_PER_KILL);
    }
    assertAllHandledInOrder(base);
  }

  private void awaitHalfOfTheLastOrders() {
    awaitOrder(ids.size() - ORDERS_PER_KILL / 2);
  }

  private void awaitOrder(int number) {
    String start = OrderTaker.PREFIX + number + " ";
    Await.until(start, BOUND, () -> handled.stream().anyMatch(line -> line.startsWith(start)));
  }

  private void assertAllHandledInOrder(StarlingProcess base) {
    awaitOrder(ids.size() - 1);
    Await.until("the outbox is empty", BOUND, () -> base.get(OUTBOX).isEmpty());
    int next = 0;
    for (String line : handled) {
      int number = Integer.parseInt(line.split(" ", -1)[1]);
      assertTrue(
          number == next || (number < next && line.endsWith("true")), line + " in " + handled);
      next = Math.max(next, number + 1);
    }
    for (String id : ids) {
      assertEquals("delivered", base.get(OUTBOX + "/" + id).path("outcome").asString());
    }
    Results.record(
        "stored orders during kills", next + " handled, " + (handled.size() - next) + " repeats");
  }

  private void send(StarlingProcess base, int count) throws Exception {
    ApiClient api = new ApiClient(URI.create(base.url()), null);
    for (int i = 0; i < count; i++) {
      String order =
          "{\"to\":\"" + TRUCK + "\",\"body\":" + ids.size() + ",\"lifetimeMs\":3600000}";
      ids.add(api.send("POST", OUTBOX, order.getBytes(UTF_8)).path("id").asString());
    }
  }

  private StarlingProcess startBase(Epmd epmd, String seed) throws IOException {
    return startBase(System.getProperty("java.class.path"), epmd, seed);
  }

  private StarlingProcess startBase(String classPath, Epmd epmd, String seed) throws IOException {
    return keep(
        StarlingProcess.startFrom(
            classPath,
            BASE,
            OrderTaker.COOKIE,
            epmd.port(),
            "--strategy=epmd",
            "--hosts=" + seed,
            "--data-dir=" + directory.resolve(BASE)));
  }

  private SwarmBuilder baseInThisProcess(Epmd epmd) {
    return Swarm.builder()
        .name(BASE)
        .cookie(OrderTaker.COOKIE)
        .epmdPort(epmd.port())
        .dataDirectory(directory.resolve(BASE));
  }

  private static void kill(StarlingProcess node) {
    node.process().destroyForcibly().onExit().join();
  }

  private Taker start(String name, boolean earlier, Epmd epmd, int port, String seed)
      throws IOException, URISyntaxException {
    List<String> command = JavaCommand.with("-Xmx128m");
    if (earlier) {
      URI tests = OrderTaker.class.getProtectionDomain().getCodeSource().getLocation().toURI();
      command.set(
          command.indexOf("-cp") + 1,
          System.getProperty("starling.previous") + ":" + Path.of(tests));
    }
    Stream.of(OrderTaker.class.getName(), name, epmd.port(), port, seed, directory.resolve(name))
        .forEach(argument -> command.add(argument.toString()));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    return keep(
        new Taker(
            process,
            ProcessOutput.of(
                process, line -> line.startsWith(OrderTaker.PREFIX) && handled.add(line))));
  }

  private <T extends AutoCloseable> T keep(T resource) {
    running.push(resource);
    return resource;
  }
}
