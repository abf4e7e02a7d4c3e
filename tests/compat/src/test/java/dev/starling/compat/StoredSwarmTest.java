package dev.starling.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Value;
import dev.starling.core.port.Home;
import dev.starling.core.port.LastReady;
import dev.starling.swarm.Fsync;
import dev.starling.swarm.internal.disk.DiskJournal;
import dev.starling.swarm.internal.host.SetAside;
import dev.starling.swarm.internal.host.UnsentMessages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Opens version 1 of the records {@code swarm} and {@code unsent}. A leaf had two values and one
 * pending message in the swarm "bench". The folder {@code away} is its journal after a start as
 * "production" without a base, and {@code moved} has the files that it then set aside.
 */
class StoredSwarmTest {
  private static final Path STORED = Path.of("src", "test", "resources", "stored", "swarm-1");

  @Test
  void aDirectoryRemembersItsSwarmAndWhereTheOldEnds(@TempDir Path copy) throws IOException {
    try (Stream<Path> files = Files.list(STORED.resolve("away"))) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(file.getFileName()));
      }
    }
    try (DiskJournal journal = DiskJournal.open(copy, Fsync.OS, 1)) {
      assertEquals(
          new Home(
              "bench", List.of("bench@10.77.0.3"), 1798766002690383L, List.of(0x8308c29f0c909d27L)),
          journal.recoveredState().home());
      assertEquals(3, journal.recoveredState().store().size());
    }
  }

  /** Version 1 of the record {@code ready}. The node "pair" has run beside one other node. */
  @ParameterizedTest
  @CsvSource({"single, false", "pair, true"})
  void aDirectoryRemembersHowItWasLastReady(String node, boolean hadPartners, @TempDir Path folder)
      throws IOException {
    Path copy = StoredBuilds.copy("ready-1", node, folder);
    for (int start = 1; start <= 2; start++) {
      try (DiskJournal journal = DiskJournal.open(copy, Fsync.OS, start)) {
        assertEquals(
            new LastReady("production", hadPartners), journal.recoveredState().home().lastReady());
      }
    }
  }

  /** Version 1 of the record {@code shared}. Only "met" has it. */
  @ParameterizedTest
  @CsvSource({"shared-1, met, true", "ready-1, single, false"})
  void aDirectoryRemembersThatItsNodeHasMetAnother(
      String format, String node, boolean shared, @TempDir Path folder) throws IOException {
    Path copy = StoredBuilds.copy(format, node, folder);
    for (int start = 1; start <= 2; start++) {
      try (DiskJournal journal = DiskJournal.open(copy, Fsync.OS, start)) {
        assertEquals(shared, journal.recoveredState().home().shared());
      }
    }
  }

  @Test
  void whatWasSetAsideCanBeRead() {
    Path moved = STORED.resolve("moved");
    assertEquals(2, SetAside.in(moved).stream().mapToInt(file -> file.values().size()).sum());
    assertEquals(
        List.of(Value.of("old")),
        UnsentMessages.in(moved).stream().map(UnsentMessages.Found::body).toList());
  }
}
