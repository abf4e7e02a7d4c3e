package dev.starling.testkit.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.starling.journal.Journal;
import dev.starling.journal.JournalException;
import dev.starling.journal.Options;
import dev.starling.journal.SyncPolicy;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a later failure leaves of records that were flushed. */
class JournalFlushTest {
  @ParameterizedTest
  @EnumSource(SyncPolicy.class)
  void fullDiskTakesBackOnlyTheFailingBatch(SyncPolicy policy) throws JournalException {
    VirtualDisk disk = new VirtualDisk(new SplittableRandom(1), 512);
    Journal journal = Journal.open(disk, new Options(policy)).journal();
    journal.append(new byte[3_000]);
    journal.flush();
    disk.resize(8_000);
    journal.append(new byte[1]);
    assertThrows(JournalException.class, () -> journal.append(new byte[50_000]));
    disk.crash();
    List<byte[]> found = Journal.open(disk, new Options(policy)).records();
    assertEquals(List.of(3_000), found.stream().map(record -> record.length).toList());
  }
}
