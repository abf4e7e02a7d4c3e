package dev.starling.core.lock.table;

import dev.starling.core.message.LockChanges;
import dev.starling.core.overlay.Durability;
import dev.starling.core.port.Now;
import dev.starling.core.port.StateJournal;
import java.util.function.LongConsumer;

/** Keeps this node's copy of the locks on its disk. */
public final class TableJournal {
  private final LockTable table;
  private final Durability durability;

  /** Whether the journal lacks a version, so that the next change alone would not describe it. */
  private boolean gap;

  public TableJournal(LockTable table, Durability durability) {
    this.table = table;
    this.durability = durability;
  }

  /**
   * Writes changes that were just applied.
   *
   * @param stored gets their version once it is on disk; nothing if the disk refuses it
   */
  public void store(Now now, LockChanges changes, LongConsumer stored) {
    if (gap) {
      closeGap(now, stored);
    } else {
      write(now, changes, stored);
    }
  }

  /** Writes the whole table if the disk has refused a version, and takes entries again. */
  void closeGap(Now now, LongConsumer stored) {
    if (gap && durability.refusal(now) == null) {
      gap = false;
      write(now, table.image(), stored);
    }
  }

  private void write(Now now, LockChanges changes, LongConsumer stored) {
    durability.store(
        now,
        new StateJournal.Locks(changes),
        new Durability.Callback() {
          @Override
          public void stored(Now then) {
            stored.accept(changes.version());
          }

          @Override
          public void refused(Now then, String why) {
            gap = true;
          }
        });
  }
}
