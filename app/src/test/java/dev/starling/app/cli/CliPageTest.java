package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.erldist.support.GeneratedPage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Checks that {@code docs/reference/cli.md} has the texts of {@code --help}, each once. {@code
 * -Dstarling.docs=write} updates it.
 */
class CliPageTest {
  private static final String HEAD =
      """
      Every command takes `-h` or `--help`, and `-V` or `--version`. `[+NAME]` stands for a group of
      [shared options](#shared-options). For completion in bash and zsh, run `source <(./starling generate-completion)`.

      In scripts, use `--json`, whose fields keep their names. Tables are for people: `nodes`, for example, has the columns
      `COMMIT` and `TAGS` only if it knows any. The version is the second word that `--version` prints.
      """;

  /** The names of the mixins that the page prints under "Shared options". */
  private static final List<String> SHARED = List.of("client", "json", "pages", "ack", "ttl");

  private final Map<String, String> sharedOptions = new LinkedHashMap<>();
  private final Map<String, String> firstCommandBySection = new LinkedHashMap<>();

  @Test
  void thePageIsUpToDate() throws Exception {
    GeneratedPage.check(getClass(), "docs/reference/cli.md", "Command line", page());
  }

  private String page() {
    CommandLine root =
        Cli.commandLine(Map.of()).setUsageHelpAutoWidth(false).setUsageHelpWidth(100);
    StringBuilder commands = new StringBuilder();
    root.getSubcommands()
        .forEach((name, command) -> {
          if (!name.equals("generate-completion")) {
            commands.append(section("`starling " + name + "`", usage(command)));
          }
        });
    return HEAD
        + section("Exit codes", help(root).exitCodeList())
        + section("Shared options", String.join("\n", sharedOptions.values()))
        + commands;
  }

  private static String section(String title, String text) {
    return "\n## " + title + "\n\n```text\n" + text.replaceAll("(?m) +$", "") + "```\n";
  }

  /** Returns the help of a command and of its subcommands. */
  private String usage(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    Help help = help(command);
    Map<String, List<OptionSpec>> sections = OptionSections.of(spec);
    List<OptionSpec> own = new ArrayList<>(sections.remove(""));
    own.removeIf(option -> option.usageHelp() || option.versionHelp());
    StringBuilder groups = new StringBuilder();
    for (String name : SHARED) {
      CommandSpec mixin = spec.mixins().get(name);
      if (mixin != null) {
        String group = "+" + name.toUpperCase(Locale.ROOT);
        String options = group + "\n" + list(help, mixin.options());
        String printed = sharedOptions.computeIfAbsent(name, key -> options);
        assertEquals(printed.replaceAll("\\s", ""), options.replaceAll("\\s", ""));
        groups.append(" [").append(group).append(']');
        own.removeAll(mixin.options());
      }
    }
    String synopsis = help.synopsis(0).replace(" [OPTIONS]", "").strip();
    StringBuilder text = new StringBuilder(synopsis + groups + "\n");
    text.append(help.description()).append(help.parameterList()).append(list(help, own));
    sections.forEach((heading, options) -> {
      String first = firstCommandBySection.putIfAbsent(heading, spec.qualifiedName());
      text.append('\n').append(heading);
      text.append(first == null ? ":\n" + list(help, options) : ": as in " + first + ".\n");
    });
    text.append(help.footer());
    command.getSubcommands().values().forEach(sub -> text.append('\n').append(usage(sub)));
    return text.toString();
  }

  private static String list(Help help, List<OptionSpec> options) {
    return help.optionListExcludingGroups(options.stream().filter(each -> !each.hidden()).toList());
  }

  private static Help help(CommandLine command) {
    return new Help(command.getCommandSpec(), Help.defaultColorScheme(Help.Ansi.OFF));
  }
}
