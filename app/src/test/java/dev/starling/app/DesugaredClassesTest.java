package dev.starling.app;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.starling.core.SwarmCore;
import dev.starling.crdt.Dot;
import dev.starling.discovery.gossip.Gossip;
import dev.starling.erldist.term.Term;
import dev.starling.journal.Journal;
import dev.starling.server.SwarmServer;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.world.World;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that each module was desugared, and that its classes pass bytecode verification. */
final class DesugaredClassesTest {
  @ParameterizedTest
  @ValueSource(
      classes = {
        Dot.class,
        Term.class,
        Journal.class,
        SwarmCore.class,
        Swarm.class,
        Gossip.class,
        World.class,
        SwarmServer.class,
        Main.class
      })
  void allClassesOfAModuleAreValidAndNeedNoBootstrapMethod(Class<?> member) throws Exception {
    Path module = Path.of(member.getProtectionDomain().getCodeSource().getLocation().toURI());
    if (Files.isDirectory(module)) {
      check(module);
    } else {
      try (FileSystem jar = FileSystems.newFileSystem(module)) {
        check(jar.getPath("/"));
      }
    }
  }

  private static void check(Path root) throws IOException, ClassNotFoundException {
    List<Path> files;
    try (Stream<Path> all = Files.walk(root.resolve("dev"))) {
      files = all.filter(file -> file.toString().endsWith(".class")).toList();
    }
    assertFalse(files.isEmpty());
    for (Path file : files) {
      String name = root.relativize(file).toString().replaceAll("\\.class$", "").replace('/', '.');
      assertFalse(Files.readString(file, ISO_8859_1).contains("BootstrapMethods"), name);
      // Reflection links the class, which verifies its code without initializing it.
      var unused = Class.forName(name, false, Main.class.getClassLoader()).getDeclaredMethods();
    }
  }
}
