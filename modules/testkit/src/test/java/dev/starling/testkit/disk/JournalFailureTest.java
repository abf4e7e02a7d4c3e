package dev.starling.testkit.disk;

import static dev.starling.testkit.disk.Records.append;
import static dev.starling.testkit.disk.Records.bytes;
import static dev.starling.testkit.disk.Records.expectAfterCrash;
import static dev.starling.testkit.disk.Records.open;
import static dev.starling.testkit.disk.Records.plus;
import static dev.starling.testkit.disk.Records.texts;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.journal.Journal;
import dev.starling.journal.JournalException;
import dev.starling.journal.JournalException.Reason;
import dev.starling.journal.OpenedJournal;
import dev.starling.journal.Options;
import dev.starling.journal.SetAsideFile;
import dev.starling.journal.SyncPolicy;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Lets each disk operation fail once, and cuts the power at each operation. */
class JournalFailureTest {
  private static final List<String> BEFORE = List.of("a", "b", "c");
  private static final List<String> EQUIVALENT = List.of("abc", "-");
  private static final int OPERATIONS_MAX = 40;

  private VirtualDisk disk = new VirtualDisk(new SplittableRandom(1), 64);

  /** Creates a journal with {@link #BEFORE} in the snapshot and in the log. */
  private Journal begin(long seed) throws JournalException {
    disk = new VirtualDisk(new SplittableRandom(seed), 64);
    Journal journal = open(disk).journal();
    journal.checkpoint(bytes(BEFORE.subList(0, 1)));
    append(journal, "b", "c");
    return journal;
  }

  @Test
  void crashDuringACheckpointKeepsTheOldOrTheNewGeneration() throws Exception {
    int old = 0;
    int renewed = 0;
    for (long seed = 0; seed < 100; seed++) {
      boolean done = false;
      for (int step = 0; !done; step++) {
        Journal journal = begin(seed);
        disk.cutAt(disk.operations() + step);
        done = !isCutOff(journal);
        disk.crash();
        OpenedJournal opened = open(disk);
        boolean isNew = texts(opened).equals(EQUIVALENT);
        old += isNew ? 0 : 1;
        renewed += isNew ? 1 : 0;
        assertEquals(isNew ? EQUIVALENT : BEFORE, texts(opened));
        assertTrue(isNew || !done, "a successful checkpoint is kept");
        assertTrue(opened.report().isComplete(), () -> opened.report().toString());
        assertEquals(List.of(), opened.report().setAside());
        assertEquals(2, disk.files().size(), () -> "unexpected files: " + disk.files().keySet());
        append(opened.journal(), "d");
        expectAfterCrash(disk, plus(texts(opened), "d"));
        assertTrue(step < OPERATIONS_MAX);
      }
    }
    assertTrue(old > 100 && renewed > 100, old + " old, " + renewed + " new");
  }

  private static boolean isCutOff(Journal journal) throws JournalException {
    try {
      journal.checkpoint(bytes(EQUIVALENT));
      return false;
    } catch (PowerCut e) {
      return true;
    }
  }

  @ParameterizedTest
  @EnumSource(
      value = Reason.class,
      names = {"IO", "FULL"})
  void failedCheckpointLosesNothing(Reason reason) throws Exception {
    int stayedUsable = 0;
    int inDoubt = 0;
    boolean done = false;
    for (int step = 0; !done; step++) {
      Journal journal = begin(step);
      long failing = disk.operations() + step;
      disk.failAt(failing, reason);
      List<String> expected = BEFORE;
      try {
        journal.checkpoint(bytes(EQUIVALENT));
        expected = EQUIVALENT;
        done = disk.operations() <= failing;
      } catch (JournalException e) {
        assertEquals(reason, e.reason());
      }
      disk.failAt(Long.MAX_VALUE, reason);
      if (!journal.isUsable()) {
        inDoubt++;
        assertThrows(JournalException.class, () -> append(journal, "d"));
        journal.checkpoint(bytes(BEFORE));
      } else {
        stayedUsable++;
      }
      append(journal, "d");
      OpenedJournal opened = expectAfterCrash(disk, plus(expected, "d"));
      assertTrue(opened.report().isComplete(), () -> opened.report().toString());
      assertEquals(2, disk.files().size(), () -> "unexpected files: " + disk.files().keySet());
      assertTrue(step < OPERATIONS_MAX);
    }
    assertEquals(
        1,
        inDoubt,
        "only a failed sync of the directory after the renaming leaves the journal unusable");
    assertTrue(stayedUsable > 6);
  }

