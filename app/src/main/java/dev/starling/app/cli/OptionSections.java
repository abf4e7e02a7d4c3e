package dev.starling.app.cli;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Lists the options of a command under headings. A mixin whose name starts with a capital letter is
 * a section, and its name is the heading. The argument groups of picocli would do the same, but
 * they slow down the start of a node.
 */
public final class OptionSections implements IHelpSectionRenderer {
  OptionSections() {}

  /** Returns the options by heading. Those without a section come first, with an empty heading. */
  public static Map<String, List<OptionSpec>> of(CommandSpec command) {
    List<OptionSpec> others = new ArrayList<>(command.options());
    Map<String, List<OptionSpec>> sections = new LinkedHashMap<>();
    sections.put("", others);
    for (Map.Entry<String, CommandSpec> mixin : command.mixins().entrySet()) {
      if (Character.isUpperCase(mixin.getKey().charAt(0))) {
        sections.put(mixin.getKey(), mixin.getValue().options());
        others.removeAll(mixin.getValue().options());
      }
    }
    return sections;
  }

  @Override
  public String render(Help help) {
    StringBuilder text = new StringBuilder();
    for (Map.Entry<String, List<OptionSpec>> section : of(help.commandSpec()).entrySet()) {
      if (!section.getKey().isEmpty()) {
        text.append(help.createHeading("%n%s:%n", section.getKey()));
      }
      List<OptionSpec> shown = section.getValue().stream().filter(each -> !each.hidden()).toList();
      text.append(help.optionListExcludingGroups(shown));
    }
    return text.toString();
  }
}
