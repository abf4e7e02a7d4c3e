package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.swarm.Lease;
import dev.starling.swarm.SwarmBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands show who owns an entry, and bring no such entry back. */
@Tag("slow")
class OwnedEntryCommandsTest {
  @TempDir private Path folder;

  private static SwarmBuilder leading(SwarmBuilder node) {
    return node.quorum(Quorum.ONE).discoveryGrace(Duration.ofMillis(100));
  }

  private static Lease claim(ServedSwarm node) {
    Lease lease =
        node.swarm.lock("wü 1").withoutSharedData().acquireAsync(Duration.ofMinutes(1)).join();
    node.put("m", "a", 1);
    ServedSwarm.done(node.map("m").ownedBy(lease).put("b", 2));
    return lease;
  }

  @Test
  void mapGetNamesTheOwner() throws Exception {
    try (ServedSwarm node = new ServedSwarm(OwnedEntryCommandsTest::leading, http -> http);
        Lease lease = claim(node)) {
      String owner = "wü 1 (token " + lease.token() + ")\n";
      assertEquals(
          new Run(0, "KEY  VALUE  OWNER\na    1      -\nb    2      " + owner, ""),
          node.run("map", "get", "m"));
      assertEquals(
          new Run(0, "2\n", "owned by the lock " + owner), node.run("map", "get", "m", "b"));
      assertEquals(new Run(0, "1\n", ""), node.run("map", "get", "m", "a"));
      assertEquals("{\"a\":1,\"b\":2}\n", node.run("map", "get", "m", "--json").out());
    }
  }

  @Test
  void restoreAndRecoverLeaveOwnedEntriesOut() throws Exception {
    Path data = folder.resolve("data");
    Path aside = Files.createDirectory(folder.resolve("aside"));
    String backup = folder.resolve("backup").toString();
    try (ServedSwarm old = new ServedSwarm(it -> leading(it).dataDirectory(data), http -> http);
        Lease _ = claim(old)) {
      assertEquals(0, old.run("backup", backup).exitCode());
      try (Stream<Path> files = Files.list(data)) {
        for (Path file : files.toList()) {
          if (file.getFileName().toString().matches("(snapshot|log)-\\d+")) {
            Files.copy(file, aside.resolve(file.getFileName() + ".stale-1"));
          }
        }
      }
    }
    try (ServedSwarm node = new ServedSwarm()) {
      Run recovered = node.run("recover", "--data-dir", aside.toString(), "--restore");
      assertTrue(recovered.err().contains("owned entries are not restored"), recovered.toString());
      assertEquals(
          new Run(0, "restored 0 values; 1 were there already; 1 were owned by a lease\n", ""),
          node.run("restore", backup));
      assertEquals(Map.of("a", 1), node.map("m").entries());
      assertEquals(0, recovered.exitCode(), recovered.toString());
    }
  }
}
