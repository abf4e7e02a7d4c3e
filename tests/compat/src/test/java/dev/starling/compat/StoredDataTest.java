package dev.starling.compat;

import static dev.starling.compat.StoredBuilds.STORED;
import static dev.starling.compat.StoredBuilds.since;
import static dev.starling.compat.StoredBuilds.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.cli.Cli;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Token;
import dev.starling.server.SwarmServer;
import dev.starling.swarm.Fence;
import dev.starling.swarm.Lease;
import dev.starling.swarm.StaleTokenException;
import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Opens the files that earlier builds have written with {@code write-stored-data.sh}. Each folder
 * is named after the commit of its build. Its {@code expected.json} holds that build's responses.
 */
@Tag("slow")
class StoredDataTest {
  private static final JsonMapper JSON = JsonMapper.shared();

  @TempDir private Path folder;

  static Stream<String> releases() throws IOException {
    return since(1);
  }

  /** Several releases have changed their format. */
  static Stream<String> backups() throws IOException {
    return StoredBuilds.allSince(1);
  }

  /** The build c20cec6a is older than the first release. */
  static Stream<Arguments> directories() throws IOException {
    return Stream.concat(
        with(Stream.concat(Stream.of("c20cec6a"), since(1)), "clean", "killed"),
        with(since(3), "hook"));
  }

  static Stream<Arguments> lockTables() throws IOException {
    return Stream.concat(with(since(2), "seats"), with(since(3), "large"));
  }

  static Stream<Arguments> outboxes() throws IOException {
    return with(since(4), "clean", "killed");
  }

  @ParameterizedTest
  @MethodSource("directories")
  void aDataDirectoryOpensWholeAndAcceptsWrites(String build, String name) throws Exception {
    Path directory = copy(build, name);
    try (Nodes nodes = new Nodes()) {
      SwarmServer node = nodes.start("a", settings -> settings.dataDirectory(directory));
      assertEquals(expected(build), responses(build, node));
      node.swarm().counter("hits").add(10).toCompletableFuture().get(1, TimeUnit.MINUTES);
    }
    try (Nodes nodes = new Nodes()) {
      SwarmServer node = nodes.start("a", settings -> settings.dataDirectory(directory));
      long hits = expected(build).at("/counters/hits").asLong(0);
      assertEquals(hits + 10, node.swarm().counter("hits").value());
      assertEquals(expected(build).get("overlay"), responses(build, node).get("overlay"));
    }
    try (Stream<Path> files = Files.list(directory)) {
      String setAside = ".*(torn|damaged|superseded|stale|before-repair)-\\d+";
      assertEquals(List.of(), files.filter(file -> file.toString().matches(setAside)).toList());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "hook, shutdown",
    "large/a, lock_clock",
    "large/a, 2\\t\\d+\\t\\d+\\t(whole|change)\\n",
    "large/c, 2\\t\\d+\\t\\d+\\t(whole|change)\\n"
  })
  void theFilesOfTheThirdReleaseHaveItsNewRecords(String name, String record) throws Exception {
    StringBuilder content = new StringBuilder();
    try (Stream<Path> files = Files.list(STORED.resolve("e4c1ad21").resolve(name))) {
      for (Path file : files.toList()) {
        content.append(Files.readString(file, StandardCharsets.ISO_8859_1));
      }
    }
    assertTrue(Pattern.compile(record).matcher(content).find());
  }

  @Test
  void theComparisonNoticesALostRecord() throws Exception {
    Path directory = copy("df483cd7", "killed");
    Path log = directory.resolve("log-2");
    byte[] records = Files.readAllBytes(log);
    Files.write(log, Arrays.copyOf(records, records.length / 2));
    try (Nodes nodes = new Nodes()) {
      SwarmServer node = nodes.start("a", settings -> settings.dataDirectory(directory));
      assertNotEquals(expected("df483cd7"), responses("df483cd7", node));
    }
  }

  /** The voters had clocks in 2090, so the next term is higher only if they remember their vote. */
  @ParameterizedTest
  @MethodSource("releases")
  void votersRememberTheirVoteAndAnEntryThatExpires(String build) throws Exception {
    Token last = token(build);
    assertTrue(last.term() > System.currentTimeMillis());
    try (Nodes nodes = new Nodes()) {
      List<Swarm> voters = new ArrayList<>();
      for (String name : List.of("a", "b", "c")) {
        Path directory = copy(build, "voters/" + name);
        SwarmServer node = nodes.start(name, it -> it.dataDirectory(directory).quorumSize(2));
        voters.add(node.swarm());
        assertEquals(
            Map.of("s1", "expires"),
            node.swarm().map("sessions", String.class, String.class).entries());
      }
      nodes.connectAll();
      List<Token> tokens = new ArrayList<>();
      Nodes.await(
          "a commander",
          () -> {
            voters.forEach(
                it -> it.topology().commander().ifPresent(one -> tokens.add(one.token())));
            return !tokens.isEmpty();
          });
      assertTrue(tokens.get(0).term() > last.term(), tokens + " after " + last);
    }
  }

