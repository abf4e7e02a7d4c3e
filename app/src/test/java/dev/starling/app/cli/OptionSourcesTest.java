package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.cli.options.Secret;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * Every option of every command gets the same value from the command line, a file and the
 * environment, regardless of its characters.
 */
class OptionSourcesTest {
  private static final List<String> HOSTILE =
      List.of(
          "$",
          "$$HOME",
          "${HOME}",
          "${sys:user.home}",
          "a${",
          "a#b",
          "#a",
          "a # b",
          "a\"b",
          "'a",
          "\"a b\"",
          "a\\nb\\",
          " a  b ",
          "é€😀",
          "@/etc/hostname",
          "-a",
          "--hidden",
          "--url=x",
          "a=b==",
          "%s%n",
          "@|red x|@",
          "x".repeat(5_000));

  @TempDir private Path directory;
  private final Map<String, String> environment = new HashMap<>();
  private final CommandLine starling = Cli.commandLine(environment);

  /** Returns the path of each command with its options that take a value. */
  private static Map<List<String>, List<OptionSpec>> commands(CommandLine command, String... path) {
    Map<List<String>, List<OptionSpec>> all = new LinkedHashMap<>();
    all.put(
        List.of(path),
        command.getCommandSpec().options().stream()
            .filter(option -> !option.usageHelp() && !option.versionHelp())
            .toList());
    command
        .getSubcommands()
        .forEach((name, sub) ->
            all.putAll(
                commands(
                    sub, Stream.concat(Stream.of(path), Stream.of(name)).toArray(String[]::new))));
    return all;
  }

  /** Picocli receives {@code --option=VALUE} for every source. */
  @Test
  @Tag("full")
  void everyOptionTakesTheSameValueFromEverySource() throws Exception {
    OptionReader reader = new OptionReader(environment);
    Path file = directory.resolve("options");
    Set<String> seen = new HashSet<>();
    int checked = 0;
    for (Map.Entry<List<String>, List<OptionSpec>> command : commands(starling).entrySet()) {
      boolean takesFiles = find(command.getKey()).getCommandSpec().positionalParameters().isEmpty();
      for (OptionSpec option : command.getValue()) {
        String name = option.longestName();
        String variable = variable(name);
        List<String> values = seen.add(name) ? HOSTILE : HOSTILE.subList(0, 1);
        for (String value : option.arity().max() == 0 ? List.of("true", "false") : values) {
          List<String> expected = new ArrayList<>(command.getKey());
          expected.add(name + "=" + value);
          assertEquals(expected, read(reader, command.getKey(), name + "=" + value));
          if (option.arity().max() > 0 && !value.startsWith("--")) {
            assertEquals(expected, read(reader, command.getKey(), name, value));
          }
          for (String lineEnd : List.of("", "\n", "\r\n")) {
            environment.put(variable, value + lineEnd);
            assertEquals(expected, read(reader, command.getKey()));
          }
          environment.clear();
          if (takesFiles) {
            Files.writeString(file, name + "=" + value + "\r\n");
            assertEquals(expected, read(reader, command.getKey(), "@" + file));
          }
          if (takesFiles && option.arity().max() > 0) {
            Files.writeString(file, "# comment\n\n" + name + "\n" + value);
            assertEquals(expected, read(reader, command.getKey(), "@" + file));
          }
          checked++;
        }
      }
    }
    assertTrue(checked > 1_000, checked + " values");
  }

  private List<String> read(OptionReader reader, List<String> command, String... arguments) {
    return List.of(
        reader.read(
            starling,
            Stream.concat(command.stream(), Stream.of(arguments)).toArray(String[]::new)));
  }

  private static String variable(String option) {
    return "STARLING_" + option.substring(2).replace('-', '_').toUpperCase(Locale.ROOT);
  }

  /** Picocli does not change the value. */
  @Test
  @Tag("full")
  void valuesAreNotChanged() {
    for (String command : List.of("node", "nodes")) {
      List<OptionSpec> texts =
          commands(starling).get(List.of(command)).stream()
              .filter(option -> option.type() == String.class || option.type() == Path.class)
              .filter(option -> option.converters().length == 0 || Secret.is(option))
              .filter(option -> !option.longestName().endsWith("token"))
              .toList();
      for (String value : HOSTILE) {
        List<String> line = new ArrayList<>(List.of(command));
        texts.forEach(option -> line.add(option.longestName() + "=" + value));
        CommandLine fresh = Cli.commandLine(Map.of());
        fresh.parseArgs(line.toArray(String[]::new));
        for (OptionSpec text : texts) {
          Object arrived =
              fresh
                  .getSubcommands()
                  .get(command)
                  .getCommandSpec()
                  .findOption(text.longestName())
                  .getValue();
          assertEquals(value, String.valueOf(arrived), text.longestName());
        }
      }
    }
  }

