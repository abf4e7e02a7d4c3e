package dev.starling.app.cli;

import dev.starling.app.cli.OptionReader.Setting;
import dev.starling.app.cli.node.DiscoveryOptions;
import dev.starling.app.cli.options.Secret;
import dev.starling.erldist.input.Doubts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Finds options that have no effect, and values with parts that were hardly meant. */
final class DoubtfulOptions {
  /** For an option, those of which one must be given, too. */
  private static final Map<String, List<String>> NEEDS =
      Map.of(
          "--lease", List.of("--voters", "--leases", "--quorum-size"),
          "--fsync", List.of("--data-dir"),
          "--ack-timeout", List.of("--ack"));

  private static final String FILE = "-file";

  private DoubtfulOptions() {}

  /** Returns the warnings for a parsed command. None contains a value, which may be a secret. */
  static List<String> warnings(CommandLine command, List<Setting> settings) {
    CommandSpec spec = command.getCommandSpec();
    Set<String> given =
        settings.stream().map(each -> each.option().longestName()).collect(Collectors.toSet());
    List<String> warnings = new ArrayList<>();
    for (Setting setting : settings) {
      String name = setting.option().longestName();
      String origin = setting.origin().isEmpty() ? "" : " (from " + setting.origin() + ")";
      doubt(setting, spec)
          .or(() -> whyIneffective(name, given, spec).map(why -> name + " has no effect " + why))
          .ifPresent(warning -> warnings.add(warning + origin));
    }
    for (CommandSpec mixin : spec.mixins().values()) {
      if (mixin.userObject() instanceof DiscoveryOptions discovery) {
        warnings.addAll(discovery.warnings());
      }
    }
    return warnings;
  }

  /** Checks the converted value, so that a secret in a file is checked, and a duration is not. */
  private static Optional<String> doubt(Setting setting, CommandSpec command) {
    OptionSpec option = setting.option();
    Object value = option.getValue();
    // A client searches for any text, and there a shell has already removed the quotes.
    boolean isSetting =
        !setting.origin().isEmpty() || Secret.is(option) || command.findOption("--cookie") != null;
    boolean isContent = option.longestName().endsWith(FILE) && value instanceof String;
    Optional<String> doubt = Optional.empty();
    if (value instanceof Path || option.paramLabel().equals("PATH")) {
      doubt = Doubts.aboutPath(Secret.withoutLineEnd(setting.value()));
    } else if (value instanceof String text && (isSetting || isContent)) {
      doubt = Doubts.about(text);
    } else if (option.longestName().equals("--tag")) {
      doubt = Doubts.about(Secret.withoutLineEnd(setting.value()));
    }
    String subject = option.longestName() + (isContent ? ": the secret" : ": the value");
    return doubt.map(each -> Doubts.warning(subject, each));
  }

  private static Optional<String> whyIneffective(
      String name, Set<String> given, CommandSpec command) {
    List<String> needs =
        NEEDS.getOrDefault(name, List.of()).stream()
            .filter(other -> command.findOption(other) != null)
            .toList();
    if (!needs.isEmpty() && needs.stream().noneMatch(given::contains)) {
      return Optional.of("without " + String.join(" or ", needs));
    }
    String direct = name.replaceFirst(FILE + "$", "");
    if (!direct.equals(name) && given.contains(direct)) {
      return Optional.of("beside " + direct);
    }
    if ((name.equals("--days") || name.equals("--also-host")) && given.contains("--revoke")) {
      return Optional.of("beside --revoke");
    }
    OptionSpec http = command.findOption("--http");
    boolean isOff = http != null && "off".equals(http.<Object>getValue());
    return isOff && name.startsWith("--http-") ? Optional.of("with --http off") : Optional.empty();
  }
}
