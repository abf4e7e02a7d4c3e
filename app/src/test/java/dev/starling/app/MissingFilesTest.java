package dev.starling.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Problem;
import dev.starling.core.api.Value;
import dev.starling.erldist.support.Ports;
import dev.starling.journal.DirectoryStorage;
import dev.starling.journal.Journal;
import dev.starling.journal.OpenedJournal;
import dev.starling.journal.Options;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.SetAside;
import dev.starling.testkit.support.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Somebody tidies the data directory of a real node while it is stopped. */
@Tag("full")
class MissingFilesTest {
  private static final Value.Dictionary VALUE = Value.map(Map.of("state", Value.of("paid")));

  @TempDir Path folder;

  private Swarm start() {
    return Swarm.builder()
        .name("a@127.0.0.1")
        .cookie("x")
        .epmd(EpmdMode.NONE)
        .distPort(Ports.free())
        .dataDirectory(folder)
        .start();
  }

  private void write(String id) {
    try (Swarm node = start()) {
      node.overlay().updateEntity(id, VALUE).toCompletableFuture().join();
      assertEquals("", alarms(node));
    }
  }

  /** Leaves all records in a snapshot, and an empty log. */
  private void checkpoint() throws IOException {
    OpenedJournal opened = Journal.open(DirectoryStorage.at(folder), Options.DEFAULT);
    try (Journal journal = opened.journal()) {
      journal.checkpoint(opened.records());
    }
    for (Path log : files("log-\\d+")) {
      // A kill leaves the header without an end mark.
      Files.write(log, Arrays.copyOf(Files.readAllBytes(log), 32));
    }
  }

  private List<Path> files(String pattern) throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      return all.filter(file -> file.getFileName().toString().matches(pattern)).toList();
    }
  }

  private static String alarms(Swarm node) {
    return node.problems().stream()
        .filter(problem -> problem.kind() == Problem.Kind.DISK)
        .map(Problem::text)
        .collect(Collectors.joining());
  }

  @ParameterizedTest
  @CsvSource({
    "log, true",
    "snapshot, true",
    "snapshot, false",
    "log|snapshot, true",
    "log|snapshot, false"
  })
  void aMissingFileIsAProblemUntilItsStandInIsDeleted(String kinds, boolean logHasWrites)
      throws Exception {
    for (int round = 0; round < 2; round++) {
      write("early");
      checkpoint();
      if (logHasWrites) {
        write("late");
      }
      List<Path> missing = files("(" + kinds + ")-\\d+");
      for (Path file : missing) {
        Files.move(file, Path.of(file + ".gz"));
      }
      for (int start = 0; start < 2; start++) {
        try (Swarm node = start()) {
          Await.until("the loss is told", () -> alarms(node).contains("missing or empty"));
          for (Path file : missing) {
            assertTrue(alarms(node).contains(file.getFileName() + ".damaged-1"), alarms(node));
          }
          node.awaitReady(Duration.ofSeconds(10));
          if (start == 1) {
            for (Path file : files(".*\\.damaged-1")) {
              Files.delete(file);
            }
            Await.until("the problem ends", () -> alarms(node).isEmpty());
          }
        }
      }
    }
  }

  @Test
  void theContentOfAMissingLogCanBeRecoveredFromItsStandIn() throws Exception {
    write("order");
    Path aside = Files.move(folder.resolve("log-1"), folder.resolve("elsewhere"));
    try (Swarm node = start()) {
      Await.until("it is told", () -> alarms(node).contains("save it as log-1.damaged-1"));
      Files.move(aside, folder.resolve("log-1.damaged-1"), StandardCopyOption.REPLACE_EXISTING);
      Await.until("it can be restored", () -> alarms(node).contains("writes them back"));
      SetAside found = SetAside.in(folder).get(0);
      assertEquals(List.of(VALUE), List.copyOf(found.values().values()));
      found.markRestored(folder);
      Await.until("the problem ends", () -> alarms(node).isEmpty());
    }
  }

  @Test
  void filesOfOthersInANewDirectoryAreNoLoss() throws Exception {
    for (String name : List.of("log-2027.txt", "log-3.gz", "snapshot-2027.png", "lock")) {
      Files.createFile(folder.resolve(name));
    }
    write("first");
    assertEquals(List.of(), SetAside.in(folder));
  }
}
