package dev.starling.testkit.restricted;

import static dev.starling.testkit.Internals.worldOf;
import static dev.starling.testkit.restricted.RestrictedChecker.isLeaf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.Problem;
import dev.starling.core.message.LinkMessage;
import dev.starling.core.message.Message;
import dev.starling.core.message.SessionMessage;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.internal.wire.MessageWriter;
import dev.starling.swarm.internal.wire.TermBuffer;
import dev.starling.testkit.restricted.RestrictedChecker.Call;
import dev.starling.testkit.restricted.RestrictedChecker.Event;
import dev.starling.testkit.support.RestrictedFleet;
import dev.starling.testkit.world.FleetMode;
import dev.starling.testkit.world.HostClock;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A random history of two bases and three restricted leaves. Each seed leaves out some kinds of
 * faults, so that what one fault excuses does not hide the effects of the others.
 */
final class RestrictedScenario extends RestrictedFleet {
  static final List<String> BASES = List.of(A, B);
  static final List<String> LEAVES = List.of(TRUCK, "truck10@fleet", "truck2@fleet");
  static final List<String> NODES = Stream.concat(BASES.stream(), LEAVES.stream()).toList();
  private static final List<String> MAPS = List.of("jobs", "common", "limits", "wages");
  private static final List<String> FOLDERS =
      List.of(
          "maps/jobs/truck1/",
          "maps/jobs/truck10/",
          "maps/jobs/truck2/",
          "maps/common/",
          "maps/limits/",
          "maps/wages/");
  private static final List<String> WORDS =
      List.of(
          "write:maps/jobs/{name}/*",
          "write:maps/common/*",
          "read:maps/common/*",
          "read:maps/*its/*",
          "to:base@a",
          "to:*@b",
          "publish:alarms/{name}",
          "subscribe:weather",
          "tag:firmware");
  private static final int STEPS = 64;

  /** Becomes text only if the history fails. */
  record Step(long millis, Object what) {}

  final List<Step> steps = new ArrayList<>();
  private final SplittableRandom random;
  private final RestrictedChecker checker;
  private final RestrictedTraffic traffic;
  private final List<Runnable> faults = new ArrayList<>();
  private final Set<String> failingDisks = new HashSet<>();
  private final TermBuffer encoded = new TermBuffer();
  private long apartMillis;

  RestrictedScenario(long seed, Consumer<String> seen) {
    super(seed);
    worldOf(swarm).setSlices(FleetMode.of(seed));
    random = new SplittableRandom(seed);
    NODES.forEach(swarm::add);
    long skewMillis = random.nextInt(5) == 0 ? random.nextLong(-20_000, 20_000) : 0;
    swarm.stepClock(B, ofMillis(skewMillis));
    boolean narrow = random.nextInt(4) == 0;
    if (narrow) {
      swarm.link(TRUCK).rate(64_000).roundTrip(ofMillis(300));
    }
    log("skew " + skewMillis + ", narrow " + narrow);
    checker =
        new RestrictedChecker(swarm, FOLDERS, Math.abs(skewMillis) + (narrow ? 3_000 : 100), seen);
    traffic = new RestrictedTraffic(swarm, checker, random.split(), seen);
    Stream.<Runnable>of(
            this::separateBases,
            () -> powerOff(any(BASES)),
            this::setClock,
            this::changeGrants,
            this::failDisk,
            () -> replaceDisk(any(BASES)),
            () -> replaceDisk(any(LEAVES)))
        .filter(fault -> random.nextBoolean())
        .forEach(faults::add);
    faults.add(() -> powerOff(any(LEAVES)));
    faults.add(this::finishJobs);
  }

