package dev.starling.testkit.scenario;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.testkit.check.WriteLog;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.SimulatedProcess;
import dev.starling.testkit.world.World;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Writes and removes a few ids on random nodes, often on several at once, so that many operations
 * are concurrent.
 */
final class Workload {
  private static final OverlayKind[] KINDS = OverlayKind.values();

  /** One in this many writes changes its id in all kinds at once, like a group of a fast writer. */
  private static final int WRITES_PER_GROUP = 5;

  /** Larger swarms write no groups, because the benchmarks depend on their number of writes. */
  private static final int MAX_NODES_FOR_GROUPS = 99;

  private final World world;
  private final WriteLog writeLog;
  private final SplittableRandom random;
  private final List<String> names;
  private final int ids;
  private final int bytes;
  private final long meanGapNanos;
  private long numbers;
  private boolean over;

  /**
   * Creates a workload; {@link #begin} starts it.
   *
   * @param ids number of ids of each kind
   * @param bytes size of most values
   */
  Workload(
      World world,
      WriteLog writeLog,
      SplittableRandom random,
      int ids,
      int bytes,
      long meanGapNanos) {
    this.world = world;
    this.writeLog = writeLog;
    this.random = random;
    this.names = List.copyOf(world.nodes());
    this.ids = ids;
    this.bytes = bytes;
    this.meanGapNanos = meanGapNanos;
  }

  void begin() {
    world
        .eventQueue()
        .after(
            1 + random.nextLong(2 * meanGapNanos),
            () -> {
              if (!over) {
                write();
                begin();
              }
            });
  }

  /** Stops the workload. Suspended processes may still handle earlier writes when they resume. */
  void end() {
    over = true;
  }

  private void write() {
    OverlayKind kind = KINDS[random.nextInt(KINDS.length)];
    String id = "id" + random.nextInt(ids);
    int writers = random.nextInt(4) == 0 ? 2 + random.nextInt(3) : 1;
    for (int i = 0; i < writers; i++) {
      SimulatedProcess process = world.process(names.get(random.nextInt(names.size())));
      if (process != null) {
        write(process, kind, id);
      }
    }
  }

  private void write(SimulatedProcess process, OverlayKind kind, String id) {
    Value.Dictionary value =
        random.nextInt(10) < 3
            ? null
            : WriteLog.value(++numbers, "x".repeat(random.nextInt(8) > 0 ? bytes : 10));
    if (value != null && numbers % WRITES_PER_GROUP == 0 && names.size() <= MAX_NODES_FOR_GROUPS) {
      writeGroup(process, id, value);
    } else {
      process.input(
          CoreInput.of(CoreInput.Kind.WRITE, kind + "/" + id),
          (core, now) -> writeLog.checker(process).write(now, kind, id, value));
    }
  }

  private void writeGroup(SimulatedProcess process, String id, Value.Dictionary value) {
    Map<OverlayKey, Value.Dictionary> group = new LinkedHashMap<>();
    for (OverlayKind kind : KINDS) {
      group.put(new OverlayKey(kind, id), value);
    }
    process.input(
        CoreInput.of(CoreInput.Kind.WRITE, "all kinds/" + id),
        (core, now) -> writeLog.checker(process).writeAll(now, group));
  }
}
