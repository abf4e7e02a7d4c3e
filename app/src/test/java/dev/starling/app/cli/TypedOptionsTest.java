package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.cli.options.Secret;
import dev.starling.app.cli.options.SizeText;
import dev.starling.app.cli.options.Word;
import dev.starling.app.cli.options.WordList;
import dev.starling.discovery.provider.StrategyOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Each option of each command takes the usual forms of its type, and no input is ignored. */
class TypedOptionsTest {
  @TempDir private Path folder;

  private final Map<String, String> environment = new HashMap<>();
  private final StringWriter warnings = new StringWriter();
  private final CommandLine starling =
      Cli.commandLine(environment).setErr(new PrintWriter(warnings));

  private static Stream<CommandSpec> commands(CommandLine command) {
    return Stream.concat(
        Stream.of(command.getCommandSpec()),
        command.getSubcommands().values().stream().flatMap(TypedOptionsTest::commands));
  }

  /** Returns forms with one meaning; none for free text. */
  private static List<String> forms(OptionSpec option) {
    Class<?> type = option.type();
    Object converter = option.converters().length == 0 ? "" : option.converters()[0];
    if (type == Duration.class) {
      return List.of("6s", "6 s", "6S", "PT6S", "0.1m", "5s1000ms", "6 seconds");
    } else if (converter instanceof SizeText) {
      return List.of("1536m", "1536Mi", "1536MB", "1536 MiB", "1.5g", "1610612736");
    } else if (type == boolean.class) {
      return List.of("true", "True", "yes", "on", "1");
    } else if (List.of(int.class, Integer.class, long.class, Long.class).contains(type)) {
      return List.of("3", "+3", "03", "3.0", "0x3");
    } else if (option.longestName().equals("--role")) {
      return List.of("relay", "RELAY");
    } else if (type.isEnum()) {
      String name = ((Enum<?>) type.getEnumConstants()[0]).name();
      return List.of(name, name.toLowerCase(Locale.ROOT));
    } else if (option.longestName().equals("--trace")) {
      return List.of("a@h,b@h", "a@h, b@h", "a@h b@h", "[a@h, b@h]", "a@h,b@h,");
    } else if (option.preprocessor() instanceof WordList) {
      return List.of("dns,epmd", "dns, epmd", "dns epmd", "[dns, epmd]", "dns,epmd,");
    }
    return converter instanceof Word ? List.of("a") : List.of();
  }

  @Test
  @Tag("full")
  void eachTypedOptionHasAllFormsInAllSources() throws IOException {
    Set<String> seen = new HashSet<>();
    for (CommandSpec command : commands(starling).toList()) {
      for (OptionSpec option : command.options()) {
        String name = option.longestName();
        List<String> forms = new ArrayList<>(forms(option));
        if (forms.isEmpty()
            || option.usageHelp()
            || option.versionHelp()
            || !seen.add(name + option.type())) {
          continue;
        }
        String plain = forms.get(0);
        forms.addAll(List.of(plain + " ", "\"" + plain + "\"", "'" + plain + "' # why"));
        String expected = value(command, option, name + "=" + plain);
        for (String form : forms) {
          assertEquals(expected, value(command, option, name + "=" + form), name + "=" + form);
        }
        String last = forms.get(forms.size() - 1);
        environment.put("STARLING_" + name.replace("-", "").toUpperCase(Locale.ROOT), last);
        assertEquals(expected, value(command, option), name);
        environment.clear();
        if (command.positionalParameters().isEmpty()) {
          Path file = Files.writeString(folder.resolve("options"), name + "=" + last);
          assertEquals(expected, value(command, option, "@" + file), name);
        }
      }
    }
    assertTrue(seen.size() > 50, seen.toString());
    assertFalse(warnings.toString().contains("part of it"), warnings.toString());
    assertFalse(warnings.toString().contains("not the variable"), warnings.toString());
  }

