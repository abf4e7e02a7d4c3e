package dev.starling.app.cli.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.cli.Cli;
import dev.starling.app.cli.Run;
import dev.starling.app.cli.options.ExitCode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class JsonLineTest {
  private static final JsonMapper JSON = new JsonMapper();

  @Test
  void writesOneObjectPerEntry() {
    LogRecord entry = new LogRecord(Level.WARNING, "a\u001b[2J\u009b2J\nb \u00fc");
    entry.setLoggerName("dev.starling.swarm");
    entry.setThrown(new IllegalStateException("c\u001b[2J"));

    String line = new JsonLine("app@h").format(entry);

    assertTrue(line.matches("\\p{Print}+\n"), line);
    JsonNode fields = JSON.readTree(line);
    assertEquals(
        List.of("time", "level", "logger", "node", "thread", "message", "exception"),
        List.copyOf(fields.propertyNames()));
    assertEquals("warn", fields.get("level").asString());
    assertEquals("a\\u001b[2J\\u009b2J\\u000ab \u00fc", fields.get("message").asString());
    String trace = fields.get("exception").asString();
    assertTrue(trace.contains("Exception: c\\u001b[2J\n\tat "), trace);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--log-format json --http x          | error | starling node: --http: 'x' is not usable",
        "--http x --log-format=json          | error | starling node: --http: 'x' is not usable",
        "--log-format=json --nome=a          | error | starling node: Unknown option: '--nome'",
        "--log-format=json --name            | error | starling node: --name: its value",
        "--log-format=json --cookie=secret -x | warn | starling: --cookie: other users of this",
      })
  void errorsBeforeTheStartAreEntries(String arguments, String level, String message) {
    assertEntry(level, message, Run.of(("node " + arguments).split(" ")).err());
    Map<String, String> environment = Map.of("STARLING_LOG_FORMAT", "json");
    String others = arguments.replaceFirst("--log-format.json", "").strip();
    assertEntry(level, message, Run.with(environment, ("node " + others).split(" ")).err());
  }

  private static void assertEntry(String level, String message, String lines) {
    List<JsonNode> entries = lines.lines().map(JSON::readTree).toList();
    assertEquals(level, entries.get(0).get("level").asString());
    String text = entries.get(0).get("message").asString();
    assertTrue(text.startsWith(message), text);
  }

  @Command(name = "broken")
  static final class Broken implements Callable<Integer> {
    @ArgGroup(validate = false)
    private final LogOptions log = new LogOptions();

    @Override
    public Integer call() {
      throw new ExceptionInInitializerError("why");
    }
  }

  @Test
  void anErrorEndsTheCommand() {
    StringWriter err = new StringWriter();
    CommandLine commandLine = Cli.commandLine(Map.of());
    commandLine.addSubcommand(new Broken()).setErr(new PrintWriter(err));

    assertEquals(ExitCode.FAILED, commandLine.execute("broken", "--log-format=json"));
    assertEntry("error", "starling broken: an unexpected error occurred", err.toString());
    assertEquals(ExitCode.FAILED, commandLine.execute("broken"));
    assertTrue(err.toString().contains("ExceptionInInitializerError: why\n\tat "), err.toString());
  }
}