  private CommandLine find(List<String> command) {
    CommandLine found = starling;
    for (String name : command) {
      found = found.getSubcommands().get(name);
    }
    return found;
  }

  /** Returns the value that the command receives, or the error message. */
  private String outcome(List<String> command, String option, String... arguments) {
    String[] line = Stream.concat(command.stream(), Stream.of(arguments)).toArray(String[]::new);
    OptionSpec spec = find(command).getCommandSpec().findOption(option);
    if (!spec.type().isPrimitive()) {
      spec.setValue(null);
    }
    try {
      starling.parseArgs(line);
    } catch (ParameterException e) {
      return "refused: " + e.getMessage();
    }
    Object value = spec.getValue();
    return String.valueOf(value);
  }

  @Test
  @Tag("slow")
  void ignoresEmptyVariablesButThoseOfGuardsAndRejectsEmptyOptions() {
    OptionReader reader = new OptionReader(environment);
    for (Map.Entry<List<String>, List<OptionSpec>> command : commands(starling).entrySet()) {
      for (OptionSpec option : command.getValue()) {
        String name = option.longestName();
        for (String empty : List.of("", "\n", "\r\n")) {
          environment.put(variable(name), empty);
          if (command.getKey().equals(List.of("node"))
              && name.matches(".*(tls|rights|token|secret).*")) {
            String error =
                assertThrows(
                        CommandLine.ParameterException.class, () -> read(reader, command.getKey()))
                    .getMessage();
            assertTrue(error.startsWith(variable(name) + " has no usable value; "), error);
          } else {
            assertEquals(command.getKey(), read(reader, command.getKey()));
          }
          environment.clear();
        }
      }
    }
    for (String command : List.of("node", "nodes")) {
      for (OptionSpec option : commands(starling).get(List.of(command))) {
        String typed = outcome(List.of(command), option.longestName(), option.longestName() + "=");
        assertTrue(typed.startsWith("refused"), option.longestName() + ": " + typed);
      }
    }
  }

  @Test
  void flagsAreTrueOrFalseEverywhere() {
    environment.put("STARLING_HIDDEN", "true");
    assertEquals("true", outcome(List.of("node"), "--hidden"));
    assertEquals("false", outcome(List.of("node"), "--hidden", "--hidden=false"));
    environment.put("STARLING_HIDDEN", "True");
    assertEquals("true", outcome(List.of("node"), "--hidden"));
    environment.put("STARLING_HIDDEN", "false\n");
    assertEquals("false", outcome(List.of("node"), "--hidden"));
    assertEquals("true", outcome(List.of("node"), "--hidden", "--hidden"));
  }

  @Test
  void commandLineOverridesFileOverridesEnvironment() throws Exception {
    environment.putAll(
        Map.of("STARLING_NAME", "env", "STARLING_COOKIE", "env", "STARLING_LISTEN", "env"));
    Path file = Files.writeString(directory.resolve("o"), "--name file\n--cookie=file\n");
    List<String> node = List.of("node");

    assertEquals("two", outcome(node, "--name", "@" + file, "--name", "two"));
    assertEquals(
        "refused: --name is given twice; once is accepted",
        outcome(node, "--name", "--name=one", "--name=two"));
    assertEquals("file", outcome(node, "--cookie", "--name=one", "@" + file));
    assertEquals("env", outcome(node, "--listen", "@" + file));
    assertEquals("file", outcome(List.of("doctor"), "--cookie", "app@host", "@" + file));
  }

  /**
   * A secret and a file with it are one setting: the source with the higher precedence has both.
   */
  @Test
  void secretFilesOverrideSecretsOfOtherSources() throws Exception {
    OptionReader reader = new OptionReader(environment);
    for (Map.Entry<List<String>, List<OptionSpec>> command : commands(starling).entrySet()) {
      for (OptionSpec option : command.getValue()) {
        String name = option.longestName();
        if (!name.endsWith("-file")) {
          continue;
        }
        String secret = name.substring(0, name.length() - "-file".length());
        List<String> expected = new ArrayList<>(command.getKey());
        expected.add(name + "=/f");
        environment.put(variable(secret), "env");
        assertEquals(expected, read(reader, command.getKey(), name + "=/f"));
        environment.clear();
      }
    }
  }

  @Test
  void acceptsAByteOrderMark() throws Exception {
    Path file = Files.writeString(directory.resolve("o"), "\uFEFF--name=a\n");

    assertEquals("a", outcome(List.of("node"), "--name", "@" + file));
  }

