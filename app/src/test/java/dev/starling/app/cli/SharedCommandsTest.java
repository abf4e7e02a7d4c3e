package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.FakeNode;
import dev.starling.app.cli.options.ExitCode;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The commands for named maps, sets and counters. */
@Tag("slow")
class SharedCommandsTest {
  private static final Run DONE = new Run(0, "", "");

  private FakeNode api;

  @BeforeEach
  void start() {
    api = FakeNode.started();
  }

  @AfterEach
  void stop() {
    api.close();
  }

  private Run run(String... arguments) {
    return Run.of(
        Stream.concat(Arrays.stream(arguments), Stream.of("--url", api.url().toString()))
            .toArray(String[]::new));
  }

  private static Run printed(String text) {
    return new Run(0, text, "");
  }

  @Test
  void mapsAreReadAndChanged() {
    assertEquals(DONE, run("map", "ls"));
    assertEquals(DONE, run("map", "get", "prices"));
    assertEquals(DONE, run("map", "put", "prices", "a/b", "{\"cents\":5}"));
    assertEquals(DONE, run("map", "put", "prices", "ü", "7", "--ttl", "5m"));

    assertEquals(printed("prices\n"), run("map", "ls"));
    assertEquals(printed("7\n"), run("map", "get", "prices", "ü"));
    assertEquals(
        printed("{\"a/b\":{\"cents\":5},\"ü\":7}\n"), run("map", "get", "prices", "--json"));
    assertEquals("KEY  VALUE\na/b  {\"cents\":5}\nü    7\n", run("map", "get", "prices").out());

    assertEquals(DONE, run("map", "rm", "prices", "a/b"));
    Run absent = run("map", "get", "prices", "a/b");
    assertEquals(ExitCode.FAILED, absent.exitCode());
    assertTrue(absent.err().contains("There is no \"a/b\" in \"prices\""), absent.err());
  }

  @Test
  void setsAreReadAndChanged() {
    assertEquals(DONE, run("set", "add", "blocked", "b"));
    assertEquals(DONE, run("set", "add", "blocked", "a", "--ttl", "1h"));

    assertEquals(printed("blocked\n"), run("set", "ls"));
    assertEquals(printed("a\nb\n"), run("set", "get", "blocked"));
    assertEquals(DONE, run("set", "rm", "blocked", "a"));
    assertEquals(printed("b\n"), run("set", "get", "blocked"));
    assertEquals(ExitCode.FAILED, run("set", "rm", "blocked", "a").exitCode());
  }

  @Test
  void countersAreReadAndChanged() {
    assertEquals(printed("0\n"), run("counter", "get", "hits"));
    assertEquals(printed("3\n"), run("counter", "add", "hits", "3"));
    assertEquals(printed("3\n"), run("counter", "get", "hits"));
    assertEquals("NAME  VALUE\nhits  3\n", run("counter", "ls").out());
    assertEquals(printed("{\"hits\":3}\n"), run("counter", "ls", "--json"));
    assertEquals(ExitCode.USAGE, run("counter", "add", "hits", "many").exitCode());
    assertEquals(DONE, run("counter", "rm", "hits"));
    assertEquals(DONE, run("counter", "ls"));
    assertTrue(run("counter", "rm", "hits").err().contains("There is no counter \"hits\""));
  }

  @Test
  void listsAreFilteredAndContinued() {
    for (String key : List.of("a1", "a2", "b'1", "c1")) {
      run("map", "put", "m", key, "\"Value of " + key + "\"");
      run("set", "add", "s", key);
    }

    assertEquals(printed("a1\na2\n"), run("set", "get", "s", "--prefix", "a"));
    assertEquals(
        new Run(0, "a1\na2\nb'1\n", "there may be more; continue with --after='b'\\''1'\n"),
        run("set", "get", "s", "--limit", "3"));
    assertEquals(printed("c1\n"), run("set", "get", "s", "--after=b'1"));
    assertEquals(
        printed("{\"c1\":\"Value of c1\"}\n"),
        run("map", "get", "m", "--search", "OF C", "--json"));
    assertEquals(printed("{}\n"), run("map", "get", "m", "--search", "nowhere", "--json"));
    assertEquals(ExitCode.USAGE, run("map", "ls", "--limit", "0").exitCode());
  }

  @Test
  @Tag("full")
  void aListOfSeveralPagesIsPrintedAsOne() {
    // A page ends at 4 MiB.
    String large = "x".repeat(60_000);
    for (int i = 100; i < 250; i++) {
      var unused = api.swarm.map("m", String.class, String.class).put("k" + i, large);
    }

    List<String> table = run("map", "get", "m").out().lines().toList();
    JsonNode json = JsonMapper.shared().readTree(run("map", "get", "m", "--json").out());

    assertEquals(151, table.size());
    assertTrue(table.get(150).startsWith("k249 "), table.get(150));
    assertEquals(150, json.size());
  }
}
