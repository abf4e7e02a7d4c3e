package dev.starling.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Problem;
import dev.starling.core.api.Value;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.SetAside;
import dev.starling.testkit.support.Await;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Zeroed sectors in the data directory of a real node. */
@Tag("full")
class BadSectorsTest {
  private static final int SECTOR = 512;
  private static final int PAGE = 4_096;
  private static final int WRITES = 12;
  private static final Value.Dictionary VALUE = Value.map(Map.of("text", Value.of("x".repeat(70))));

  private final int port = Ports.free();
  @TempDir Path folder;

  private Swarm start(String name, Path directory) {
    return Swarm.builder()
        .name(name)
        .cookie("x")
        .epmd(EpmdMode.NONE)
        .distPort(port)
        .dataDirectory(directory)
        .start();
  }

  private Swarm start(Path directory) {
    return start("a@127.0.0.1", directory);
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(Files::isRegularFile).map(directory::relativize).toList();
    }
  }

  /** Returns what a kill would leave of a directory. */
  private Path copy(Path directory) throws IOException {
    Path copy = Files.createTempDirectory(folder, "copy");
    for (Path file : files(directory)) {
      Files.createDirectories(copy.resolve(file).getParent());
      Files.copy(directory.resolve(file), copy.resolve(file));
    }
    return copy;
  }

  private static void zero(Path file, long offset, int bytes) throws IOException {
    byte[] content = Files.readAllBytes(file);
    Arrays.fill(content, (int) offset, (int) Math.min(offset + bytes, content.length), (byte) 0);
    Files.write(file, content);
  }

  private static void write(Swarm node, String id) {
    node.overlay().updateEntity(id, VALUE).toCompletableFuture().join();
  }

  private static String alarms(Swarm node) {
    return node.problems().stream()
        .filter(problem -> problem.kind() == Problem.Kind.DISK)
        .map(Problem::text)
        .collect(Collectors.joining());
  }

  @Test
  void noSectorOfAnyFileStopsTheNodeOrLosesDataSilently() throws Exception {
    Path stored = folder.resolve("data");
    for (int run = 0; run < 2; run++) {
      try (Swarm node = start(stored)) {
        for (int i = 0; i < WRITES / 2; i++) {
          write(node, run + "-" + i);
          node.outbox().send("a@127.0.0.1", VALUE, Duration.ofDays(1)).toCompletableFuture().join();
        }
        var id = node.outbox().send("b@127.0.0.2", VALUE, Duration.ofDays(1));
        id.thenCompose(node.outbox()::cancel).toCompletableFuture().join();
        stored = copy(stored);
      }
    }
    Files.write(stored.resolve("outbox/reserve"), new byte[SECTOR]); // It is only filler.
    for (Path file : files(stored)) {
      for (int offset = 0; offset < Files.size(stored.resolve(file)); offset += SECTOR) {
        Path damaged = copy(stored);
        zero(damaged.resolve(file), offset, SECTOR);
        check(damaged, file + " at " + offset);
      }
    }
  }

  private void check(Path directory, String what) throws Exception {
    try (Swarm node = start(directory)) {
      AtomicInteger handled = new AtomicInteger();
      node.comms().onMessage(message -> handled.incrementAndGet());
      Await.until("nothing is pending after " + what, () -> node.outbox().pending().isEmpty());
      int values = node.overlay().snapshot().entities().size();
      assertEquals(WRITES, what.startsWith("outbox") ? values : handled.get(), what);
      assertTrue(handled.get() >= WRITES / 2, what);
      if (values + handled.get() < 2 * WRITES) {
        Await.until(what + " is told", () -> !alarms(node).isEmpty());
      }
      write(node, "later");
    }
  }

  /** Lets a node follow the writes of a member, and zeroes a page among them. */
  private Path withGap(Path directory, Swarm member, int ownWriteAt) throws Exception {
    try (Swarm node = start(directory)) {
      node.connect("b@127.0.0.2").toCompletableFuture().join();
      for (int i = 0; i < 60; i++) {
        String id = directory.getFileName() + "-" + i;
        write(member, id);
        Await.until("it arrives", () -> node.overlay().snapshot().entities().containsKey(id));
        if (i == ownWriteAt) {
          write(node, "own");
        }
      }
      Path copy = copy(directory);
      Path log = log(copy);
      zero(log, (Files.size(log) / PAGE - 2) * PAGE, PAGE);
      return copy;
    }
  }

  @Test
  void aGapInChangesOfOthersIsAProblemOnlyUntilMembersHaveSuppliedThem() throws Exception {
    Path directory = folder.resolve("a");
    try (Swarm member = start("b@127.0.0.2", folder.resolve("b"))) {
      for (int cut = 0; cut < 2; cut++) {
        directory = withGap(directory, member, 1);
        try (Swarm alone = start("c@127.0.0.3", copy(directory))) {
          Await.until("it is told", () -> alarms(alone).contains("when members have supplied"));
        }
        try (Swarm node = start(directory)) {
          Await.until("it is told", () -> !alarms(node).isEmpty());
          node.connect("b@127.0.0.2").toCompletableFuture().join();
          Await.until("the problem ends", () -> alarms(node).isEmpty());
          assertEquals(
              member.overlay().snapshot().entities(), node.overlay().snapshot().entities());
        }
      }
    }
    assertEquals(1, SetAside.in(directory).size());
  }

  @Test
  void aGapStaysAProblemUntilItsOwnChangesAreBack() throws Exception {
    Path directory = folder.resolve("a");
    try (Swarm member = start("b@127.0.0.2", folder.resolve("b"))) {
      Path copy;
      try (Swarm node = start(directory)) {
        followLargeWrite(node, member, directory);
        copy = copy(directory);
      }
      zeroLargeWrite(copy);
      try (Swarm alone = start("c@127.0.0.3", copy)) {
        Await.until("it is told", () -> alarms(alone).contains("when members have supplied"));
        Thread.sleep(5_000); // The node looks at its directory every two seconds.
        assertTrue(alarms(alone).contains("when members have supplied"));
        alone.connect("b@127.0.0.2").toCompletableFuture().join();
        Await.until("the problem ends", () -> alarms(alone).isEmpty());
        assertTrue(alone.overlay().snapshot().entities().containsKey("large"));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 6_000})
  void aGapInChangesThatOthersRelyOnStaysAProblem(int pauseMillis) throws Exception {
    Path directory = folder.resolve("a");
    try (Swarm member = start("b@127.0.0.2", folder.resolve("b"));
        Swarm node = start(directory)) {
      followLargeWrite(node, member, directory);
      Thread.sleep(pauseMillis); // After five seconds, the handover finds nothing to sync.
    }
    zeroLargeWrite(directory);
    try (Swarm node = start(directory)) {
      Await.until("it is told", () -> !alarms(node).isEmpty());
      assertTrue(alarms(node).contains("does not use the values"), alarms(node));
    }
  }

  private static void followLargeWrite(Swarm node, Swarm member, Path directory) throws Exception {
    node.connect("b@127.0.0.2").toCompletableFuture().join();
    for (int i = 0; i < 30; i++) {
      String id = "small-" + i;
      write(member, id);
      Await.until("it arrives", () -> node.overlay().snapshot().entities().containsKey(id));
    }
    long before = Files.size(log(directory));
    String text = new BigInteger(80_000, new Random(1)).toString(36);
    Value.Dictionary large = Value.map(Map.of("text", Value.of(text)));
    member.overlay().updateEntity("large", large).toCompletableFuture().join();
    Path log = log(directory);
    Await.until("it is written", () -> log.toFile().length() > before + 2 * PAGE);
  }

  private static void zeroLargeWrite(Path directory) throws IOException {
    zero(log(directory), Files.size(log(directory)) - PAGE, SECTOR);
  }

  private static Path log(Path directory) throws IOException {
    return files(directory).stream()
        .filter(file -> file.toString().matches("log-\\d+"))
        .map(directory::resolve)
        .findAny()
        .orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(ints = {45, 59})
  void aGapThatTakesAnAcknowledgedWriteStaysAProblem(int ownWriteAt) throws Exception {
    try (Swarm member = start("b@127.0.0.2", folder.resolve("b"));
        Swarm node = start(withGap(folder.resolve("a"), member, ownWriteAt))) {
      Await.until("it is told", () -> alarms(node).contains("does not use the values"));
    }
  }
}
