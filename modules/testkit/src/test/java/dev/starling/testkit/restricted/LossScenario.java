package dev.starling.testkit.restricted;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.Rights;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.message.Message;
import dev.starling.core.value.SharedKey;
import dev.starling.testkit.support.RestrictedFleet;
import dev.starling.testkit.world.FleetMode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A random history in which bases lose data, while vehicles roam and an office removes what it has
 * processed. Each episode has one loss or conversion, and ends with a fleet at rest.
 */
final class LossScenario extends RestrictedFleet {
  private static final List<String> BASES = List.of(A, B);
  private static final List<String> TRUCKS = List.of(TRUCK, "truck2@fleet");
  private static final List<String> NODES = Stream.concat(BASES.stream(), TRUCKS.stream()).toList();
  private static final int EPISODES = 3;

  final List<String> steps = new ArrayList<>();
  private final SplittableRandom random;
  private final LossChecker checker;
  private final Consumer<String> seen;

  /** The truck that is a full leaf now; empty if there is none. */
  private String replica = "";

  LossScenario(long seed, Consumer<String> seen) {
    super(seed);
    worldOf(swarm).setSlices(FleetMode.of(seed));
    this.seen = seen;
    random = new SplittableRandom(seed);
    checker = new LossChecker(this::now, seen);
    rights = restricted(FleetKey.GRANTS);
    NODES.forEach(swarm::add);
  }

  void run() {
    for (String node : NODES) {
      start(
          node,
          A + "," + B,
          it -> it.pingInterval(ofSeconds(8)).suspectAfter(ofSeconds(20)).downAfter(ofSeconds(30)));
      watch(node);
    }
    advance(10_000);
    for (int i = 0; i < EPISODES; i++) {
      work(4);
      int first = random.nextInt(2);
      String base = BASES.get(first);
      String other = BASES.get(1 - first);
      switch (random.nextInt(8)) {
        case 0, 1, 2 -> dieUnreplicated(base, other);
        case 3, 4 -> loseAllDisks(base, random.nextInt(4) > 0);
        case 5 -> startBeforePartner(base, other);
        default -> convert(any(TRUCKS));
      }
      rest();
    }
  }

  private void dieUnreplicated(String base, String other) {
    log("episode: " + base + " dies with unreplicated rounds");
    seen.accept("dead base");
    advance(3_000);
    long sinceMillis = now();
    checker.basesDiffer = true;
    swarm.cut(A, B);
    work(1 + random.nextInt(4));
    boolean keepsDisk = random.nextInt(4) == 0;
    if (keepsDisk) {
      seen.accept("dead base with its disk");
      TRUCKS.forEach(truck -> checker.handleCut(base, truck));
      checker.handleAbsent(base, sinceMillis);
      swarm.cutPower(base);
    } else {
      destroy(base, sinceMillis);
    }
    work(3);
    checkFlow(other);
    if (!keepsDisk && random.nextInt(20) == 0) {
      swarm.healAll();
      advance(75 * 60_000);
    }
    swarm.heal(A, B);
    powerOn(base);
    work(2);
  }

  private void loseAllDisks(String base, boolean hasBackup) {
    log("episode: all disks are lost, backup " + hasBackup);
    seen.accept(hasBackup ? "restore" : "no backup");
    advance(3_000);
    OverlaySnapshot backup = swarm.node(base).overlay().snapshot();
    long sinceMillis = hasBackup ? now() : 0;
    work(random.nextInt(3));
    checker.basesDiffer = true;
    checker.historyMayReturn = true;
    BASES.forEach(each -> destroy(each, sinceMillis));
    BASES.forEach(this::powerOn);
    advance(10_000);
    work(3);
    checkFlow(base);
    log("restore");
    checker.historyMayReturn = false;
    if (hasBackup) {
      join(swarm.node(base).overlay().raw().merge(backup));
    } else {
      restoreNothing(base);
    }
    work(2);
  }

