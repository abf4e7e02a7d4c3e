package dev.starling.app;

import dev.starling.app.cli.Cli;
import dev.starling.app.cli.OptionSections;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Help.IParamLabelRenderer;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Writes a manual page for each command, such as {@code starling-node.1}, from the same texts as
 * {@code --help}. {@code scripts/package.sh} runs it.
 */
public final class ManPages {
  private ManPages() {}

  /** Writes the pages to the folder {@code arguments[0]}, which is created if absent. */
  public static void main(String[] arguments) throws IOException {
    Path folder = Files.createDirectories(Path.of(arguments[0]));
    write(Cli.commandLine(Map.of()), folder);
  }

  private static void write(CommandLine command, Path folder) throws IOException {
    CommandSpec spec = command.getCommandSpec();
    Files.writeString(folder.resolve(nameOf(spec) + ".1"), page(command));
    for (CommandLine child : children(command)) {
      write(child, folder);
    }
  }

  private static String page(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    UsageMessageSpec usage = spec.usageMessage();
    List<String> description = paragraphs(usage.description());
    RoffWriter page =
        new RoffWriter(nameOf(spec).toUpperCase(Locale.ROOT), "Starling " + Version.current());
    page.section("NAME").text(nameOf(spec) + " - " + firstSentence(description.get(0)));
    page.section("SYNOPSIS").text(command.getHelp().synopsis(0).strip());
    page.section("DESCRIPTION");
    description.forEach(page::paragraph);

    IParamLabelRenderer labels = command.getHelp().createDefaultParamLabelRenderer();
    if (!spec.positionalParameters().isEmpty()) {
      page.section("ARGUMENTS");
      spec.positionalParameters().forEach(each -> page.item(label(labels, each), textOf(each)));
    }
    page.section("OPTIONS");
    OptionSections.of(spec)
        .forEach((heading, options) -> {
          if (!heading.isEmpty()) {
            page.subsection(heading);
          }
          options(page, labels, options);
        });

    if (!children(command).isEmpty()) {
      page.section("COMMANDS");
      for (CommandLine child : children(command)) {
        page.item(
            nameOf(child.getCommandSpec()) + "(1)",
            paragraphs(child.getCommandSpec().usageMessage().description()).get(0));
      }
    }
    if (!usage.exitCodeList().isEmpty()) {
      page.section("EXIT STATUS");
      usage.exitCodeList().forEach(page::item);
    }
    if (usage.footer().length > 0) {
      page.section("NOTES");
      paragraphs(usage.footer()).forEach(page::paragraph);
    }
    if (spec.parent() != null) {
      page.section("SEE ALSO").text(nameOf(spec.parent()) + "(1)");
    }
    return page.toString();
  }

  private static void options(
      RoffWriter page, IParamLabelRenderer labels, List<OptionSpec> options) {
    for (OptionSpec option : options) {
      if (!option.hidden()) {
        page.item(String.join(", ", option.names()) + label(labels, option), textOf(option));
      }
    }
  }

  private static String label(IParamLabelRenderer labels, ArgSpec argument) {
    return labels.renderParameterLabel(argument, Ansi.OFF, List.of()).toString();
  }

  private static String textOf(ArgSpec argument) {
    return String.join(" ", argument.description());
  }

  /** Formats texts as picocli does for {@code --help}, and omits empty lines. */
  private static List<String> paragraphs(String... texts) {
    List<String> paragraphs = new ArrayList<>();
    for (String text : texts) {
      String plain = Help.Ansi.OFF.string(String.format(text)).strip();
      if (!plain.isEmpty()) {
        paragraphs.add(plain);
      }
    }
    return paragraphs;
  }

  private static String firstSentence(String text) {
    return text.replaceFirst("\\.(\\s.*)?$", "");
  }

  private static List<CommandLine> children(CommandLine command) {
    return command.getSubcommands().values().stream()
        .filter(child -> !child.getCommandSpec().usageMessage().hidden())
        .distinct()
        .toList();
  }

  private static String nameOf(CommandSpec spec) {
    return spec.qualifiedName("-");
  }
}
