package dev.starling.benchmarks.runner;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FoldersTest {
  @Test
  void deletesOldContentButNotTheTargetsOfLinks(@TempDir Path root) throws IOException {
    Path folder = Folders.recreate(root.resolve("last-run"));
    Files.createFile(Files.createDirectory(folder.resolve("certificates")).resolve("expired.pem"));
    Path outside = Files.createFile(root.resolve("outside"));
    Files.createSymbolicLink(folder.resolve("link"), root);

    Folders.recreate(folder);

    assertArrayEquals(new String[0], folder.toFile().list());
    assertTrue(Files.exists(outside));
  }
}
