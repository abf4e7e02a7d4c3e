package dev.starling.journal;

import java.util.List;

/**
 * A journal and the records that it contained when it was opened.
 *
 * @param records those of the snapshot, then those of the log, in the order in which they were
 *     written. All are held in memory
 * @param report what recovery found and repaired
 */
public record OpenedJournal(Journal journal, List<byte[]> records, RecoveryReport report) {
  public OpenedJournal {
    records = List.copyOf(records);
  }
}