  private void startBeforePartner(String base, String other) {
    log("episode: " + base + " starts empty before its partner");
    seen.accept("early start");
    TRUCKS.forEach(truck -> BASES.forEach(each -> connect(each, truck, false)));
    advance(3_000);
    checker.basesDiffer = true;
    checker.historyMayReturn = true;
    swarm.kill(other);
    swarm.cutPower(base);
    worldOf(swarm).disks().lose(base);
    powerOn(base);
    advance(10_000);
    work(3);
    checkFlow(base);
    powerOn(other);
    work(2);
  }

  private void convert(String truck) {
    log("episode: " + truck + " becomes a replica, and is restricted again");
    seen.accept("conversion");
    rest(); // A new replica drops unconfirmed removals, and says so.
    swarm.cutPower(truck);
    String restricted = TRUCKS.get(1 - TRUCKS.indexOf(truck));
    change(
        Rights.parse(
            "base@* all\n%s send-own write\n%s restricted %s\nunlisted refuse"
                .formatted(truck, restricted, FleetKey.GRANTS)));
    checker.handleBecameReplica(truck);
    replica = truck;
    powerOn(truck);
    advance(30_000);
    work(4);
    advance(3_000);
    // A replica has got its values from the bases, too, although in no feed.
    for (String base : BASES) {
      ids(truck).forEach(id -> checker.handleSent(id, base, truck, false, false));
    }
    swarm.kill(truck);
    change(restricted(FleetKey.GRANTS));
    replica = "";
    powerOn(truck);
    work(2);
  }

  private void destroy(String base, long sinceMillis) {
    log("destroy " + base);
    TRUCKS.forEach(truck -> checker.handleCut(base, truck));
    checker.handleDestroyed(base, sinceMillis);
    swarm.cutPower(base);
    worldOf(swarm).disks().lose(base);
  }

  /** Beside a base that works, a vehicle exchanges all changes that are not in doubt. */
  private void checkFlow(String base) {
    String truck = any(TRUCKS);
    BASES.forEach(each -> connect(each, truck, true));
    advance(60_000);
    List<FleetKey> made = List.of(put(base, FleetKey.ROUTES, 0), put(truck, folderOf(truck), 0));
    advance(5_000);
    List<FleetKey> removed =
        checker.among(ids(base)).stream()
            .filter(
                key -> made.contains(key) || (!checker.isInDoubt(key) && random.nextInt(4) == 0))
            .toList();
    assertTrue(
        removed.containsAll(made) && checker.among(ids(truck)).containsAll(made),
        () -> "no flow between " + base + " and " + truck);
    removed.forEach(key -> remove(base, key));
    advance(5_000);
    removed.forEach(key -> assertFalse(ids(truck).contains(key.id()), truck + " keeps " + key));
  }

  private void work(int count) {
    for (int step = 0; step < count; step++) {
      for (int i = 2 + random.nextInt(8); i > 0; i--) {
        act(any(NODES));
      }
      advance(1 + random.nextInt(any(List.of(150, 3_000, 3_000))));
      String truck = any(TRUCKS);
      if (random.nextInt(8) == 0) {
        log("power cut " + truck);
        checker.handlePowerCut(truck);
        if (truck.equals(replica)) {
          swarm.kill(truck); // A replica syncs the changes of others up to 5 s after it shows them.
        } else {
          swarm.cutPower(truck);
        }
        powerOn(truck);
      } else {
        BASES.forEach(base -> connect(base, truck, random.nextBoolean()));
      }
      advance(1 + random.nextInt(any(List.of(2_000, 30_000))));
    }
  }

  private void act(String node) {
    if (!swarm.node(node).isAlive()) {
      return;
    }
    boolean isBase = BASES.contains(node);
    List<FleetKey> own =
        checker.among(ids(node)).stream().filter(key -> isBase || key.isWritableBy(node)).toList();
    if (!own.isEmpty() && random.nextInt(isBase ? 2 : 4) == 0) {
      remove(node, any(own));
    } else {
      String folder =
          isBase ? any(List.of(FleetKey.ROUTES, folderOf(any(TRUCKS)))) : folderOf(node);
      put(
          node,
          random.nextInt(5) == 0 ? FleetKey.COMMON : folder,
          any(List.of(0, 0, 0, 40_000, 600_000)));
    }
  }

