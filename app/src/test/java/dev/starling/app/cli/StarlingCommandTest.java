package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.Version;
import dev.starling.swarm.internal.host.Build;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StarlingCommandTest {
  @Test
  void listsEachCommandInAGroupWithOneLine() {
    String help = Run.of("--help").out();
    List<String> lines =
        help.lines()
            .takeWhile(line -> !line.equals("Exit codes:"))
            .dropWhile(line -> !line.equals("Run nodes:"))
            .filter(line -> line.startsWith(" "))
            .toList();

    assertEquals(
        List.copyOf(Cli.commandLine(Map.of()).getSubcommands().keySet()),
        lines.stream().map(line -> line.strip().split(" ", 2)[0]).toList());
    assertTrue(lines.stream().allMatch(line -> line.length() < 80), help);
    assertTrue(help.contains("\nMessages:\n  send "), help);
    assertTrue(Run.of("map", "--help").out().contains("\nCommands:\n"));
  }

  /** Scripts cut this line. */
  @Test
  void theVersionLineIsFrozen() {
    String commit = Build.OWN.commit() == null ? "" : " (commit " + Build.OWN.commit() + ")";
    Run expected = new Run(0, "starling " + Version.current() + commit + "\n", "");

    assertEquals(expected, Run.of("--version"));
    assertEquals(expected, Run.of("nodes", "-V"));
    assertEquals("1.2.3 (commit 0123abcd)", new Build("1.2.3", "0123abcd").describe());
  }

  @Test
  void printsVersionAndHelp() {
    Run version = Run.of("--version");
    Run help = Run.of("node", "--help");

    assertEquals(0, version.exitCode());
    assertTrue(
        version.out().matches("starling \\d+\\.\\d+\\.\\d+\\S*( \\(commit [0-9a-f]{8}\\))?\n"),
        version.out());
    assertEquals(0, help.exitCode());
    assertTrue(help.out().startsWith("Usage: starling node [OPTIONS]"), help.out());
  }

  @Test
  void completesItsCommandsAndOptions() {
    Run completion = Run.of("generate-completion");

    assertEquals(0, completion.exitCode());
    assertTrue(completion.out().contains("complete -F _complete_starling"), completion.out());
    assertTrue(
        completion.out().contains("'--gossip-port'"),
        "the options of the command node are completed");
  }

  @Test
  void aFileWithoutOptionsRefusesTheStartOfANode(@TempDir Path directory) throws Exception {
    Path file = directory.resolve("options");
    for (String text : List.of("", "\n# --voters=3\n", "--voters=3\n")) {
      Files.writeString(file, text);
      String err = Run.of("node", "@" + file, "--lease=never").err();
      assertEquals(!text.startsWith("--"), err.contains("@" + file + " contains no options"), err);
      assertEquals(text.startsWith("--"), err.contains("--lease"), err);
    }
  }
}
