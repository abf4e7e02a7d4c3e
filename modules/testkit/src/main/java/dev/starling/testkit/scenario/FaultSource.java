package dev.starling.testkit.scenario;

import dev.starling.testkit.world.Datagrams;
import dev.starling.testkit.world.HostClock;
import dev.starling.testkit.world.World;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/** Injects random faults of the given kinds into a world. */
public final class FaultSource {
  /**
   * Errors of wrong clocks in days: a clock without a battery shows 1970, one that was set by hand
   * may show another year.
   */
  private static final int[] WRONG_BY_DAYS = {-20_700, -365, -2, 1, 4_800};

  /** Steps add up, and nodes refuse times from a century before 1970 by design. */
  private static final long EARLIEST_MILLIS = -90 * 365 * 86_400_000L;

  private final World world;
  private final SplittableRandom random;
  private final List<String> names;
  private final List<Fault> kinds;
  private final Map<Fault, Integer> injected = new EnumMap<>(Fault.class);
  private boolean over;

  /**
   * Creates a source of faults. The world must have a node; {@link #inject} needs at least one
   * kind.
   */
  public FaultSource(World world, SplittableRandom random, Set<Fault> kinds) {
    this.world = world;
    this.random = random;
    this.names = List.copyOf(world.nodes());
    this.kinds = kinds.stream().sorted().toList();
  }

  /** Returns the number of injected faults of each kind. */
  public Map<Fault, Integer> injected() {
    return injected;
  }

  /**
   * Ends all faults and injects no more. Advances the time until slow processes have handled their
   * queued inputs, including writes. Wall clocks keep their errors.
   */
  public void end() {
    over = true;
    world.healAll();
    while (names.stream().anyMatch(node -> world.requireProcess(node).hasDelayedInputs())) {
      world.advance(Duration.ofMillis(10));
    }
  }

  /** Starts a random fault, which ends by itself. */
  public void inject() {
    Fault fault = kinds.get(random.nextInt(kinds.size()));
    injected.merge(fault, 1, Integer::sum);
    String node = any();
    switch (fault) {
      case LOSS -> loseDatagrams();
      case PARTITION -> partition(node, any());
      case FLAPPING -> flap(node, any(), 3 + random.nextInt(10));
      case CONNECTION -> disturbConnection(node, any());
      case CRASH -> crash(node);
      case DISK -> restartWithOldDisk(node);
      case STORAGE -> disturbDisk(node);
      case LEAVE -> leave(node);
      case PAUSE -> pause(node);
      case SLOW -> slowDown(node);
      case CLOCK -> disturbClock(world.clockOf(node));
    }
  }

  private void loseDatagrams() {
    world.setDatagrams(
        new Datagrams(random.nextDouble(0.9), random.nextDouble(0.3), millis(1, 3_000).toNanos()));
    later(millis(1_000, 20_000), () -> world.setDatagrams(Datagrams.GOOD));
  }

  private void partition(String node, String other) {
    Duration length = random.nextInt(4) == 0 ? millis(8_000, 70_000) : millis(200, 8_000);
    switch (random.nextInt(6)) {
      case 0, 1 -> cut(node, other, length);
      case 2 -> cutOneWay(node, other, length);
      case 3 -> names.forEach(each -> cut(node, each, length));
      case 4 -> halves(length, "");
      default -> halves(length, node);
    }
  }

  /** Cuts all links between two random halves, except those of {@code bridge}. */
  private void halves(Duration length, String bridge) {
    long sides = random.nextLong();
    for (int a = 0; a < names.size(); a++) {
      for (int b = a + 1; b < names.size(); b++) {
        boolean apart = (sides >>> (a % Long.SIZE) & 1) != (sides >>> (b % Long.SIZE) & 1);
        boolean bridged = names.get(a).equals(bridge) || names.get(b).equals(bridge);
        if (apart && !bridged) {
          cut(names.get(a), names.get(b), length);
        }
      }
    }
  }

  private void flap(String a, String b, int times) {
    if (times > 0) {
      Duration length = millis(20, 1_500);
      cut(a, b, length);
      later(length.plus(millis(20, 1_500)), () -> flap(a, b, times - 1));
    }
  }

