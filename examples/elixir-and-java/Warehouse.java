import dev.starling.core.api.BeamAddress;
import dev.starling.core.api.ElixirStruct;
import dev.starling.core.api.ElixirTuple;
import dev.starling.core.api.Value;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import java.time.Duration;
import java.time.LocalDate;
import java.util.concurrent.CompletableFuture;

/** Keeps the stock in a shared map, and answers the orders of the Elixir shop. */
public class Warehouse {
  enum Speed {
    STANDARD,
    NEXT_DAY
  }

  @ElixirStruct("Shop.Order")
  record Order(String item, int count, Speed speed, LocalDate placedOn) {}

  sealed interface Answer {}

  @ElixirTuple("shipped")
  record Shipped(LocalDate arrival) implements Answer {}

  @ElixirTuple("sold_out")
  record SoldOut() implements Answer {}

  private final Swarm swarm;
  private final SharedMap<String, Integer> stock;

  Warehouse(Swarm swarm) {
    this.swarm = swarm;
    this.stock = swarm.map("stock", String.class, Integer.class);
  }

  /** The server handles one call at a time, so two orders never take the same apples. */
  Answer ship(Order order, String shop) {
    System.out.println("java:   received " + order);
    int left = stock.get(order.item()).orElse(0) - order.count();
    if (left < 0) {
      return new SoldOut();
    }
    BeamAddress till = BeamAddress.global(shop, Value.atom("till"));
    Value receipt =
        swarm
            .beam()
            .call(till, Value.elixir(order), Duration.ofSeconds(30))
            .toCompletableFuture()
            .join();
    System.out.println("java:   the till has charged " + receipt.integer("cents") + " cents");
    stock.put(order.item(), left).toCompletableFuture().join();
    return new Shipped(order.placedOn().plusDays(order.speed() == Speed.NEXT_DAY ? 1 : 4));
  }

  public static void main(String[] args) throws InterruptedException {
    Swarm swarm =
        Swarm.builder()
            .name("warehouse@127.0.0.1")
            .cookie(System.getenv("SHOP_COOKIE"))
            .start();
    Warehouse warehouse = new Warehouse(swarm);
    swarm
        .beam()
        .serve(
            "warehouse",
            (caller, request) -> {
              Answer answer = warehouse.ship(request.as(Order.class), caller.node());
              return CompletableFuture.completedFuture(Value.elixir(answer));
            });
    warehouse.stock.put("apple", 5).toCompletableFuture().join();
    Thread.currentThread().join();
  }
}
