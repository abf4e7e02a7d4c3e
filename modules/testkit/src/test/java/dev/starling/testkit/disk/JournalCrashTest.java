package dev.starling.testkit.disk;

import static dev.starling.testkit.disk.Records.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.journal.Journal;
import dev.starling.journal.JournalException;
import dev.starling.journal.JournalException.Reason;
import dev.starling.journal.OpenedJournal;
import dev.starling.journal.RecoveryReport;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A process appends 1, 2, 3, …, and power failures interrupt it at random moments. All synced
 * records must be there afterwards, in order, followed by a prefix of the others. A snapshot
 * contains a count and padding, so that an incomplete one is detected.
 */
class JournalCrashTest {
  private static final int SEEDS = Boolean.getBoolean("starling.long") ? 10_000 : 400;
  private static final int RESTARTS = 8;
  private static final int SNAPSHOT_RECORDS = 3;

  private int crashes;
  private int refused;
  private int checkpoints;
  private int lost;

  @Test
  @Tag("slow")
  void syncedRecordsSurviveCrashes() {
    for (long seed = 0; seed < SEEDS; seed++) {
      try {
        new Scenario(seed).run();
      } catch (AssertionError | RuntimeException | JournalException e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
    System.out.printf(
        "journal on a disk with faults: %,d seeds, %,d crashes, %,d refusals, %,d checkpoints, %,d"
            + " unsynced lost%n",
        SEEDS, crashes, refused, checkpoints, lost);
    assertTrue(crashes > SEEDS && refused > SEEDS / 10 && checkpoints > SEEDS && lost > SEEDS / 10);
  }

  /** A first start that fails leaves a log without a snapshot, as does the loss of a snapshot. */
  @Test
  void firstStartsThatFailAreNoLoss() throws JournalException {
    for (long seed = 0; seed < 2 * SEEDS; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      VirtualDisk disk = new VirtualDisk(random.split(), 512);
      for (int start = 0; start < 4; start++) {
        disk.cutAt(disk.operations() + random.nextInt(24));
        if (random.nextInt(3) == 0) {
          disk.failAt(disk.operations() + random.nextInt(16), Reason.FULL);
        }
        try {
          Journal journal = Records.open(disk).journal();
          if (!journal.isUsable()) {
            journal.checkpoint(List.of());
          }
        } catch (PowerCut | JournalException e) {
          crashes++;
        }
        disk.crash();
      }
      RecoveryReport report = Records.open(disk).report();
      assertEquals(List.of(), report.setAside(), "seed " + seed);
    }
    assertTrue(crashes > SEEDS);
  }

  private final class Scenario {
    private final SplittableRandom random;
    private final VirtualDisk disk;
    private long appended;
    private long synced;

    Scenario(long seed) {
      random = new SplittableRandom(seed);
      disk = new VirtualDisk(random.split(), 1 << random.nextInt(6, 13));
      disk.setShortWrites(random.nextBoolean());
    }

    void run() throws JournalException {
      for (int restart = 0; restart < RESTARTS; restart++) {
        if (random.nextInt(4) > 0) {
          disk.cutAt(disk.operations() + random.nextInt(120));
        }
        if (random.nextInt(3) == 0) {
          Reason reason = random.nextBoolean() ? Reason.IO : Reason.FULL;
          disk.failAt(disk.operations() + random.nextInt(100), reason);
        }
        try {
          useJournal();
        } catch (PowerCut e) {
          crashes++;
        }
        if (random.nextInt(4) == 0) {
          disk.kill();
        } else {
          disk.crash();
        }
      }
      expect(Records.open(disk));
    }

    private void useJournal() throws JournalException {
      Journal journal = open();
      for (int step = random.nextInt(60); step > 0; step--) {
        try {
          step(journal);
        } catch (JournalException e) {
          refused++;
        }
      }
      if (random.nextInt(4) == 0) {
        closeAndExpectAll(journal);
      }
    }

    private void closeAndExpectAll(Journal journal) {
      try {
        boolean usable = journal.isUsable();
        journal.close();
        synced = usable ? appended : synced;
      } catch (JournalException e) {
        refused++;
      }
    }

    private Journal open() throws JournalException {
      while (true) {
        try {
          OpenedJournal opened = Records.open(disk);
          expect(opened);
          return opened.journal();
        } catch (JournalException e) {
          refused++;
        }
      }
    }

    private void step(Journal journal) throws JournalException {
      int what = random.nextInt(12);
      if (what == 0 || !journal.isUsable()) {
        journal.checkpoint(snapshot(appended));
        checkpoints++;
        synced = appended;
      } else if (what < 4) {
        journal.sync();
        synced = appended;
      } else {
        appended++;
        int padding = random.nextInt(100) == 0 ? 70_000 : 1 + random.nextInt(60);
        journal.append(bytes("+" + appended + " " + "x".repeat(padding)));
      }
    }

    private static List<byte[]> snapshot(long count) {
      List<String> records = new ArrayList<>();
      for (int i = 0; i < SNAPSHOT_RECORDS; i++) {
        records.add("=" + count + " " + i);
      }
      return bytes(records);
    }

    private void expect(OpenedJournal opened) {
      long count = 0;
      int snapshotRecords = 0;
      for (byte[] record : opened.records()) {
        String text = new String(record, StandardCharsets.UTF_8);
        String[] parts = text.split(" ");
        long number = Long.parseLong(parts[0].substring(1));
        if (text.startsWith("=")) {
          assertEquals(String.valueOf(snapshotRecords++), parts[1], "the snapshot is in order");
          assertTrue(number == count || snapshotRecords == 1, "there is one snapshot");
          count = number;
        } else {
          assertEquals(++count, number, "the records are in order");
          assertTrue(
              snapshotRecords == 0 || snapshotRecords == SNAPSHOT_RECORDS,
              "the snapshot is complete");
        }
      }
      RecoveryReport report = opened.report();
      assertTrue(
          report.findings().stream().noneMatch(one -> one.detail().contains("missing")),
          "a crash is taken for a missing file: " + report);
      assertTrue(
          snapshotRecords == 0 || snapshotRecords == SNAPSHOT_RECORDS, "the snapshot is complete");
      assertTrue(count >= synced, synced + " were synced, not " + count + ": " + report);
      assertTrue(count <= appended, appended + " were appended, not " + count + ": " + report);
      lost += count < appended ? 1 : 0;
      appended = count;
      synced = opened.journal().isUsable() ? count : synced;
    }
  }
}