  @Test
  void invalidRecordsInACheckpointKeepTheOldGeneration() throws Exception {
    Journal journal = begin(1);
    assertThrows(
        IllegalArgumentException.class,
        () -> journal.checkpoint(List.of(new byte[3], new byte[Journal.MAX_RECORD_BYTES + 1])));
    assertEquals(2, disk.files().size());
    append(journal, "d");
    expectAfterCrash(disk, plus(BEFORE, "d"));
  }

  @Test
  void fullDiskRefusesWritesAndLosesNothing() throws Exception {
    Journal sample = begin(0);
    long used = used();
    append(sample, "d", "and something longer");
    long needed = used() - used;
    for (long room = 0; room < needed; room++) {
      Journal journal = begin(room);
      disk.resize(used + room);
      JournalException full =
          assertThrows(JournalException.class, () -> append(journal, "d", "and something longer"));
      assertEquals(Reason.FULL, full.reason());
      assertEquals("disk/log-2", full.path());
      assertEquals(used, used(), "a partial write is undone");
      JournalException still = assertThrows(JournalException.class, () -> append(journal, "e"));
      assertEquals(Reason.FULL, still.reason());
      assertEquals(
          Reason.FULL,
          assertThrows(JournalException.class, () -> journal.checkpoint(bytes(BEFORE))).reason());
      disk.resize(Long.MAX_VALUE);
      journal.checkpoint(bytes(plus(BEFORE, "d", "e")));
      append(journal, "f");
      expectAfterCrash(disk, plus(BEFORE, "d", "e", "f"));
    }
  }

  /**
   * Also applies if the log is incomplete or damaged, so that a copy or a new generation is needed.
   */
  @Test
  void fullDiskCanBeReadAndIsUsableWhenSpaceIsFreed() throws Exception {
    begin(1);
    Map<String, byte[]> files = disk.files();
    int length = files.get("log-2").length;
    for (int at = 32; at < length; at++) {
      for (boolean torn : new boolean[] {true, false}) {
        Map<String, byte[]> damaged = disk.files();
        damaged.clear();
        damaged.putAll(files);
        byte[] log = files.get("log-2").clone();
        log[at] ^= 7;
        log[torn ? length - 1 : at == 32 ? 33 : 32] ^= 7;
        damaged.put("log-2", log);
        disk.restore(damaged);
        disk.resize(used());
        OpenedJournal opened = open(disk);
        List<String> found = texts(opened);
        assertEquals(BEFORE.subList(0, found.size()), found);
        if (!opened.journal().isUsable()) {
          assertThrows(JournalException.class, () -> append(opened.journal(), "d"));
          disk.crash();
          OpenedJournal again = open(disk);
          assertEquals(found, texts(again), "the second recovery finds the same records");
          disk.resize(Long.MAX_VALUE);
          again.journal().checkpoint(again.records());
          append(again.journal(), "d");
          OpenedJournal last = expectAfterCrash(disk, plus(found, "d"));
          assertEquals(again.report().setAside(), last.report().setAside());
        }
        disk.resize(Long.MAX_VALUE);
      }
    }
  }

  @Test
  void newJournalOnAFullDiskIsUsableWhenSpaceIsFreed() throws Exception {
    disk.resize(10);
    OpenedJournal opened = open(disk);
    assertTrue(opened.report().isNew());
    assertFalse(opened.journal().isUsable());
    disk.resize(Long.MAX_VALUE);
    opened.journal().checkpoint(List.of());
    append(opened.journal(), "a");
    expectAfterCrash(disk, List.of("a"));
  }