  void run() {
    grant(String.join(" ", WORDS));
    for (String node : NODES) {
      // Pings would take most of the processor time.
      start(
          node,
          A + "," + B,
          it -> it.pingInterval(ofSeconds(5)).suspectAfter(ofSeconds(15)).downAfter(ofSeconds(25)));
      watch(node);
    }
    for (int step = 0; step < STEPS; step++) {
      String caller = any(NODES);
      if (runs(caller)) {
        log(traffic.call(caller));
      }
      for (int i = random.nextInt(6); i > 0; i--) {
        write(any(NODES), step / 8 + random.nextInt(3));
      }
      advance(1 + random.nextInt(any(List.of(5, 150, 3_000))));
      switch (random.nextInt(5)) {
        case 0, 1 -> drive(any(LEAVES));
        case 2, 3 -> any(faults).run();
        default -> NODES.forEach(this::powerOn);
      }
      advance(1 + random.nextInt(any(List.of(50, 2_000, 25_000))));
    }
    finish();
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private void log(Object step) {
    steps.add(new Step(swarm.elapsed().toMillis(), step));
  }

  private boolean runs(String node) {
    return swarm.node(node).isAlive();
  }

  private void write(String node, int generation) {
    if (!runs(node)) {
      return;
    }
    int folder =
        isLeaf(node) && random.nextInt(8) > 0
            ? any(List.of(LEAVES.indexOf(node), 3))
            : random.nextInt(FOLDERS.size());
    String path = checker.path(generation * FOLDERS.size() + folder);
    write(node, path, random.nextInt(3) == 0);
  }

  private void write(String node, String path, boolean removes) {
    String[] parts = path.split("/", 3);
    Ack ack = any(List.of(Ack.LOCAL, Ack.LOCAL, Ack.LOCAL, Ack.ONE, Ack.MAJORITY));
    SharedMap<String, String> map = map(node, parts[1]).withAck(ack, ofSeconds(20));
    Call call = checker.call(node, path, map(node, parts[1]).asMap().get(parts[2]));
    call.removes = call.saw != null && removes;
    call.ttlMillis = call.removes || random.nextInt(5) > 0 ? 0 : any(List.of(20_000, 3_600_000));
    String value = call.marker() + "x".repeat(random.nextInt(200));
    log(call + " " + ack);
    CompletionStage<?> done =
        call.removes
            ? map.remove(parts[2])
            : call.ttlMillis == 0
                ? map.put(parts[2], value)
                : map.put(parts[2], value, ofMillis(call.ttlMillis));
    done.whenComplete((result, failure) -> {
      call.accepted = failure == null;
      call.acknowledged = call.accepted && ack != Ack.LOCAL;
    });
  }

  /** A base removes the jobs of a leaf that may not have stored their confirmation. */
  private void finishJobs() {
    int leaf = random.nextInt(LEAVES.size());
    String base = any(BASES);
    cutPower(LEAVES.get(leaf));
    if (runs(base) && random.nextBoolean()) {
      values(base).keySet().stream()
          .filter(path -> path.startsWith(FOLDERS.get(leaf)))
          .forEach(path -> write(base, path, true));
    }
    powerOn(LEAVES.get(leaf));
  }

  /** Takes a leaf into the range of no base, one or both. */
  private void drive(String leaf) {
    for (String base : BASES) {
      connect(leaf, base, random.nextBoolean());
    }
  }

  private void separateBases() {
    connect(A, B, worldOf(swarm).isCut(A, B));
  }

  private void connect(String a, String b, boolean works) {
    log((works ? "heal " : "cut ") + a + " " + b);
    if (works) {
      swarm.heal(a, b);
      checker.healed(a, b);
    } else {
      swarm.cut(a, b);
    }
  }

  private void powerOff(String node) {
    cutPower(node);
    if (random.nextBoolean()) {
      powerOn(node);
    }
  }

  private void cutPower(String node) {
    log("power cut " + node);
    swarm.cutPower(node);
    if (failingDisks.remove(node) || !isLeaf(node)) {
      checker.forgetShown(node);
    }
  }

  private void powerOn(String node) {
    worldOf(swarm).disks().heal(node);
    if (!runs(node)) {
      swarm.start(node);
      watch(node);
    }
  }

  private void watch(String node) {
    log("start " + node);
    checker.note(Event.START, node);
    traffic.handleStarted(node);
    worldOf(swarm)
        .requireProcess(node)
        .lose((to, message) -> {
          if (isLeaf(node) || isLeaf(to)) {
            inspect(node, to, message);
          }
          return false;
        });
  }

  private void inspect(String from, String to, Message message) {
    if (!(message instanceof SessionMessage || message instanceof LinkMessage)) {
      log(List.of(from, to, message));
    }
    encoded.clear();
    new MessageWriter(encoded).write(message);
    String bytes = new String(encoded.toArray(), StandardCharsets.ISO_8859_1);
    if (isLeaf(to)) {
      checker.sentDown(from, to, bytes, message);
      traffic.sentDown(to, bytes, message);
    } else {
      checker.sentUp(to, bytes);
    }
  }

  /** The clock loses its date, or gets an error that it has hardly had before. */
  private void setClock() {
    String leaf = any(LEAVES);
    HostClock clock = worldOf(swarm).clockOf(leaf);
    clock.correct();
    clock.step(
        random.nextInt(3) == 0 ? -clock.millis() : random.nextLong(-100_000, 100_000) * 180_000);
    log("clock of " + leaf + " shows " + clock.millis());
    checker.note(Event.CLOCK_SET, leaf);
  }

  private void changeGrants() {
    grant(someWords() + any(List.of(" quota:1k", " quota:3k", " quota:1m")));
  }

  private String someWords() {
    return WORDS.stream().filter(word -> random.nextInt(6) > 0).collect(Collectors.joining(" "));
  }

  private void grant(String line) {
    log("grant " + line);
    checker.grant(line);
    change(restricted(line));
  }

  private void failDisk() {
    String node = any(NODES);
    log("disk fails " + node);
    failingDisks.add(node);
    worldOf(swarm).disks().fail(node);
  }

  private void replaceDisk(String node) {
    if (random.nextInt(3) > 0) {
      log("disk saved " + node);
      worldOf(swarm).disks().save(node);
      return;
    }
    cutPower(node);
    checker.note(Event.DISK_LOST, node);
    checker.forgetShown(node);
    worldOf(swarm).disks().heal(node);
    if (random.nextBoolean()) {
      log("disk lost " + node);
      worldOf(swarm).disks().lose(node);
    } else {
      log("disk restored " + node);
      worldOf(swarm).startFromSavedDisk(node);
      watch(node);
    }
  }

  private void advance(long millis) {
    boolean apart = areBasesApart();
    swarm.advance(ofMillis(millis));
    if (apart || areBasesApart()) {
      checker.note(Event.APART, A);
      apartMillis += millis;
    } else if (millis > 5_000) {
      apartMillis = 0;
    }
    if (apartMillis >= 600_000) {
      checker.note(Event.LONG_APART, A);
    }
    LEAVES.stream().filter(this::runs).forEach(this::readReports);
    NODES.stream().filter(this::runs).forEach(node -> checker.checkShown(node, values(node)));
    traffic.check();
  }

  private boolean areBasesApart() {
    return !runs(A)
        || !runs(B)
        || worldOf(swarm).isCut(A, B)
        || !worldOf(swarm).requireProcess(A).connectedTo().contains(B)
        || !worldOf(swarm).requireProcess(B).connectedTo().contains(A);
  }

  private void readReports(String leaf) {
    for (Problem problem : swarm.node(leaf).problems()) {
      boolean lost = problem.code().equals("history-lost");
      if (lost || problem.code().equals("write-forbidden")) {
        assertTrue(
            !lost || checker.since(0, Event.DISK_LOST, A) || checker.since(0, Event.APART, A),
            problem::toString);
        checker.note(lost ? Event.TOLD_HISTORY_LOST : Event.TOLD_FORBIDDEN, leaf);
        checker.setAside(files(leaf, name -> name.contains("superseded")));
      }
    }
  }

  private String files(String leaf, Predicate<String> names) {
    return worldOf(swarm).disks().journalFolder(leaf).files().entrySet().stream()
        .filter(file -> names.test(file.getKey()))
        .map(file -> new String(file.getValue(), StandardCharsets.ISO_8859_1))
        .collect(Collectors.joining());
  }

  private Map<String, String> values(String node) {
    Map<String, String> values = new TreeMap<>();
    for (String name : MAPS) {
      map(node, name)
          .asMap()
          .forEach((key, value) ->
              values.put("maps/" + name + "/" + key, value.substring(0, value.indexOf('>') + 1)));
    }
    return values;
  }

  private void finish() {
    log("all faults end");
    NODES.forEach(this::powerOn);
    swarm.healAll();
    grant(random.nextInt(4) == 0 ? someWords() : String.join(" ", WORDS));
    for (int i = 0; i < 4; i++) {
      advance(30_000);
    }
    if (BASES.stream().anyMatch(base -> reports(base, "history-awaited"))) {
      log("no backup");
      assertTrue(checker.since(0, Event.DISK_LOST, A), "a base waits, although no disk was lost");
      restoreNothing(A);
      advance(30_000);
    }
    Map<String, String> all = values(A);
    for (String node : NODES) {
      Map<String, String> own = values(node);
      for (String path : Stream.concat(all.keySet().stream(), own.keySet().stream()).toList()) {
        assertEquals(
            !isLeaf(node) || checker.allows(node, "read:" + path) ? all.get(path) : null,
            own.get(path),
            path + " on " + node);
      }
    }
    for (String leaf : LEAVES) {
      checker.checkReadable(leaf, files(leaf, name -> !name.contains(".")), "its journal");
      assertEquals(
          List.of(),
          swarm.node(leaf).problems().stream()
              .filter(it -> it.code().matches("feed-stalled|writes-delayed"))
              .toList());
    }
    checker.checkEnd(all);
    grant(String.join(" ", WORDS));
    advance(5_000);
    traffic.checkEnd();
  }
}
