package dev.starling.beam;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Value;
import dev.starling.swarm.PubSub;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.Swarm;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/**
 * Exchanges the messages of {@code Phoenix.PubSub} with an Elixir node. The library is not
 * installed: a process takes the place of its adapter, which was seen to work in the same way.
 */
class PubSubBeamTest {
  private static final String COOKIE = "pub-sub-test";
  private static final Duration SOON = Duration.ofSeconds(20);

  @Test
  void messagesReachSubscribersOnBothSides() throws Exception {
    try (Epmd epmd = Epmd.start();
        Elixir elixir = Elixir.start("app@127.0.0.1", COOKIE, epmd.port());
        Swarm jvm =
            Swarm.builder().name("jvm@127.0.0.1").cookie(COOKIE).epmdPort(epmd.port()).start()) {
      elixir.eval(
          """
          {:ok, _} = :pg.start_link(Phoenix.PubSub)
          :pg.join(Phoenix.PubSub, Shop.PubSub.Adapter, self())
          broadcast = fn group, topic, message ->
            for pid <- :pg.get_members(Phoenix.PubSub, group), node(pid) != node(),
              do: send(pid, {:forward_to_local, topic, message, Phoenix.PubSub})
          end
          """);
      PubSub shop = jvm.beam().pubSub("Shop.PubSub");
      List<Value> orders = new CopyOnWriteArrayList<>();
      Subscription subscription = shop.subscribe("orders", orders::add);
      jvm.connect("app@127.0.0.1").toCompletableFuture().join();
      awaitMembers(2, elixir);

      elixir.eval("broadcast.(Shop.PubSub.Adapter, \"orders\", 1)");
      elixir.eval("broadcast.(Shop.PubSub.Adapter, \"returns\", 2)");
      elixir.eval("broadcast.(:\"Elixir.Shop.PubSub.Adapter_2\", \"orders\", 3)");
      awaitOrders(List.of(Value.of(1), Value.of(3)), orders);
      // Phoenix.PubSub.direct_broadcast sends to the name of the group on one node.
      elixir.eval(
          "send({Shop.PubSub.Adapter, :\"jvm@127.0.0.1\"},"
              + " {:forward_to_local, \"orders\", 4, Phoenix.PubSub})");
      awaitOrders(List.of(Value.of(1), Value.of(3), Value.of(4)), orders);

      shop.broadcast("orders", Value.of("two apples"));
      assertEquals(
          "{:forward_to_local, \"orders\", \"two apples\", Phoenix.PubSub}",
          elixir.eval("receive do message -> message after 10_000 -> :nothing end"));
      awaitOrders(List.of(Value.of(1), Value.of(3), Value.of(4), Value.of("two apples")), orders);

      subscription.close();
      awaitMembers(1, elixir);
    }
  }

  private static void awaitMembers(int count, Elixir elixir) {
    Await.until(
        count + " members",
        SOON,
        () ->
            elixir
                .eval("length(:pg.get_members(Phoenix.PubSub, Shop.PubSub.Adapter))")
                .equals(Integer.toString(count)));
  }

  private static void awaitOrders(List<Value> expected, List<Value> orders) {
    Await.until("Java receives " + expected, SOON, () -> orders.equals(expected));
  }
}
