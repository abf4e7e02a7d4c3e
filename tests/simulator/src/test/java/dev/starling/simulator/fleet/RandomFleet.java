package dev.starling.simulator.fleet;

import dev.starling.core.api.Value;
import dev.starling.core.slice.Slices;
import dev.starling.testkit.Worlds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** One history: a fleet starts, suffers fades, outages, reboots and wrong clocks, and recovers. */
final class RandomFleet {
  private static final int FAULTS_FROM_SECOND = 90;
  private static final int FAULTS_UNTIL_SECOND = 330;
  private static final int LONGEST_FAULT_SECONDS = 100;
  private static final int LAST_SECOND = FAULTS_UNTIL_SECOND + LONGEST_FAULT_SECONDS + 140;

  record Position(int km) {}

  final FleetPlan.Shape shape;
  final Fleet fleet;
  private final SplittableRandom random;
  private final FleetChecker checker;
  private final Map<Integer, List<Runnable>> agenda = new HashMap<>();
  private int second;

  RandomFleet(long seed, Slices slices, boolean printed) {
    List<FleetPlan.Shape> shapes = List.of(FleetPlan.Shape.values());
    shape = shapes.get(Math.floorMod(seed, shapes.size()));
    random = new SplittableRandom(seed).split();
    fleet = new Fleet(seed, printed);
    Worlds.of(fleet.swarm).setSlices(slices);
    checker = new FleetChecker(fleet);
    new FleetPlan(fleet, random).build(shape);
  }

  /** Returns the first violation of each rule. */
  Map<String, String> run() {
    int startSeconds = random.nextBoolean() ? 1 : 30;
    fleet.names().forEach(name -> after(random.nextInt(startSeconds), () -> start(name)));
    after(FAULTS_FROM_SECOND, this::fault);
    for (String name : fleet.names()) {
      if (fleet.unit(name).isLeaf() && fleet.neighbors(name).size() > 1 && random.nextBoolean()) {
        after(random.nextInt(FAULTS_FROM_SECOND, FAULTS_UNTIL_SECOND), () -> rebootElsewhere(name));
      }
    }
    for (; second < LAST_SECOND; second++) {
      agenda.getOrDefault(second, List.of()).forEach(Runnable::run);
      work();
      fleet.swarm.advance(Duration.ofSeconds(1));
      checker.checkEachSecond();
    }
    return checker.finish();
  }

  void after(int seconds, Runnable step) {
    agenda.computeIfAbsent(second + seconds, key -> new ArrayList<>()).add(step);
  }

  private void start(String name) {
    if (random.nextInt(3) == 0) {
      stepClock(name);
    }
    fleet.start(name);
    checker.watch(name);
  }

  private void work() {
    String from = any(fleet.names());
    String to = any(fleet.names());
    if (fleet.runs(from) && second % 3 == 0 && !from.equals(to)) {
      checker.sendOrder(from, to);
    } else if (fleet.runs(from) && second % 3 == 1) {
      fleet.swarm.node(from).overlay().updateEntity(from, Value.from(new Position(second)));
    }
  }

  private void fault() {
    checker.expectFaults();
    String name = any(fleet.names());
    int seconds = random.nextInt(1, random.nextBoolean() ? 15 : LONGEST_FAULT_SECONDS);
    switch (random.nextInt(fleet.hasChannel() ? -2 : 0, fleet.runs(name) ? 6 : 3)) {
      case -2, -1 -> fleet.fade(seconds);
      case 0 -> stepClock(name);
      case 1 -> outage(name, List.of(any(fleet.neighbors(name))), seconds);
      case 2 -> outage(name, fleet.neighbors(name), seconds);
      case 3 -> reboot("kill", name, fleet.swarm::kill, seconds);
      case 4 -> reboot("leave", name, fleet.swarm::leave, seconds);
      default -> reboot("power cut", name, fleet.swarm::cutPower, seconds);
    }
    int pause = random.nextInt(1, 60);
    if (second + pause < FAULTS_UNTIL_SECOND) {
      after(pause, this::fault);
    }
  }

  private void outage(String name, List<String> others, int seconds) {
    fleet.log("--- cut " + name + " from " + others + " for " + seconds + " s");
    others.forEach(other -> fleet.cut(name, other));
    after(seconds, () -> others.forEach(other -> fleet.heal(name, other)));
  }

  private void reboot(String kind, String name, Consumer<String> end, int seconds) {
    fleet.log("--- " + kind + " " + name);
    fleet.end(name, end);
    after(seconds, () -> start(name));
  }

  /** A load balancer gives a leaf another base after a power cut, of which nobody is told. */
  private void rebootElsewhere(String leaf) {
    if (!fleet.runs(leaf)) {
      return;
    }
    String former = any(fleet.neighbors(leaf));
    int seconds = random.nextInt(1, 5);
    checker.expectFaults();
    reboot("power cut", leaf, fleet.swarm::cutPower, seconds);
    outage(leaf, List.of(former), 2 * LONGEST_FAULT_SECONDS);
    after(
        seconds + random.nextInt(10),
        () -> {
          if (fleet.runs(former)) {
            checker.sendOrder(former, leaf);
          }
        });
  }

  /** Mostly backwards, as on a host without a clock battery. */
  private void stepClock(String name) {
    Duration step =
        any(List.of(Duration.ofSeconds(40), Duration.ofHours(2), Duration.ofDays(400)))
            .multipliedBy(random.nextInt(4) == 0 ? 1 : -1);
    fleet.log("--- clock of " + name + " by " + step);
    fleet.swarm.stepClock(name, step);
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
