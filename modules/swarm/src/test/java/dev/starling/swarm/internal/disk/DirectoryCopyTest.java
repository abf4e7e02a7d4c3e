package dev.starling.swarm.internal.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.starling.swarm.SwarmException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryCopyTest {
  @TempDir private Path directory;

  @Test
  void leavesNothingIfAFileCannotBeCopied() throws Exception {
    Path unreadable = Path.of("/proc/self/mem");
    assumeTrue(Files.isRegularFile(unreadable), "there is no /proc/self/mem");
    Files.writeString(directory.resolve("a"), "text");
    Files.createSymbolicLink(directory.resolve("b"), unreadable);
    Files.writeString(directory.resolve("c"), "text");

    assertThrows(SwarmException.class, () -> DirectoryCopy.of(directory));

    assertEquals(List.of(), DirectoryCopy.in(directory));
    Files.delete(directory.resolve("b"));
    assertEquals(directory.resolve("before-repair-1"), DirectoryCopy.of(directory));
  }
}