  private void disturbConnection(String node, String other) {
    switch (random.nextInt(4)) {
      case 0 -> world.interrupt(node, other);
      case 1 -> world.halfClose(node, other);
      case 2 -> world.stall(node, other, millis(100, 20_000));
      default -> {
        world.stall(node, other, millis(50, 3_000));
        later(millis(10, 2_500), () -> world.reset(node, other));
      }
    }
  }

  private void crash(String node) {
    world.kill(node);
    world.disks().lose(node);
    startLater(node);
  }

  /** Saves the disk, kills the node up to 10 s later, and restarts it from the old copy. */
  private void restartWithOldDisk(String node) {
    world.disks().save(node);
    later(
        millis(0, 10_000),
        () -> {
          world.kill(node);
          later(pauseBeforeStart(), () -> world.startFromSavedDisk(node));
        });
  }

  private void disturbDisk(String node) {
    switch (random.nextInt(12)) {
      case 0, 1 -> {
        world.kill(node);
        startLater(node);
      }
      case 10 -> {
        end(node);
        world.skip(longTime());
        startLater(node);
      }
      case 11 -> {
        names.forEach(this::end);
        world.skip(longTime());
        names.forEach(this::startLater);
      }
      case 2, 3 -> {
        world.cutPower(node);
        startLater(node);
      }
      case 4 -> {
        world.disks().fail(node);
        if (random.nextBoolean()) {
          later(millis(0, 3_000), () -> world.cutPower(node));
          startLater(node);
        }
      }
      case 5 -> {
        world.disks().slowDown(node, millis(10, 8_000));
        healDiskLater(node);
      }
      case 6, 7 -> {
        world.disks().fill(node);
        healDiskLater(node);
      }
      case 8 -> {
        world.disks().makeReadOnly(node);
        healDiskLater(node);
      }
      default -> {
        world.kill(node);
        world.disks().lose(node);
        startLater(node);
      }
    }
  }

  /** Ends a process by a clean shutdown, a crash or a power cut. */
  private void end(String node) {
    switch (random.nextInt(3)) {
      case 0 -> world.leave(node);
      case 1 -> world.kill(node);
      default -> world.cutPower(node);
    }
    world.kill(node);
  }

  /** Returns 40 hours to a year. */
  private Duration longTime() {
    return Duration.ofHours(random.nextInt(40, 9_000));
  }

  private void healDiskLater(String node) {
    later(millis(500, 20_000), () -> world.disks().heal(node));
  }

  private void leave(String node) {
    world.leave(node);
    startLater(node);
  }

  private void startLater(String node) {
    later(pauseBeforeStart(), () -> world.start(node));
  }

  private Duration pauseBeforeStart() {
    return random.nextBoolean() ? Duration.ZERO : millis(0, 15_000);
  }

  private void pause(String node) {
    world.stop(node);
    Duration length = random.nextInt(4) == 0 ? millis(4_000, 45_000) : millis(50, 4_000);
    later(length, () -> world.resume(node));
  }

  private void slowDown(String node) {
    world.slowDown(node, millis(1, 300));
    later(millis(1_000, 20_000), () -> world.slowDown(node, Duration.ZERO));
  }

  private void disturbClock(HostClock clock) {
    switch (random.nextInt(6)) {
      case 0 -> clock.step(random.nextInt(-2_000, 2_000));
      case 1 -> clock.step(1_000L * random.nextInt(-3_600, 3_600));
      case 2 -> clock.step(86_400_000L * WRONG_BY_DAYS[random.nextInt(5)]);
      case 3 -> clock.setRate(1 + random.nextDouble(-0.05, 0.05));
      case 4 -> clock.setRate(0);
      default -> clock.correct();
    }
    if (clock.millis() < EARLIEST_MILLIS) {
      clock.correct();
    }
  }

  private void cut(String a, String b, Duration length) {
    cutOneWay(a, b, length);
    cutOneWay(b, a, length);
  }

  private void cutOneWay(String from, String to, Duration length) {
    if (!from.equals(to)) {
      world.cutOneWay(from, to);
      later(length, () -> world.heal(from, to));
    }
  }

  private void later(Duration duration, Runnable action) {
    world
        .eventQueue()
        .after(
            duration.toNanos(),
            () -> {
              if (!over) {
                action.run();
              }
            });
  }

  private String any() {
    return names.get(random.nextInt(names.size()));
  }

  private Duration millis(int from, int to) {
    return Duration.ofMillis(random.nextInt(from, to));
  }
}