  @Test
  void logIsNotWrittenAfterAFailedForce() throws Exception {
    Journal journal = begin(1);
    journal.append(bytes("lost"));
    disk.failAt(disk.operations() + 1, Reason.IO);
    assertEquals(Reason.IO, assertThrows(JournalException.class, journal::sync).reason());
    assertFalse(journal.isUsable());
    long operations = disk.operations();
    assertThrows(JournalException.class, () -> journal.append(bytes("x")));
    assertThrows(JournalException.class, journal::sync);
    assertEquals(operations, disk.operations());
    journal.checkpoint(bytes(plus(BEFORE, "lost")));
    append(journal, "d");
    expectAfterCrash(disk, plus(BEFORE, "lost", "d"));
  }

  @Test
  void readOnlyDiskRefusesWritesAndOpening() throws Exception {
    Journal journal = begin(1);
    disk.setReadOnly(true);
    JournalException refused = assertThrows(JournalException.class, () -> append(journal, "d"));
    assertEquals(Reason.READ_ONLY, refused.reason());
    journal.close();
    assertEquals(Reason.READ_ONLY, assertThrows(JournalException.class, () -> open(disk)).reason());
    disk.setReadOnly(false);
    expectAfterCrash(disk, BEFORE);
  }

  @Test
  void crashDuringRecoveryChangesNothing() throws Exception {
    begin(1);
    Map<String, byte[]> files = disk.files();
    for (boolean torn : new boolean[] {true, false}) {
      byte[] log = files.get("log-2").clone();
      int at = torn ? log.length - 1 : 40;
      log[at] ^= 7;
      log[at - 1] ^= 7;
      for (long seed = 0; seed < 50; seed++) {
        boolean done = false;
        for (int step = 0; !done; step++) {
          disk = new VirtualDisk(new SplittableRandom(seed), 64);
          disk.restore(Map.of("snapshot-2", files.get("snapshot-2"), "log-2", log));
          disk.cutAt(disk.operations() + step);
          try {
            open(disk);
            done = true;
          } catch (PowerCut e) {
            assertTrue(step < OPERATIONS_MAX);
          }
          OpenedJournal opened = expectAfterCrash(disk, BEFORE.subList(0, torn ? 2 : 1));
          assertFalse(opened.report().setAside().isEmpty(), "the damaged bytes are set aside");
        }
      }
    }
  }

  @Test
  void crashWhileRecordsAreSetAsideKeepsTheJournal() throws Exception {
    byte[] record = {7};
    for (long seed = 0; seed < 50; seed++) {
      boolean done = false;
      for (int step = 0; !done; step++) {
        Journal journal = begin(seed);
        disk.cutAt(disk.operations() + step);
        try {
          assertEquals("snapshot-3.superseded-1", journal.writeAside(List.of(record)));
          done = true;
        } catch (PowerCut e) {
          assertTrue(step < OPERATIONS_MAX);
        }
        disk.crash();
        assertEquals(BEFORE, texts(open(disk)));
        List<SetAsideFile> aside = SetAsideFile.in(disk);
        assertTrue(!done || aside.size() == 1);
        for (SetAsideFile each : aside) {
          assertTrue(each.isComplete());
          assertArrayEquals(record, each.records().get(0));
        }
      }
    }
  }

  @Test
  void withoutFsyncKillsLoseNothingAndWritesDoNotWait() throws Exception {
    Journal journal = Journal.open(disk, new Options(SyncPolicy.OS)).journal();
    long operations = disk.operations();
    append(journal, "a", "b");
    assertEquals(operations + 1, disk.operations(), "both records are written at once");
    disk.kill();
    OpenedJournal opened = open(disk);
    assertEquals(List.of("a", "b"), texts(opened));
    disk.crash();
    assertEquals(
        List.of("a", "b"), texts(open(disk)), "records that were reported as found are kept");
  }

  @Test
  void directoryCanBeOpenedOnlyOnce() throws Exception {
    Journal journal = begin(1);
    assertEquals(Reason.IN_USE, assertThrows(JournalException.class, () -> open(disk)).reason());
    journal.close();
    open(disk).journal().close();
  }

  private long used() {
    return disk.files().values().stream().mapToLong(bytes -> bytes.length).sum();
  }
}
