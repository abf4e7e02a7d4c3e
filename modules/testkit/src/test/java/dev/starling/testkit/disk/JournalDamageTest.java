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

import dev.starling.journal.Finding;
import dev.starling.journal.Finding.Kind;
import dev.starling.journal.Journal;
import dev.starling.journal.JournalException;
import dev.starling.journal.OpenedJournal;
import dev.starling.journal.Storage;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes each byte of a small journal once, and truncates its files at each byte. */
@Tag("full")
class JournalDamageTest {
  private static final List<String> SNAPSHOT = List.of("one", "", "three, which is longer");
  private static final List<String> LOG = List.of("four", "five: some more bytes", "", "7", "8");
  private static final List<String> ALL = plus(SNAPSHOT, LOG.toArray(new String[0]));
  private static final String SNAPSHOT_FILE = "snapshot-2";
  private static final String LOG_FILE = "log-2";
  private static final List<String> FILES = List.of(SNAPSHOT_FILE, LOG_FILE);
  private static final int[] MASKS =
      Boolean.getBoolean("starling.long")
          ? new int[] {1, 2, 4, 8, 16, 32, 64, 128, 0xFF, 0x55, 0x81}
          : new int[] {1, 128, 0xFF};

  private final SplittableRandom random = new SplittableRandom(5);
  private final VirtualDisk disk = new VirtualDisk(random, 512);

  private Map<String, byte[]> store(boolean closed) throws Exception {
    OpenedJournal opened = open(disk);
    opened.journal().checkpoint(bytes(SNAPSHOT));
    append(opened.journal(), LOG.toArray(new String[0]));
    if (closed) {
      opened.journal().close();
    }
    Map<String, byte[]> files = disk.files();
    assertEquals(List.of(LOG_FILE, SNAPSHOT_FILE), List.copyOf(files.keySet()));
    return files;
  }

  private OpenedJournal openWith(Map<String, byte[]> files, String name, byte[] bytes)
      throws Exception {
    Map<String, byte[]> changed = new TreeMap<>(files);
    changed.put(name, bytes);
    disk.restore(changed);
    return open(disk);
  }

  /** Checks that the journal works after a recovery, and that another crash changes nothing. */
  private void expectUsable(OpenedJournal opened, List<String> found) throws Exception {
    assertEquals(found, texts(opened));
    append(expectAfterCrash(disk, found).journal(), "new");
    OpenedJournal again = expectAfterCrash(disk, plus(found, "new"));
    again.journal().close();
    OpenedJournal last = open(disk);
    assertEquals(plus(found, "new"), texts(last));
    assertTrue(last.report().findings().isEmpty(), () -> last.report().toString());
  }

