package dev.starling.beam.erlang;

import static dev.starling.beam.support.OrderVersions.BASE;
import static dev.starling.beam.support.OrderVersions.PREFIX;
import static dev.starling.beam.support.OrderVersions.TRUCK;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Elixir;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.JavaCommand;
import dev.starling.beam.support.OrderVersions;
import dev.starling.beam.support.OrderVersions.New;
import dev.starling.beam.support.ProcessOutput;
import dev.starling.swarm.Swarm;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Records of a sealed interface on their way to and from Elixir and an earlier release. */
class SealedOrdersBeamTest {
  private static final Duration BOUND = Duration.ofMinutes(2);

  private final List<String> atBase = new CopyOnWriteArrayList<>();

  @TempDir private Path folder;

  private Swarm startBase(Epmd epmd) {
    Swarm base = OrderVersions.node(BASE, epmd.port(), folder.resolve("base")).start();
    base.comms().onMessage(each -> atBase.add(OrderVersions.read(each.body(), New.Order.class)));
    return base;
  }

  @Test
  @Tag("full")
  void elixirGetsATagOnlyWhereItIsNeededAndCanSendItBack() throws Exception {
    try (Epmd epmd = Epmd.start();
        Elixir truck = Elixir.start(TRUCK, OrderVersions.COOKIE, epmd.port());
        Swarm base = startBase(epmd)) {
      truck.eval("Process.register(self(), :swarm_comms)");
      base.connect(TRUCK).toCompletableFuture().join();

      OrderVersions.sendAll(base, TRUCK);

      assertEquals(
          """
          [%{"@type" => "Drive", "to" => "depot"}, %{"@type" => "Unload"}, \
          %{"@type" => "Halt"}, %{"@type" => "Halt"}, %{"@type" => "Honk", "times" => 3}]""",
          truck.eval(
              "all = for _ <- 1..5, do: (receive do {:swarm_msg, m} -> m after 30_000 -> nil end)"));
      truck.eval("for m <- all, do: send({:swarm_comms, :\"" + BASE + "\"}, {:swarm_msg, m})");
      Await.until("all are back", BOUND, () -> atBase.size() == 5);
      assertEquals(
          List.of("Drive[to=depot]", "Unload[]", "Halt[]", "Halt[]", "Honk[times=3]"), atBase);
    }
  }

  /** Needs the sixth release. Later ones tag the orders that they send as objects. */
  @Test
  @Tag("upgrade")
  @EnabledIfSystemProperty(named = "starling.previous", matches = ".+")
  void noOrderIsMistakenToOrFromTheSixthRelease() throws Exception {
    List<String> atTruck = new CopyOnWriteArrayList<>();
    Path directory = folder.resolve("truck");
    try (Epmd epmd = Epmd.start();
        Swarm base = startBase(epmd)) {
      Process truck = startEarlierTruck(epmd, directory);
      try {
        ProcessOutput.of(
            truck, line -> line.startsWith(PREFIX) && atTruck.add(line.replace(PREFIX, "")));
        Await.until("the base has all orders", BOUND, () -> atBase.size() == 5);
        OrderVersions.sendAll(base, TRUCK);
        Await.until("the truck has all orders", BOUND, () -> atTruck.size() == 6);
      } finally {
        truck.destroyForcibly().onExit().join();
      }

      assertEquals(
          List.of("Drive[to=depot]", "refused", "refused", "Halt[]", "Honk[times=3]"), atBase);
      assertEquals(
          List.of("Drive[to=depot]", "Unload[]", "refused", "refused", "refused"),
          atTruck.subList(1, 6));
      try (Swarm upgraded = OrderVersions.node(TRUCK, epmd.port(), directory).start()) {
        assertEquals(atTruck.get(0), OrderVersions.sendWithKey(upgraded));
      }
    }
  }

  private static Process startEarlierTruck(Epmd epmd, Path directory) throws Exception {
    URI tests = OrderVersions.class.getProtectionDomain().getCodeSource().getLocation().toURI();
    List<String> command = JavaCommand.with("-Xmx128m");
    command.set(
        command.indexOf("-cp") + 1, System.getProperty("starling.previous") + ":" + Path.of(tests));
    command.addAll(List.of(OrderVersions.class.getName(), epmd.port() + "", directory + ""));
    return new ProcessBuilder(command).redirectErrorStream(true).start();
  }
}
