package dev.starling.swarm.internal.disk;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.starling.core.api.Token;
import dev.starling.core.message.LockChanges;
import dev.starling.core.message.LockEntry;
import dev.starling.core.port.StateJournal;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class LockRecordsTest {
  /** Version 1 of the record. */
  private static final byte[] FORMAT_1 =
      HexFormat.of()
          .parseHex(
              "68027705616c697665680277056c6f636b736d0000002c3109370932096368616e6765"
                  + "0a6a6f620909372e322e6140680935093109313530303009313530303009300a");

  /** Version 1 of the clock, and version 2 of the table: whole, and a change one second later. */
  private static final List<String> FORMAT_2 =
      List.of(
          "68027705616c6976656803770a6c6f636b5f636c6f636b61016101",
          "68027705616c697665680277056c6f636b736d0000002b32093709320977686f6c650a6a6f62"
              + "0909372e322e6140680935093109313530303009313530303009300a",
          "68027705616c6976656803770a6c6f636b5f636c6f636b6101623b9aca01",
          "68027705616c697665680277056c6f636b736d0000000d3209370933096368616e67650a");

  private static final LockEntry JOB =
      new LockEntry("job", "", new Token(7, 2, "a@h"), 5, 1, 15_000, 15_000, 0);

  private final JournalRecords records = new JournalRecords();
  private final JournalRecords.Replay replay = records.new Replay();

  @Test
  void theFirstFormatIsReadAndWritten() {
    replay.add(FORMAT_1);
    assertEquals(new LockChanges(7, 2, true, List.of(JOB)), replay.image().locks());
    LockChanges change = new LockChanges(7, 2, false, List.of(JOB));
    assertArrayEquals(FORMAT_1, records.encode(new StateJournal.Locks(change)).get(0));
  }

  @Test
  void theSecondFormatIsReadAndWritten() {
    FORMAT_2.forEach(this::add);
    assertEquals(
        new LockChanges(7, 3, true, List.of(JOB.withTimes(14_000, 0)), 1_000_000_001, true),
        replay.image().locks());
    LockChanges whole = new LockChanges(7, 2, true, List.of(JOB), 1, true);
    assertEquals(
        FORMAT_2.subList(0, 2),
        records.encode(new StateJournal.Locks(whole)).stream()
            .map(HexFormat.of()::formatHex)
            .toList());
  }

  /** The next record is then from a later process, which may be of an earlier release. */
  @Test
  void aClockWhoseTableWasLostInACrashCountsForNothing() {
    FORMAT_2.subList(0, 3).forEach(this::add);
    records.encode(new StateJournal.IncarnationChanged(5)).forEach(replay::add);
    add(FORMAT_2.get(3));
    assertEquals(new LockChanges(7, 3, true, List.of(JOB), 0, true), replay.image().locks());
  }

  @Test
  void aClockOfALaterReleaseIsRefused() {
    assertThrows(
        IllegalArgumentException.class, () -> add(FORMAT_2.get(0).replace("61016101", "61026101")));
  }

  private void add(String hex) {
    replay.add(HexFormat.of().parseHex(hex));
  }

  /** A voter does not hear of renewals, so its copy of a held lock may have no time left. */
  @Test
  void onlyAChangeRemovesALockAndASnapshotKeepsTheRest() {
    LockEntry other = new LockEntry("other", "", JOB.token(), 6, 1, 0, 9, 0);
    LockEntry unrenewed = JOB.withTimes(0, 0);
    for (LockChanges changes :
        List.of(
            new LockChanges(7, 2, true, List.of(unrenewed, other)),
            new LockChanges(7, 3, false, List.of(other.withTimes(0, 0))))) {
      records.encode(new StateJournal.Locks(changes)).forEach(replay::add);
    }
    JournalRecords.Replay snapshot = records.new Replay();
    records.encode(replay.image()).forEach(snapshot::add);
    assertEquals(new LockChanges(7, 3, true, List.of(unrenewed)), snapshot.image().locks());
  }
}