  private static Finding firstOf(OpenedJournal opened, String file) {
    assertFalse(opened.report().findings().isEmpty());
    Finding first = opened.report().findings().get(0);
    assertEquals("disk/" + file, first.file());
    assertTrue(opened.report().toString().contains("offset " + first.offset()));
    return first;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSingleWrongByteIsRepaired(boolean closed) throws Exception {
    Map<String, byte[]> files = store(closed);
    for (String name : FILES) {
      for (int at = 0; at < files.get(name).length; at++) {
        for (int mask : MASKS) {
          byte[] bytes = files.get(name).clone();
          bytes[at] ^= (byte) mask;
          OpenedJournal opened = openWith(files, name, bytes);
          Finding finding = firstOf(opened, name);
          assertEquals(Kind.REPAIRED, finding.kind());
          assertTrue(finding.offset() <= at && at - finding.offset() < 64, finding.toString());
          expectUsable(opened, ALL);
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void recordsAfterDamagedBytesAreLostAndReported(boolean closed) throws Exception {
    Map<String, byte[]> files = store(closed);
    for (String name : FILES) {
      for (int at = 0; at < files.get(name).length - 1; at++) {
        for (int count = 2; count < 48; count += 5) {
          byte[] bytes = files.get(name).clone();
          int end = Math.min(bytes.length, at + count);
          for (int i = at; i < end; i++) {
            bytes[i] ^= (byte) random.nextInt(1, 256);
          }
          expectPrefix(files, name, bytes, at);
        }
      }
    }
  }

  @Test
  void zerosAreNotRecords() throws Exception {
    Map<String, byte[]> files = store(true);
    for (String name : FILES) {
      for (int at = 0; at < files.get(name).length - 20; at++) {
        byte[] bytes = files.get(name).clone();
        Arrays.fill(bytes, at, bytes.length, (byte) 0);
        expectPrefix(files, name, bytes, at);
      }
    }
  }

  private void expectPrefix(Map<String, byte[]> files, String name, byte[] bytes, int at)
      throws Exception {
    OpenedJournal opened = openWith(files, name, bytes);
    List<String> found = texts(opened);
    List<Finding> ofFile =
        opened.report().findings().stream()
            .filter(each -> each.file().contains("/" + name))
            .filter(each -> each.kind() != Kind.NOT_CLOSED)
            .toList();
    assertTrue(ofFile.get(0).offset() <= at, ofFile.toString());
    Finding finding = ofFile.get(ofFile.size() - 1);
    assertEquals(opened.report().isComplete(), finding.kind() == Kind.REPAIRED);
    if (opened.report().isComplete()) {
      // The damage is one byte in each of two adjacent records.
      expectUsable(opened, ALL);
      return;
    }
    if (name.equals(SNAPSHOT_FILE)) {
      assertEquals(List.of(), found);
      assertEquals(List.of("log-2.damaged-1", "snapshot-2.damaged-1"), opened.report().setAside());
      assertArrayEquals(files.get(LOG_FILE), disk.files().get("log-2.damaged-1"));
      assertArrayEquals(bytes, disk.files().get("snapshot-2.damaged-1"));
    } else {
      assertTrue(found.size() >= SNAPSHOT.size() && found.size() <= ALL.size());
      assertEquals(ALL.subList(0, found.size()), found);
      byte[] aside = disk.files().get(finding.setAside());
      int from = finding.setAside().contains("torn") ? (int) finding.offset() : 0;
      assertArrayEquals(Arrays.copyOfRange(bytes, from, bytes.length), aside);
    }
    expectUsable(opened, found);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void truncatedFilesKeepTheirCompleteRecords(boolean closed) throws Exception {
    Map<String, byte[]> files = store(closed);
    for (String name : FILES) {
      int length = files.get(name).length;
      for (int size = 0; size < length; size++) {
        OpenedJournal opened = openWith(files, name, Arrays.copyOf(files.get(name), size));
        List<String> found = texts(opened);
        if (name.equals(SNAPSHOT_FILE)) {
          assertEquals(List.of(), found);
        } else {
          assertEquals(ALL.subList(0, found.size()), found);
          Finding finding = firstOf(opened, name);
          assertEquals(found.size() - SNAPSHOT.size(), finding.records());
          assertTrue(finding.offset() <= size);
          if (finding.kind() == Kind.NOT_CLOSED) {
            assertEquals(size, finding.offset());
          } else {
            assertEquals(size - finding.offset(), finding.bytes());
          }
        }
        assertFalse(opened.report().findings().isEmpty());
        expectUsable(opened, found);
      }
    }
  }

  @Test
  void aDamagedSnapshotWithAnEmptyLogIsSetAside() throws Exception {
    open(disk).journal().checkpoint(bytes(SNAPSHOT));
    Map<String, byte[]> files = disk.files();
    OpenedJournal opened =
        openWith(files, SNAPSHOT_FILE, Arrays.copyOf(files.get(SNAPSHOT_FILE), 60));
    assertEquals(List.of("snapshot-2.damaged-1"), opened.report().setAside());
    expectUsable(opened, List.of());
  }

  @ParameterizedTest
  @ValueSource(strings = {"log-999999999999999999", "log-2.torn-999999999"})
  void createsNoFileThatTheNextRecoveryWouldIgnore(String highest) throws Exception {
    Map<String, byte[]> files = new TreeMap<>(store(false));
    files.put(highest, new byte[100]);
    byte[] log = files.get(LOG_FILE);
    JournalException refusal =
        assertThrows(
            JournalException.class,
            () -> openWith(files, LOG_FILE, Arrays.copyOf(log, log.length - 1)));
    assertTrue(refusal.getMessage().contains("highest possible number"), refusal.getMessage());
    assertArrayEquals(files.get(SNAPSHOT_FILE), disk.files().get(SNAPSHOT_FILE));
  }

  @Test
  void missingFilesAreReported() throws Exception {
    Map<String, byte[]> files = store(true);
    for (String name : FILES) {
      Map<String, byte[]> others = new TreeMap<>(files);
      others.remove(name);
      disk.restore(others);
      OpenedJournal opened = open(disk);
      assertTrue(opened.report().toString().contains(name), () -> opened.report().toString());
      assertFalse(opened.report().isComplete());
      expectUsable(opened, name.equals(LOG_FILE) ? SNAPSHOT : List.of());
    }
  }

  @Test
  void aMissingFileLeavesItsTraceWhereverTheRecoveryIsCut() throws Exception {
    Map<String, byte[]> files = store(true);
    for (String name : FILES) {
      for (int step = 0; step < 60; step++) {
        Map<String, byte[]> others = new TreeMap<>(files);
        others.remove(name);
        disk.restore(others);
        disk.cutAt(disk.operations() + step);
        try {
          open(disk);
        } catch (PowerCut e) {
          // The next recovery must find the loss, or its trace.
        }
        disk.crash();
        assertTrue(open(disk).report().setAside().contains(name + ".damaged-1"), name + step);
      }
    }
  }

  @Test
  void aMissingFileThatIsPutBackLaterIsNotDeleted() throws Exception {
    Map<String, byte[]> files = store(true);
    for (String name : FILES) {
      Map<String, byte[]> others = new TreeMap<>(files);
      others.remove(name);
      disk.restore(others);
      open(disk).journal().close();
      openWith(disk.files(), name, files.get(name));
      assertArrayEquals(files.get(name), disk.files().get(name + ".damaged-2"), name);
    }
  }

  @Test
  void aMissingFileThatIsPutBackWhileTheJournalIsOpenOutlastsCheckpoints() throws Exception {
    Map<String, byte[]> files = store(true);
    Map<String, byte[]> others = new TreeMap<>(files);
    others.remove(LOG_FILE);
    disk.restore(others);
    try (Journal journal = open(disk).journal()) {
      disk.open(LOG_FILE, Storage.Mode.CREATE).close();
      for (int round = 0; round < 2; round++) {
        journal.checkpoint(List.of());
        assertTrue(disk.files().containsKey(LOG_FILE));
      }
    }
  }

  /**
   * A valid file of another kind or generation in the same directory is not accepted in place of
   * the expected one.
   */
  @Test
  void filesWithAWrongNameAreIgnored() throws Exception {
    Map<String, byte[]> files = store(true);
    OpenedJournal asOther = openWith(files, SNAPSHOT_FILE, files.get(LOG_FILE));
    expectUsable(asOther, List.of());
    Map<String, byte[]> renamed = new TreeMap<>();
    renamed.put("snapshot-7", files.get(SNAPSHOT_FILE));
    renamed.put("log-7", files.get(LOG_FILE));
    disk.restore(renamed);
    expectUsable(open(disk), List.of());
  }

  /** Rejects repeated records, records in the wrong order, and records of an older generation. */
  @Test
  void recordsAreValidOnlyAtTheirPosition() throws Exception {
    byte[] old = store(true).get(LOG_FILE);
    OpenedJournal opened = open(disk);
    opened.journal().checkpoint(bytes(SNAPSHOT));
    append(opened.journal(), LOG.toArray(new String[0]));
    byte[] log = disk.files().get("log-3");
    int first = 32;
    int second = first + 16 + LOG.get(0).length();
    int third = second + 16 + LOG.get(1).length();

    byte[] swapped = log.clone();
    System.arraycopy(log, second, swapped, first, third - second);
    System.arraycopy(log, first, swapped, first + third - second, second - first);
    expectOnlySnapshot(swapped);
    byte[] mixed = log.clone();
    System.arraycopy(old, first, mixed, first, third - first);
    expectOnlySnapshot(mixed);
  }

  private void expectOnlySnapshot(byte[] log) throws Exception {
    Map<String, byte[]> files = disk.files();
    VirtualDisk other = new VirtualDisk(random, 512);
    files.put("log-3", log);
    other.restore(files);
    OpenedJournal opened = open(other);
    assertEquals(SNAPSHOT, texts(opened));
    assertEquals(Kind.DAMAGED, opened.report().findings().get(0).kind());
  }

  @Test
  void damagedFilesSetAsideAreNeverOverwritten() throws Exception {
    Map<String, byte[]> files = store(true);
    byte[] cut = Arrays.copyOf(files.get(LOG_FILE), files.get(LOG_FILE).length - 30);
    Map<String, byte[]> changed = new TreeMap<>(files);
    changed.put(LOG_FILE, cut);
    changed.put("log-2.torn-1", new byte[] {1});
    changed.put("log-2.torn-4", new byte[] {2});
    disk.restore(changed);
    OpenedJournal opened = open(disk);
    assertEquals(
        List.of("log-2.torn-1", "log-2.torn-4", "log-2.torn-5"), opened.report().setAside());
    opened.journal().checkpoint(List.of());
    assertArrayEquals(new byte[] {1}, disk.files().get("log-2.torn-1"));
    assertArrayEquals(new byte[] {2}, disk.files().get("log-2.torn-4"));
  }
}
