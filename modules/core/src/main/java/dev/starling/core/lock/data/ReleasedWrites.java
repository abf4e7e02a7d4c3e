package dev.starling.core.lock.data;

import dev.starling.core.message.NamedWrites;
import dev.starling.crdt.VersionVector;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The commander's memory of what holders have written, for one term. Nothing of it is stored.
 *
 * <p>Every write that a release names is on a majority. So the commander may forget writes at any
 * time, if it counts a failure in their place: the next holder then catches up with a majority.
 * Names share a fixed number of slots, which at worst makes a holder wait for more than it needs.
 */
public final class ReleasedWrites {
  private static final int SLOTS = 256;

  private final NamedWrites[] slots = new NamedWrites[SLOTS];

  /** The locks whose last lease has not been released. */
  private final Set<String> open = new HashSet<>();

  private long failures;

  public ReleasedWrites() {
    Arrays.fill(slots, new NamedWrites(0, VersionVector.EMPTY));
  }

  public static int slot(String name) {
    return Math.floorMod(name.hashCode(), SLOTS);
  }

  public NamedWrites of(String name) {
    return slots[slot(name)];
  }

  /** A lock has a new lease, or one from an earlier term. */
  public void handleGranted(String name) {
    handleEnded(name);
    open.add(name);
  }

  /** A lock is free. Unless it was released, its holder has failed. */
  public void handleEnded(String name) {
    if (open.remove(name)) {
      forget(name);
    }
  }

  /**
   * The holder has released a lock.
   *
   * @param wrote null if it does not say what it has written
   */
  public void handleReleased(String name, @Nullable VersionVector wrote) {
    open.remove(name);
    NamedWrites before = of(name);
    VersionVector writes = wrote == null ? null : before.writes().join(wrote);
    if (writes == null || writes.size() > NamedWrites.MAX_WRITERS) {
      forget(name);
    } else {
      slots[slot(name)] = new NamedWrites(before.failure(), writes);
    }
  }

  private void forget(String name) {
    slots[slot(name)] = new NamedWrites(++failures, VersionVector.EMPTY);
  }
}
