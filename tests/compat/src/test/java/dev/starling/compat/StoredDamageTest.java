package dev.starling.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OutboxMessage.State;
import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damages stored directories, and expects that what they keep against damage is still read. */
class StoredDamageTest {
  private static final Path STORED = Path.of("src", "test", "resources", "stored");

  @TempDir private Path folder;

  /** The node had canceled its only order, and received 20 writes of another node. */
  @Test
  void copiesOfCancelsAndMarksOfCasualChangesAreUnderstood() throws Exception {
    copy("damage-1");
    zero("log-1", 1_536, 2_048);
    zero("outbox/log-1", 180, 206);
    try (Nodes nodes = new Nodes()) {
      Swarm node = nodes.start("base", it -> it.dataDirectory(folder)).swarm();
      assertEquals(
          State.CANCELED, node.outbox().outcome("362b92b14e699fff-1").orElseThrow().state());
      Nodes.await(
          "the problem", () -> node.problems().toString().contains("when members have supplied"));
    }
  }

  @Test
  void anOutboxOfTheFourthReleaseIsReadBehindDamage() throws Exception {
    copy("7993c67b/orders/killed");
    zero("outbox/snapshot-2", 0, 64); // The header, and the first clock record.
    String expected = Files.readString(STORED.resolve("7993c67b/orders/expected.json"));
    List<String> ids =
        Pattern.compile("[0-9a-f]{12,16}-\\d+")
            .matcher(expected)
            .results()
            .map(id -> id.group())
            .toList();
    assertFalse(ids.isEmpty());
    try (Nodes nodes = new Nodes()) {
      Swarm node = nodes.start("base", it -> it.dataDirectory(folder)).swarm();
      ids.forEach(id -> assertTrue(node.outbox().outcome(id).isPresent(), id));
      Nodes.await("the count", () -> node.problems().toString().contains("at least 1 of its"));
    }
  }

  private void copy(String name) throws IOException {
    Path source = STORED.resolve(name);
    Files.createDirectory(folder.resolve("outbox"));
    try (Stream<Path> files = Files.walk(source)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Files.copy(file, folder.resolve(source.relativize(file)));
      }
    }
  }

  private void zero(String file, int from, int to) throws IOException {
    byte[] content = Files.readAllBytes(folder.resolve(file));
    Arrays.fill(content, from, to, (byte) 0);
    Files.write(folder.resolve(file), content);
  }
}