  private String value(CommandSpec command, OptionSpec option, String... arguments) {
    List<String> path = List.of(command.qualifiedName().split(" ", -1));
    List<String> line = new ArrayList<>(path.subList(1, path.size()));
    line.addAll(List.of(arguments));
    // Collects the errors for missing operands.
    command.parser().collectErrors(true);
    CommandLine.ParseResult result = starling.parseArgs(line.toArray(String[]::new));
    while (result.hasSubcommand()) {
      result = result.subcommand();
    }
    assertEquals(
        List.of(),
        result.errors().stream()
            .filter(error -> !(error instanceof CommandLine.MissingParameterException))
            .toList());
    return String.valueOf(option.<Object>getValue());
  }

  private String warningsOf(String... options) {
    warnings.getBuffer().setLength(0);
    starling.parseArgs(Stream.concat(Stream.of("node"), Stream.of(options)).toArray(String[]::new));
    return warnings.toString();
  }

  @Test
  void eachPathAndSecretKeepsDoubtfulPartsWithAWarning() throws IOException {
    Map<String, String> causes =
        Map.of(
            "\"hush\"",
            "is in quotes",
            "hush ",
            "ends with a blank",
            "hush # x",
            "has a comment",
            "hush --voters=3",
            "has another option",
            "${hush}",
            "expanded");
    CommandSpec node = starling.getSubcommands().get("node").getCommandSpec();
    for (OptionSpec option : node.options()) {
      String name = option.longestName();
      if (option.type() == Path.class || (Secret.is(option) && !name.endsWith("token"))) {
        for (Map.Entry<String, String> cause : causes.entrySet()) {
          Path file = Files.writeString(folder.resolve("options"), name + "=" + cause.getKey());
          String warning = warningsOf("@" + file);
          assertEquals(cause.getKey(), String.valueOf(option.<Object>getValue()));
          assertTrue(warning.contains(cause.getValue()) && warning.contains(name), warning);
          assertTrue(warning.contains(file + ", line 1") && !warning.contains("hush"), warning);
        }
      }
    }
  }

  @Test
  void aTagKeepsDoubtfulPartsWithAWarning() {
    assertTrue(warningsOf("--tag=zone=eu --voters=3").contains("has another option"));
    assertTrue(warningsOf("--tag=\"zone=eu\"").contains("is in quotes"));
    assertEquals("", warningsOf("--tag=zone=eu west"));
  }

  @Test
  void optionsWithoutEffectAreReported() {
    Map.of(
            "--fsync=os", "--fsync has no effect without --data-dir",
            "--name=a@127.0.0.1 --cookie=a --cookie-file=f",
                "--cookie-file has no effect beside --cookie",
            "--http=OFF --http-token-file=f", "--http-token-file has no effect with --http off",
            "--tag-filter=a", "--tag-filter has no effect without --strategy tailscale",
            "--strategy=none --hosts=a@h", "--hosts has no effect without --strategy epmd",
            "--raw-topology=dns\thosts=a@h", "--raw-topology: hosts has no effect on dns")
        .forEach((options, warning) ->
            assertEquals("starling: " + warning + "\n", warningsOf(options.split(" ", -1))));
    assertEquals("", warningsOf("--fsync=os", "--data-dir=d", "--hosts=a@h", "--gossip-port=1"));
  }

  @Test
  void aVariableTakesEffectOrIsReported() {
    environment.putAll(
        Map.of("STARLING_DATA_DIR", "a", "STARLING_DATADIR", "b", "starling_swarm", "s"));
    assertEquals(
        List.of("STARLING_DATADIR", "starling_swarm"),
        warningsOf().lines().map(line -> line.split(" ", -1)[1]).toList());
    assertTrue(warnings.toString().endsWith("did you mean STARLING_SWARM?\n"));
  }

  @Test
  void strategiesTakeTheSameForms() {
    StrategyOptions options =
        new StrategyOptions(Map.of("poll-interval", "PT1M", "flag", "yes", "list", "a b, c"));
    assertEquals(Duration.ofMinutes(1), options.pollInterval());
    assertTrue(options.flag("flag"));
    assertEquals(List.of("a", "b", "c"), options.words("list"));
  }
}