  private static String folderOf(String truck) {
    return truck.substring(0, truck.indexOf('@'));
  }

  private FleetKey put(String node, String folder, long ttlMillis) {
    FleetKey.Kind kind = any(List.of(FleetKey.Kind.values()));
    boolean mayExpire = kind == FleetKey.Kind.MAP || kind == FleetKey.Kind.SET;
    FleetKey key = new FleetKey(checker.keyCount(), kind, folder, now(), mayExpire ? ttlMillis : 0);
    log(node + " puts " + key);
    checker.add(key);
    join(key.put(swarm.node(node)));
    return key;
  }

  private void remove(String node, FleetKey key) {
    log(node + " removes " + key);
    String record = checker.handleRemoved(key, TRUCKS.contains(node));
    join(key.remove(swarm.node(node)));
    if (BASES.contains(node)) {
      put(node, "processed", record, "yes");
    }
  }

  private void rest() {
    log("rest");
    swarm.healAll();
    advance(100_000);
    checker.basesDiffer = false;
    checker.historyMayReturn = false;
    Map<String, Set<String>> trucks = new TreeMap<>();
    TRUCKS.forEach(truck -> trucks.put(truck, ids(truck)));
    checker.checkRest(ids(A), map(A, "processed").asMap().keySet(), trucks);
    assertEquals(checker.lasting(ids(A), key -> true), checker.lasting(ids(B), key -> true));
    for (String node : NODES) {
      assertFalse(reports(node, "feed-stalled") || reports(node, "history-awaited"), node);
    }
  }

  private void connect(String base, String truck, boolean works) {
    log((works ? "heal " : "cut ") + base + " " + truck);
    if (works) {
      swarm.heal(base, truck);
    } else {
      checker.handleCut(base, truck);
      swarm.cut(base, truck);
    }
  }

  private void powerOn(String node) {
    log("start " + node);
    swarm.start(node);
    watch(node);
  }

  private void watch(String node) {
    worldOf(swarm)
        .requireProcess(node)
        .lose((to, message) -> {
          inspect(node, to, message);
          return false;
        });
  }

  private void inspect(String from, String to, Message message) {
    List<Item> items =
        message instanceof FeedMessage.Values values
            ? values.items()
            : message instanceof FeedMessage.Writes writes ? writes.items() : List.of();
    boolean up = BASES.contains(to);
    for (Item item : items) {
      SharedKey shared = SharedKey.of(item.key());
      String id = shared == null ? item.key().id() : shared.key();
      if (item.value() != null) {
        checker.handleSent(id, up ? to : from, up ? from : to, up, worldOf(swarm).isCut(from, to));
      } else if (up) {
        checker.handleRemovalSent(id, to, from);
      }
    }
    if (message instanceof FeedMessage && Integer.getInteger("starling.seeds", 0) == 1) {
      log(from + " to " + to + ": " + message);
    }
  }

  private void advance(long millis) {
    swarm.advance(ofMillis(millis));
    for (String truck : TRUCKS) {
      checker.checkShown(truck, ids(truck), key -> isSetAside(truck, key));
    }
  }

  private boolean isSetAside(String truck, FleetKey key) {
    return worldOf(swarm).disks().journalFolder(truck).files().entrySet().stream()
        .filter(file -> file.getKey().contains("superseded"))
        .anyMatch(
            file -> new String(file.getValue(), StandardCharsets.ISO_8859_1).contains(key.id()));
  }

  private Set<String> ids(String node) {
    return FleetKey.shownBy(swarm.node(node));
  }

  private long now() {
    return swarm.elapsed().toMillis();
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private void log(String step) {
    steps.add(now() + " " + step);
  }
}