  @Test
  void refusesSecretsThatAreNotText() throws Exception {
    Path file = Files.write(directory.resolve("secret"), new byte[] {'a', (byte) 0xff});

    assertTrue(
        Run.of("node", "--gossip-secret-file=" + file).err().contains("line 1: is not text"));
  }

  @Test
  void errorsNameTheFileAndTheLine() throws Exception {
    Path file = directory.resolve("o");
    Files.writeString(file, "\n--down-after soon\n");
    assertTrue(Run.of("node", "@" + file).err().endsWith(" (from " + file + ", line 2)\n"));
    Files.writeString(file, "--preset lan --naem=x\n");
    assertEquals(
        "starling node: --preset: 'lan --naem=x' is not usable; accepted: lan (from "
            + file
            + ", line 1)\n",
        Run.of("node", "@" + file).err());
    Files.writeString(file, "--naem=x\n");
    assertEquals(
        "starling node: "
            + file
            + ", line 1: \"--naem\" is not an option of starling node; each line is"
            + " --option=VALUE\n",
        Run.of("node", "@" + file).err());
    assertEquals("starling node: @/no/such does not exist\n", Run.of("node", "@/no/such").err());
  }

  @Test
  void errorsOfStrategiesNameTheVariable() {
    Run run =
        Run.with(Map.of("STARLING_GOSSIP_PORT", "x"), "node", "--http=off", "--name=t@127.0.0.1");

    assertEquals(
        "starling node: --gossip-port is \"x\"; a port from 1 to 65535 is accepted (from"
            + " STARLING_GOSSIP_PORT)\n",
        run.err());
  }

  @Test
  void messagesContainNoSecrets() throws Exception {
    String secret = "hush\u0001hush";
    String[] node = {"node", "--http=off", "--name=t@127.0.0.1", "--strategy=none"};
    Path file = Files.writeString(directory.resolve("secret"), secret);
    for (String option : List.of("--cookie", "--http-token", "--http-token-file")) {
      String value = option.endsWith("-file") ? file.toString() : secret;
      List<String> line = new ArrayList<>(List.of(node));
      line.add(option + "=" + value);
      Run run = Run.of(line.toArray(String[]::new));

      assertTrue(run.exitCode() == 1 || run.exitCode() == 2, run.err());
      assertTrue(run.err().contains(option.substring(2)), run.err());
      assertFalse(run.err().contains("hush"), run.err());
    }
    for (String typed :
        List.of(
            "--cooky=hush",
            "--token=hush",
            "--raw-topology=gossip gossip-secret=x hush",
            "--raw-topology=gossip gossip-secret=x;hush")) {
      assertFalse(Run.of("node", typed).err().contains("hush"), typed);
    }
    assertFalse(Run.of("nodes", "--token=" + secret).err().contains("hush"));
  }

  @Test
  void readsSecretsFromFiles() throws Exception {
    Path file = Files.writeString(directory.resolve("secret"), "a#$\r\n");

    assertEquals(
        "a#$", outcome(List.of("node"), "--gossip-secret-file", "--gossip-secret-file=" + file));
    Files.writeString(file, "a#$\nformer\n");
    environment.put("STARLING_TOKEN_FILE", file.toString());
    assertEquals("a#$", outcome(List.of("nodes"), "--token-file"));
  }

  @Test
  void warnsOfUnknownVariables() {
    Map<String, String> variables =
        Map.of(
            "STARLING_GOSIP_PORT", "1",
            "STARLING_SERVICE_HOST", "10.0.0.1",
            "STARLING_DIST_PORT", "tcp://10.0.0.1:9100",
            "STARLING_PORT_4040_TCP_ADDR", "10.0.0.1",
            "STARLING_PORT", "tcp://10.0.0.1:4040");

    String err = Run.with(variables, "node", "--name", "a@b@c").err();

    assertEquals(
        "starling: STARLING_GOSIP_PORT is not the variable of any option; did you mean that of"
            + " --gossip-port or --gossip-secret or --gossip-secret-file?",
        err.lines().findFirst().orElse(""));
    assertEquals(2, err.lines().count(), err);
  }

  @Test
  void namesAVariableThatIsIgnoredForItsScheme() {
    for (String name :
        List.of("STARLING_BASES", "STARLING_LISTEN", "STARLING_HOSTS", "STARLING_BASIS")) {
      String err = Run.with(Map.of(name, "tcp://127.0.0.1:9100"), "node", "--name", "a@b@c").err();
      assertTrue(err.startsWith("starling: " + name + " is "), err);
    }
  }
}
