package dev.starling.server.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.server.internal.BackupReader;
import dev.starling.server.internal.SavedValues;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What "inspect" and "restore --only" read from a backup. */
class SavedValuesTest {
  private static final class Collected implements BackupReader.Content, SavedValues {
    final List<List<Object>> values = new ArrayList<>();

    @Override
    public void saved(OverlayKey key, Value.Dictionary value, long writtenMillis, boolean hidden) {
      values.add(List.of(key, value, writtenMillis, hidden));
    }
  }

  @Test
  void theyAreTheSameIfTheHistoryIsTooLongForTheHeap() throws IOException {
    Collected withHistory = new Collected();
    Collected without = new Collected();
    try (InputStream first = getClass().getResourceAsStream("format-2.ndjson");
        InputStream second = getClass().getResourceAsStream("format-2.ndjson")) {
      new BackupReader(first).read(withHistory);
      BackupReader small = new BackupReader(second, /* maxWriters= */ 0);
      small.read(without);
      assertNotNull(small.whyHistoryIsSkipped());
    }
    assertFalse(without.values.isEmpty());
    assertEquals(withHistory.values, without.values);
  }
}
