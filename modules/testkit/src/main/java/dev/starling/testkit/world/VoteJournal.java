package dev.starling.testkit.world;

import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores votes and locks, and nothing else, on a disk that survives every crash. Each write takes a
 * random time; if the process dies meanwhile, its last entry may or may not be stored.
 */
final class VoteJournal implements ProcessJournal {
  private static final long MOST_NANOS = 5_000_000;

  private final World world;
  private final SplittableRandom random;
  private final Consumer<Entry> disk;
  private @Nullable SimulatedProcess process;
  private long writtenNanos;
  private long acknowledgedNanos;

  /**
   * Creates the journal of a process that has not started.
   *
   * @param disk receives each stored entry
   */
  VoteJournal(World world, SplittableRandom random, Consumer<Entry> disk) {
    this.world = world;
    this.random = random;
    this.disk = disk;
  }

  @Override
  public void begin(SimulatedProcess owner) {
    process = owner;
  }

  @Override
  public boolean isIdle() {
    return true;
  }

  @Override
  public void add(long number, Entry entry) {
    SimulatedProcess owner = process;
    if (owner == null || !(entry instanceof Voted || entry instanceof Locks)) {
      acknowledge(number);
      return;
    }
    writtenNanos = Math.max(writtenNanos, world.nowNanos() + random.nextLong(MOST_NANOS));
    acknowledgedNanos = Math.max(acknowledgedNanos, writtenNanos + random.nextLong(MOST_NANOS));
    world
        .eventQueue()
        .at(
            writtenNanos,
            () -> {
              if (!owner.isDead()) {
                disk.accept(entry);
              }
            });
    acknowledge(number);
  }

  /** What is not stored gets an answer, too. Otherwise the node would find its disk silent. */
  private void acknowledge(long number) {
    SimulatedProcess owner = process;
    if (owner == null) {
      return;
    }
    world
        .eventQueue()
        .at(
            Math.max(acknowledgedNanos, world.nowNanos()),
            () ->
                owner.input(
                    CoreInput.of(CoreInput.Kind.KEPT, owner.node),
                    (core, now) -> core.storage().handleStored(now, number)));
  }

  @Override
  public void replace(long number, Image image) {
    acknowledge(number);
  }
}
