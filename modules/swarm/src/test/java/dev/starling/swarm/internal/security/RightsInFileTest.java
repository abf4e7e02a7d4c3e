package dev.starling.swarm.internal.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Right;
import dev.starling.core.api.Rights;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RightsInFileTest {
  @Test
  void namesPatternsInTheSyntaxOfOtherPrograms(@TempDir Path folder) throws Exception {
    Path rules = folder.resolve("rules");
    for (String pattern : List.of("a@10.0.0.0/24", "a@h[1-4]", "a@h?", "a@.*\\.org", "!a@h")) {
      Files.writeString(rules, "# a@x/y\n*@*.org [send]\na@::1 all # why?\n" + pattern + " all\n");
      List<String> warnings = new RightsInFile(rules).warnings();
      assertEquals(1, warnings.size(), pattern);
      assertTrue(warnings.get(0).startsWith(rules + ", line 4: "), warnings.get(0));
    }
  }

  @Test
  void passesOnChangesThatAreUsable(@TempDir Path directory) throws Exception {
    Path file = Files.writeString(directory.resolve("rights"), "a@* send");
    RightsInFile rights = new RightsInFile(file);
    List<Rights> changes = new ArrayList<>();
    rights.refresh(changes::add);
    Files.writeString(file, "a@* sent");
    rights.refresh(changes::add);
    assertEquals(List.of(), changes);

    Files.writeString(file, "a@* write");
    rights.refresh(changes::add);
    rights.refresh(changes::add);
    assertEquals(1, changes.size());
    assertEquals(Set.of(Right.WRITE), changes.get(0).of("a@host"));
  }
}
