import dev.starling.core.api.Priority;
import dev.starling.core.api.Role;
import dev.starling.crdt.LwwRegister;
import dev.starling.crdt.OrSet;
import dev.starling.discovery.epmd.Epmd;
import dev.starling.swarm.Swarm;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** Raxol's guide "Distributed Swarm" in Java, with two nodes in one process. */
public class Guide {
  static final String BASE = "base@127.0.0.1";
  static final String SCOUT = "scout@127.0.0.1";
  static final String COOKIE = UUID.randomUUID().toString(); // the secret of this swarm

  record Unit(List<Double> position, double heading, String status) {}

  // Discovery
  static Swarm start(String name) {
    return Swarm.builder().name(name).cookie(COOKIE).discovery(Epmd.hosts(BASE)).start();
  }

  public static void main(String[] args) {
    try (Swarm base = start(BASE);
        Swarm scout = start(SCOUT)) {
      // Node monitoring: a node that has started knows its swarm
      System.out.println("health: " + scout.monitor().health(BASE).orElseThrow().status());

      // Topology and election: the longest-running node commands
      System.out.println("commander: " + scout.topology().commander().orElseThrow().node());
      scout.topology().promote(SCOUT, Role.COMMANDER).toCompletableFuture().join();
      System.out.println("role: " + scout.topology().role());

      // CRDTs: each change returns a new value
      var register = LwwRegister.of("initial_value");
      System.out.println("register: " + register.merge(register.update("new_value")).value());
      var set = OrSet.<String>empty().add("item_a").add("item_b");
      System.out.println("set: " + set.merge(set.remove("item_a")).elements());

      // Tactical overlay: each node writes, and all read
      var changed = new CompletableFuture<String>();
      base.overlay().subscribe(change -> changed.complete(change.id()));
      scout.overlay().updateEntity("unit_1", new Unit(List.of(10.0, 20.0, 0.0), 45.0, "active"));
      String id = changed.join();
      System.out.println("entity: " + base.overlay().snapshot().entity(id).as(Unit.class));
      base.overlay().addWaypoint(Map.of("id", "wp_alpha", "position", List.of(50.0, 50.0, 0.0)));
      System.out.println("waypoints: " + base.overlay().snapshot().waypoints().keySet());
      base.overlay().removeWaypoint("wp_alpha");

      // Messages: a bad link drops NORMAL and LOW, and CRITICAL is retried
      scout.comms().onMessage(it -> System.out.println("message: " + it.body().as(Map.class)));
      var sent = base.comms().send(SCOUT, Map.of("order", "return"), Priority.CRITICAL);
      System.out.println("outcome: " + sent.completion().toCompletableFuture().join().kind());
      System.out.println("link: " + base.comms().quality(SCOUT));
    }
  }
}
