package dev.starling.core.lock.table;

import dev.starling.core.message.LockChanges;
import dev.starling.core.port.Now;

/** Combines the versions of the locks in a journal. Only their own clock lets time pass. */
public final class LockReplay {
  private static final Now STILL = new Now(0, 0);

  private final LockTable table = new LockTable();

  /** Adds the next version. */
  public void add(LockChanges changes) {
    table.apply(STILL, changes);
  }

  /** Returns the whole table. It is marked as large if any version in the journal is. */
  public LockChanges table() {
    LockChanges last = table.image();
    return new LockChanges(
        last.term(),
        last.version(),
        true,
        last.entries(),
        last.clockNanos(),
        table.wasLarge(),
        last.reserved());
  }
}
