package dev.starling.app.cli;

import dev.starling.app.cli.OptionReader.Setting;
import dev.starling.erldist.input.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Reads a file of options. The value of {@code --option=VALUE} is the unchanged rest of the line.
 * The value of {@code --option} alone on a line is the unchanged next line. {@code --option VALUE}
 * may be followed by more options on the same line, and its value may be quoted. Lines that start
 * with {@code #} are comments.
 */
final class OptionFile {
  private static final int MAX_LINE_CHARACTERS = 1 << 16;
  private static final Pattern INDENT = Pattern.compile("[\\s\\h]+");
  private static final Pattern NAME = Pattern.compile("[^\\s=]+");
  private static final Pattern QUOTED = Pattern.compile("\"([^\"]*)\"|'([^']*)'");

  private final CommandLine command;
  private final List<Setting> settings = new ArrayList<>();

  /** An option whose value is the next line. */
  private @Nullable OptionSpec open;

  private OptionFile(CommandLine command) {
    this.command = command;
  }

  /**
   * Returns the options in {@code file}, in order.
   *
   * @throws IOException if the file cannot be read
   * @throws IllegalArgumentException if a line has no option of {@code command}; the message names
   *     file and line
   */
  static List<Setting> read(String file, CommandLine command) throws IOException {
    List<TextFile.Line> lines;
    try {
      lines = TextFile.read(Path.of(file), TextFile.MAX_BYTES).lines();
    } catch (IOException e) {
      throw new IOException("@" + e.getMessage(), e);
    }
    return parse(file, lines, command);
  }

  /** As {@link #read}, for the lines of the file. */
  static List<Setting> parse(String file, List<TextFile.Line> lines, CommandLine command)
      throws IOException {
    OptionFile options = new OptionFile(command);
    for (TextFile.Line line : lines) {
      if (line.text().length() > MAX_LINE_CHARACTERS) {
        throw line.problem("has more than " + MAX_LINE_CHARACTERS + " characters");
      }
      int before = options.settings.size();
      options.add(line.text(), line.origin());
      for (Setting setting : options.settings.subList(before, options.settings.size())) {
        line.requireText(setting.value()); // It may include what looks like a comment.
      }
    }
    if (options.open != null) {
      throw new IllegalArgumentException(
          "%s ends after %s, whose value is missing".formatted(file, options.open.longestName()));
    }
    return options.settings;
  }

  private void add(String line, String origin) {
    if (open != null) {
      settings.add(new Setting(open, line, origin));
      open = null;
      return;
    }
    String rest = withoutIndent(line);
    while (!rest.isEmpty() && !rest.startsWith("#")) {
      rest = withoutIndent(addFirst(rest, origin));
    }
  }

  private static String withoutIndent(String text) {
    Matcher indent = INDENT.matcher(text);
    return indent.lookingAt() ? text.substring(indent.end()) : text;
  }

  /** Adds the option at the start of {@code text}, and returns what follows its value. */
  private String addFirst(String text, String origin) {
    Matcher name = NAME.matcher(text);
    OptionSpec option = name.lookingAt() ? OptionReader.find(command, name.group()) : null;
    if (option == null || option.usageHelp() || option.versionHelp()) {
      throw new IllegalArgumentException(
          "%s: \"%s\" is not an option of %s; each line is --option=VALUE"
              .formatted(
                  origin,
                  text.startsWith("-") && name.lookingAt() ? name.group() : "…",
                  command.getCommandSpec().qualifiedName()));
    }
    String rest = text.substring(name.end());
    if (rest.startsWith("=")) {
      settings.add(new Setting(option, rest.substring(1), origin));
      return "";
    }
    if (OptionReader.isFlag(option)) {
      settings.add(new Setting(option, "true", origin));
      return rest;
    }
    rest = rest.strip();
    if (rest.isEmpty()) {
      open = option;
      return "";
    }
    int end = startOfNextOption(rest);
    String value = rest.substring(0, end).stripTrailing();
    Matcher quoted = QUOTED.matcher(value);
    settings.add(new Setting(option, quoted.matches() ? unquote(quoted) : value, origin));
    return rest.substring(end);
  }

  private int startOfNextOption(String text) {
    int at = text.indexOf(" -");
    while (at >= 0) {
      Matcher name = NAME.matcher(text).region(at + 1, text.length());
      if (name.lookingAt() && OptionReader.find(command, name.group()) != null) {
        return at;
      }
      at = text.indexOf(" -", at + 1);
    }
    return text.length();
  }

  private static String unquote(Matcher quoted) {
    return quoted.group(1) == null ? quoted.group(2) : quoted.group(1);
  }
}
