package dev.starling.beam.erlang;

import static dev.starling.beam.support.OrderVersions.BASE;
import static dev.starling.beam.support.OrderVersions.TRUCK;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Elixir;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.OrderVersions;
import dev.starling.beam.support.OrderVersions.New;
import dev.starling.swarm.Swarm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Records of a sealed interface on their way to and from Elixir. */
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
          %{"@type" => "Halt"}, %{"@type" => "Halt"}, %{"@type" => "Honk", "times" => 3}]\
          """,
          truck.eval(
              "all = for _ <- 1..5, do: (receive do {:swarm_msg, m} -> m after 30_000 -> nil end)"));
      truck.eval("for m <- all, do: send({:swarm_comms, :\"" + BASE + "\"}, {:swarm_msg, m})");
      Await.until("all are back", BOUND, () -> atBase.size() == 5);
      assertEquals(
          List.of("Drive[to=depot]", "Unload[]", "Halt[]", "Halt[]", "Honk[times=3]"), atBase);
    }
  }
}