  /** One voter stays away, so only the stored set of voters can name it. */
  @ParameterizedTest
  @MethodSource("lockTables")
  @Tag("full")
  void votersRememberTheirSeatsAndTheLocks(String build, String swarm) throws Exception {
    JsonNode stored = JSON.readTree(STORED.resolve(build).resolve(swarm + "/expected.json"));
    try (Nodes nodes = new Nodes()) {
      Path ofA = copy(build, swarm + "/a");
      Path ofC = copy(build, swarm + "/c");
      nodes.start("c", it -> it.dataDirectory(ofC).quorum(Quorum.majorityOf(3)));
      SwarmServer node =
          nodes.start(
              "a",
              it ->
                  it.dataDirectory(ofA)
                      .quorum(Quorum.majorityOf(3))
                      .discovery("epmd", Map.of("hosts", "c@127.0.0.1")));
      Nodes.await("the locks", () -> JSON.readTree(Nodes.get(node, "/api/v1/locks")).isArray());
      JsonNode locks = JSON.readTree(Nodes.get(node, "/api/v1/locks"));
      for (String field : List.of("name", "owner", "token")) {
        assertEquals(stored.get("locks").findValues(field), locks.findValues(field));
      }
      assertEquals(
          stored.at("/voters/seats").findValues("node"),
          JSON.readTree(Nodes.get(node, "/api/v1/voters")).get("seats").findValues("node"));

      assertEquals(Optional.empty(), node.swarm().lock("held").tryAcquire());
      Token last = Token.parse(stored.at("/locks/1/token").asString());
      try (Lease lease = node.swarm().lock("released").tryAcquire().orElseThrow()) {
        assertTrue(lease.token().compareTo(last) > 0, lease.token() + " after " + last);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("backups")
  void aBackupIsRestoredWhole(String build) throws Exception {
    try (Nodes nodes = new Nodes()) {
      SwarmServer node = nodes.start("new", settings -> settings);
      String backup = STORED.resolve(build).resolve("backup").toString();
      String[] restore = {"restore", backup, "--url", node.url().toString()};

      assertEquals(0, Cli.commandLine(Map.of(), restore).execute(restore));
      assertEquals(expected(build), responses(build, node));
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aFenceKeepsItsToken(String build) throws Exception {
    Token last = token(build);
    Token earlier = new Token(last.term() - 1, last.birth(), last.node());
    Fence fence = Fence.inFile(copy(build, "fence"));
    List<Token> admitted = new ArrayList<>();

    assertThrows(StaleTokenException.class, () -> fence.run(earlier, () -> admitted.add(earlier)));
    fence.run(last, () -> admitted.add(last));

    assertEquals(List.of(last), admitted);
  }

  @ParameterizedTest
  @MethodSource("outboxes")
  @Tag("full")
  void anOutboxKeepsItsOutcomesAndDeliversWhatIsPending(String build, String name)
      throws Exception {
    JsonNode stored = JSON.readTree(STORED.resolve(build).resolve("orders/expected.json"));
    assertEquals(6, stored.size());
    Path sender = copy(build, "orders/" + name);
    Path receiver = copy(build, "orders/receiver");
    try (Nodes nodes = new Nodes()) {
      SwarmServer base = nodes.start("a", it -> it.dataDirectory(sender));
      for (String path : stored.propertyNames()) {
        assertEquals(stored.get(path), JSON.readTree(Nodes.get(base, "/api/v1/" + path)));
      }

      List<String> handled = new CopyOnWriteArrayList<>();
      Map<String, String> hosts = Map.of("hosts", "a@127.0.0.1");
      Swarm truck =
          nodes.start("b", it -> it.dataDirectory(receiver).discovery("epmd", hosts)).swarm();
      truck
          .comms()
          .onMessage(
              it -> handled.add(it.body().as(String.class) + (it.redelivered() ? " again" : "")));
      Nodes.await("an empty outbox", () -> base.swarm().outbox().pending().isEmpty());
      assertEquals(List.of("unconfirmed again", "Größe ✓"), handled);
    }
  }

  private static Token token(String build) throws IOException {
    return Token.parse(Files.readString(STORED.resolve(build).resolve("token.txt")).strip());
  }

  private static JsonNode expected(String build) {
    JsonNode expected = JSON.readTree(STORED.resolve(build).resolve("expected.json"));
    assertFalse(expected.at("/overlay/entities").isEmpty());
    return expected;
  }

  /** Repeats the requests of {@code expected.json}. */
  private static JsonNode responses(String build, SwarmServer node) throws Exception {
    ObjectNode responses = JSON.createObjectNode();
    for (String path : expected(build).propertyNames()) {
      responses.set(path, JSON.readTree(Nodes.get(node, "/api/v1/" + path)));
    }
    return responses;
  }

  private Path copy(String build, String name) throws IOException {
    return StoredBuilds.copy(build, name, folder);
  }
}
