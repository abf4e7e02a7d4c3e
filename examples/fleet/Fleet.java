import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Role;
import dev.starling.core.api.Value;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.VirtualSwarm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A base sends three vehicles to waypoints. One of them drives out of range, and comes back. */
public class Fleet {
  /** A vehicle reads the waypoints and writes its own position. It learns nothing of the others. */
  static final Rights RIGHTS =
      Rights.parse(
          """
          unlisted  refuse
          *@site    all
          *@fleet   restricted write:entities/{name} read:waypoints/*
          """);

  /** Returns the part of a node name that {@code {name}} stands for. */
  static String idOf(String node) {
    return node.substring(0, node.indexOf('@'));
  }

  /** A place on a straight road, in kilometres from the base. */
  public record Waypoint(String name, double km) {}

  public record Position(double km, long millis) {}

  /** Names waypoints of the shared data, which the vehicle visits in this order. */
  public record Order(List<String> route) {}

  /** The program of a vehicle. It works with any {@link Swarm}, simulated or real. */
  static final class Vehicle {
    private static final double KM_PER_SECOND = 0.02;

    private final Swarm swarm;
    private final Queue<String> route = new ArrayDeque<>();
    private double km;

    Vehicle(Swarm swarm) {
      this.swarm = swarm;
      swarm.comms().onMessage(message -> follow(message.body().as(Order.class)));
    }

    private synchronized void follow(Order order) {
      route.clear();
      route.addAll(order.route());
    }

    /** Reports the position at each step. On a slow link, only the newest one travels. */
    synchronized void drive(Duration step, long nowMillis) {
      // An order can overtake its waypoint. The vehicle then waits until that has arrived.
      Value waypoint =
          swarm.overlay().snapshot().waypoints().get(route.isEmpty() ? "" : route.peek());
      if (waypoint != null) {
        double most = KM_PER_SECOND * step.toMillis() / 1_000;
        double left = waypoint.as(Waypoint.class).km() - km;
        km += Math.max(-most, Math.min(most, left));
        if (Math.abs(left) <= most) {
          route.remove();
        }
      }
      swarm.overlay().updateEntity(idOf(swarm.self().name()), new Position(km, nowMillis));
    }
  }

  /** The program of the base. It works with any {@link Swarm}, too. */
  static final class Base {
    private final Swarm swarm;
    private final Consumer<String> log;
    private final Map<String, String> waypointIds = new HashMap<>();

    Base(Swarm swarm, Consumer<String> log) {
      this.swarm = swarm;
      this.log = log;
    }

    /** A local write is complete at once. The other nodes get it as their links allow. */
    void mark(String name, double km) {
      Waypoint waypoint = new Waypoint(name, km);
      waypointIds.put(name, swarm.overlay().addWaypoint(waypoint).toCompletableFuture().join());
    }

    /** A critical message takes any path that exists, or waits up to a minute for one. */
    void order(String vehicle, String... waypoints) {
      String text = "order for " + vehicle + " to " + String.join(", ", waypoints);
      log.accept(text);
      Order order = new Order(Stream.of(waypoints).map(waypointIds::get).toList());
      swarm
          .comms()
          .send(vehicle, order, Priority.CRITICAL)
          .completion()
          .thenAccept(outcome -> log.accept(text + ": " + outcome.kind()));
    }

    String pathTo(String vehicle) {
      NodeHealth health = swarm.monitor().health(vehicle).orElseThrow();
      if (health.status() != NodeStatus.HEALTHY) {
        return "out of reach";
      }
      return health.via() == null ? "reached directly" : "reached through " + health.via();
    }

    String positionOf(String vehicle, long nowMillis) {
      Position last = swarm.overlay().snapshot().entities().get(idOf(vehicle)).as(Position.class);
      double age = (nowMillis - last.millis()) / 1e3;
      return String.format(Locale.ROOT, "was at km %.1f, %.1f s ago", last.km(), age);
    }
  }

  // The rest is the world around these programs: the road, the radios and the clock.

  private static final Duration STEP = Duration.ofMillis(200);
  private static final double RANGE_KM = 1.5;
  private static final double RELAY_KM = 1.2;
  private static final String BASE = "base@site";
  private static final String RELAY = "relay@site";
  private static final List<String> VEHICLES = List.of("jeep@fleet", "van@fleet", "truck@fleet");

  private final VirtualSwarm world = new VirtualSwarm(1);
  private final Map<String, Vehicle> vehicles = new HashMap<>();
  private final Map<String, String> paths = new HashMap<>();
  private final Base base;

  Fleet() {
    world.add(BASE, RELAY);
    world.add(VEHICLES.toArray(String[]::new));
    world.setRole(RELAY, Role.RELAY);
    for (String vehicle : VEHICLES) {
      world.link(vehicle).rate(64_000).roundTrip(Duration.ofMillis(200)).loss(0.01);
      world.configure(vehicle, node -> node.leaf(true));
    }
    for (String name : world.nodes()) {
      world.configure(
          name,
          node ->
              node.rights(RIGHTS).dataDirectory(Path.of("simulated")));
    }
    world.start(world.nodes().toArray(String[]::new));
    VEHICLES.forEach(name -> world.node(name).awaitData(Duration.ofMinutes(1)));
    VEHICLES.forEach(name -> vehicles.put(name, new Vehicle(world.node(name))));
    base = new Base(world.node(BASE), this::print);
  }

  public static void main(String[] args) {
    new Fleet().trip();
  }

  private void trip() {
    base.mark("gate", 0.2);
    base.mark("depot", 0.4);
    base.mark("bridge", 2.2);
    base.order("jeep@fleet", "gate");
    base.order("van@fleet", "depot");
    base.order("truck@fleet", "bridge");
    pass(Duration.ofSeconds(115));

    // Only the relay reaches the bridge, and nobody reaches the quarry.
    base.mark("quarry", 3.1);
    base.order("truck@fleet", "quarry", "bridge");
    pass(Duration.ofSeconds(45));

    // This order waits until the truck is back in the range of the relay.
    base.order("truck@fleet", "depot");
    pass(Duration.ofSeconds(150));
  }

  /** Lets the time pass, and then prints what the base knows. */
  private void pass(Duration time) {
    for (long step = time.dividedBy(STEP); step > 0; step--) {
      VEHICLES.forEach(name -> vehicles.get(name).drive(STEP, world.elapsed().toMillis()));
      VEHICLES.forEach(this::applyRange);
      world.advance(STEP);
      for (String name : VEHICLES) {
        String path = base.pathTo(name);
        if (!path.equals(paths.put(name, path))) {
          print(name + " is " + path);
        }
      }
    }
    VEHICLES.forEach(name -> print(name + " " + base.positionOf(name, world.elapsed().toMillis())));
  }

  /** Packets between nodes that are too far apart vanish, without any notice to either. */
  private void applyRange(String vehicle) {
    for (String other : world.nodes()) {
      if (Math.abs(kmOf(vehicle) - kmOf(other)) > RANGE_KM) {
        world.cut(vehicle, other);
      } else {
        world.heal(vehicle, other);
      }
    }
  }

  private double kmOf(String node) {
    return switch (node) {
      case BASE -> 0;
      case RELAY -> RELAY_KM;
      default -> vehicles.get(node).km;
    };
  }

  private void print(String line) {
    System.out.printf(Locale.ROOT, "%5.1f s  %s%n", world.elapsed().toMillis() / 1e3, line);
  }
}
