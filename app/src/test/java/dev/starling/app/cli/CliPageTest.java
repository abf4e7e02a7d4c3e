package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

/**
 * Checks that {@code docs/reference/cli.md} equals the output of {@code --help}. {@code
 * -Dstarling.docs=write} updates it.
 */
class CliPageTest {
  private static final Path PAGE = Path.of("..", "docs", "reference", "cli.md");
  private static final String HEAD =
      """
      # Command line

      The output of `--help` for each command. `CliPageTest` checks that this page is up to date. To update it:
      `mvn -q -pl app -am verify -Dtest=CliPageTest -Dsurefire.failIfNoSpecifiedTests=false -Dstarling.docs=write`.

      Completion for bash and zsh: `source <(./starling generate-completion)`.
      """;

  @Test
  void thePageIsUpToDate() throws Exception {
    String expected = page();
    if ("write".equals(System.getProperty("starling.docs"))) {
      Files.writeString(PAGE, expected);
    }
    assertEquals(expected, Files.readString(PAGE));
  }

  private static String page() {
    CommandLine root = Cli.commandLine(Map.of());
    StringBuilder page = new StringBuilder(HEAD);
    section(page, "starling", root);
    for (String command :
        List.of(
            "node",
            "demo",
            "certs",
            "nodes",
            "connect",
            "doctor",
            "topology",
            "voters",
            "promote",
            "overlay",
            "entity",
            "waypoint",
            "annotation",
            "map",
            "set",
            "counter",
            "recover",
            "backup",
            "restore",
            "links",
            "send",
            "events",
            "top",
            "sim")) {
      CommandLine line = root.getSubcommands().get(command);
      section(page, "starling " + command, line);
      line.getSubcommands()
          .forEach((name, sub) -> section(page, "starling " + command + " " + name, sub));
    }
    return page.toString();
  }

  private static void section(StringBuilder page, String title, CommandLine command) {
    StringWriter usage = new StringWriter();
    command.setUsageHelpAutoWidth(false).setUsageHelpWidth(100);
    command.usage(new PrintWriter(usage, true), Ansi.OFF);
    String text = usage.toString().replaceAll("(?m) +$", "").strip();
    page.append("\n## `").append(title).append("`\n\n```text\n").append(text).append("\n```\n");
  }
}
