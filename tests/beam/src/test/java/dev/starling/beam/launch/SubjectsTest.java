package dev.starling.beam.launch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What {@code ./test SUBJECT} selects. */
class SubjectsTest {
  private static final Path ROOT = Path.of("../..");

  private static List<String> ask(String call) {
    String answer = Command.run("bash", "-c", "cd ../.. && . scripts/subjects.sh && " + call);
    return List.of(answer.strip().split("\\s+"));
  }

  @Test
  void aSubjectHasItsTestsInAllModules() {
    List<String> files = ask("subject_files locks");
    for (String name : List.of("LockRules", "MapUpdate", "LockFaults", "LocksBeam", "SwarmLock")) {
      assertTrue(files.stream().anyMatch(file -> file.endsWith("/" + name + "Test.java")), name);
    }
    assertFalse(files.stream().anyMatch(file -> file.endsWith("/ClockFaultsTest.java")));
  }

  @Test
  void eachFolderOfTheSortedTestsIsASubjectAndNoModuleIs() throws IOException {
    Set<String> folders = new TreeSet<>();
    for (String tests :
        List.of(
            "modules/testkit/src/test/java/dev/starling/testkit",
            "tests/beam/src/test/java/dev/starling/beam")) {
      try (Stream<Path> entries = Files.list(ROOT.resolve(tests))) {
        entries.filter(Files::isDirectory).forEach(it -> folders.add(it.getFileName().toString()));
      }
    }
    folders.removeAll(List.of("support", "world", "contract", "disk"));

    assertEquals(folders, new TreeSet<>(ask("subject_names")));
    for (String subject : folders) {
      for (String parent : List.of("modules", "tests", ".")) {
        assertFalse(
            Files.exists(ROOT.resolve(parent).resolve(subject).resolve("pom.xml")), subject);
      }
    }
  }
}
