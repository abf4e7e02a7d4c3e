package dev.starling.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.HeldLock;
import dev.starling.core.api.Quorum;
import dev.starling.swarm.Swarm;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Updates exclude those of an earlier release only under the names that it has given its locks. */
@Tag("slow")
class UpdateLockNameTest {
  @Test
  void anUpdateTakesTheLockOfTheNinthRelease() throws Exception {
    List<String> lines =
        Files.readAllLines(StoredBuilds.STORED.resolve("5c0d47f7/update-locks.txt"));
    assertEquals(4, lines.size());
    try (Nodes nodes = new Nodes()) {
      Swarm swarm = nodes.start("a", settings -> settings.quorum(Quorum.ONE)).swarm();
      for (String line : lines) {
        List<String> fields = List.of(line.split("\t", -1));
        String held =
            swarm
                .map(fields.get(0), String.class, String.class)
                .update(fields.get(1), old -> onlyLock(swarm).name());
        assertEquals(fields.get(2), held, line);
      }
    }
  }

  private static HeldLock onlyLock(Swarm swarm) {
    List<HeldLock> locks = swarm.locks().toCompletableFuture().join();
    assertEquals(1, locks.size());
    return locks.get(0);
  }
}
