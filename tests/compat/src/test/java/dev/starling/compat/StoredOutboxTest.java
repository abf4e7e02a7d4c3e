package dev.starling.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OutboxMessage;
import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.core.api.Value;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.outbox.Handlers;
import dev.starling.journal.DirectoryStorage;
import dev.starling.journal.Journal;
import dev.starling.journal.Options;
import dev.starling.swarm.Outbox;
import dev.starling.swarm.SwarmException;
import dev.starling.testkit.world.Observer;
import dev.starling.testkit.world.SimulatedProcess;
import dev.starling.testkit.world.World;
import dev.starling.testkit.world.WorldSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens outboxes of each version. In version 1, the base was killed with five orders: "delivered",
 * "canceled", "expired", "unconfirmed", which the truck has handled since, and "waiting". Its clock
 * was in 2090, so that the last two are held instead of expiring while the files age.
 */
class StoredOutboxTest {
  private static final Path STORED = Path.of("src", "test", "resources", "stored");

  @TempDir private Path folder;

  @Test
  void messagesAndOutcomesAreWhatTheirWriterHasShown() throws Exception {
    Path directory = copy("outbox-1/base");
    List<String> expected = Files.readAllLines(STORED.resolve("outbox-1/expected.txt"));
    assertEquals(5, expected.size());
    try (Nodes nodes = new Nodes()) {
      Outbox outbox = nodes.start("base", node -> node.dataDirectory(directory)).swarm().outbox();
      for (String line : expected) {
        String id = line.substring(line.indexOf('=') + 1, line.indexOf(','));
        assertEquals(line, outbox.outcome(id).orElseThrow().toString());
      }
    }
  }

  /** Only simulated nodes can have their clocks in that year. */
  @Test
  void aReceiverGetsTheBodiesThatItHasNotHandled() throws IOException {
    assertEquals(List.of("waiting"), deliver("outbox-1/", List.of("base", "truck")));
    assertEquals(List.of("unconfirmed again", "waiting"), deliver("outbox-1/", List.of("base")));
  }

  private static List<String> deliver(String version, List<String> restored) throws IOException {
    List<String> offered = new ArrayList<>();
    Handlers handlers =
        new Handlers() {
          @Override
          public void offer(MessageReceived message, long deadlineNanos) {
            offered.add(message.body().as(String.class) + (message.redelivered() ? " again" : ""));
          }

          @Override
          public void withdraw(long number) {
            offered.add("withdrawn");
          }
        };
    Function<SimulatedProcess, Observer> withOutbox =
        process -> {
          process.world().disks().startOutbox(process, handlers);
          return new Observer() {};
        };
    World world =
        new World(
            new WorldSettings(2, true, false, OverlayConfig.DEFAULT, true, List.of(withOutbox)));
    world.add("base@yard", "truck@yard");
    world.skip(Duration.ofDays(23_001));
    for (String node : restored) {
      world.disks().outboxFolder(node + "@yard").restore(filesOf(version + node));
    }
    world.healAll();
    world.advance(Duration.ofSeconds(10));
    return offered;
  }

  /** Version 2 has a canceled and a pending order in its snapshot, and one more in its log. */
  @Test
  void storedKeysStillRecognizeTheirRepeats() throws Exception {
    Path directory = copy("outbox-2/base");
    List<String> ids = Files.readAllLines(STORED.resolve("outbox-2/ids.txt"));
    try (Nodes nodes = new Nodes()) {
      Outbox outbox = nodes.start("base", node -> node.dataDirectory(directory)).swarm().outbox();
      for (int i = 0; i < 3; i++) {
        Value stops = new Value.Sequence(List.of(Value.of(i), Value.of(2.5), Value.of(true)));
        Value body = Value.map(Map.of("text", Value.of("Größe"), "stops", stops));
        var repeat = outbox.send("truck@yard", body, Duration.ofDays(1), "order-" + i);
        assertEquals(ids.get(i), repeat.toCompletableFuture().join());
      }
      assertEquals(ids.subList(1, 3), outbox.pending().stream().map(OutboxMessage::id).toList());
    }
  }

  /** The third fixture has 1,040 outcomes, of which the first 32 are packed. */
  @Test
  void packedOutcomesKeepAllTheirFieldsAndKeys() throws Exception {
    Path directory = copy("outbox-3/base");
    try (Nodes nodes = new Nodes()) {
      Outbox outbox = nodes.start("base", node -> node.dataDirectory(directory)).swarm().outbox();
      for (int i = 1; i <= 1_040; i++) {
        String id = (i % 5 == 0 ? "b-" : "a-") + i;
        boolean arrived = i % 3 != 0;
        var state = arrived ? OutboxMessage.State.DELIVERED : OutboxMessage.State.CANCELED;
        assertEquals(
            new OutboxMessage(
                id, "truck@yard", i % 7, 3_787_200_050_000L + i, 604_800_000L - i, state, arrived),
            outbox.outcome(id).orElseThrow());
      }
      var repeat = outbox.send("truck@yard", Value.of("go"), Duration.ofDays(1), "order");
      assertEquals("a-2", repeat.toCompletableFuture().join());
    }
  }

  /** Its file of bodies is empty, as after a power cut. */
  @Test
  void aBodyIsReadFromItsCopy() throws IOException {
    assertEquals(List.of("copied again"), deliver("outbox-3/", List.of("base")));
  }

  @Test
  void aLaterVersionIsRefusedAndKept() throws Exception {
    Path directory = copy("outbox-1/base");
    DirectoryStorage storage = DirectoryStorage.at(directory.resolve("outbox"));
    try (Journal journal = Journal.open(storage, Options.DEFAULT).journal()) {
      journal.append(new byte[] {3, 1});
    }
    for (int attempt = 0; attempt < 2; attempt++) {
      try (Nodes nodes = new Nodes()) {
        Exception refusal =
            assertThrows(
                SwarmException.class,
                () -> nodes.start("base", node -> node.dataDirectory(directory)));
        assertTrue(refusal.toString().contains("is from a later release"), refusal.toString());
      }
    }
  }

  private Path copy(String node) throws IOException {
    Path outbox = Files.createDirectories(folder.resolve("outbox"));
    for (Map.Entry<String, byte[]> file : filesOf(node).entrySet()) {
      Files.write(outbox.resolve(file.getKey()), file.getValue());
    }
    return folder;
  }

  private static Map<String, byte[]> filesOf(String node) throws IOException {
    Map<String, byte[]> contents = new TreeMap<>();
    try (Stream<Path> files = Files.list(STORED.resolve(node))) {
      for (Path file : files.toList()) {
        contents.put(file.getFileName().toString(), Files.readAllBytes(file));
      }
    }
    return contents;
  }
}
