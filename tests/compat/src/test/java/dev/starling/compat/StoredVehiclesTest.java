package dev.starling.compat;

import static dev.starling.compat.StoredBuilds.STORED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.cli.Cli;
import dev.starling.server.SwarmServer;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Opens the folders {@code register} and {@code certs} of {@code write-stored-data.sh}. */
@Tag("slow")
class StoredVehiclesTest {
  private static final JsonMapper JSON = JsonMapper.shared();

  @TempDir private Path folder;

  static Stream<String> releases() throws IOException {
    return StoredBuilds.since(8);
  }

  static Stream<Arguments> endings() throws IOException {
    return StoredBuilds.with(releases(), "clean", "killed");
  }

  @ParameterizedTest
  @MethodSource("endings")
  void aBaseReadsEachFieldOfItsRegister(String build, String ending) throws Exception {
    Path directory = StoredBuilds.copy(build, "register/" + ending, folder);
    Path stored = STORED.resolve(build).resolve("register");
    JsonNode entries = JSON.readTree(stored.resolve("expected.json")).get("maps/vehicles");
    JsonNode leaf = JSON.readTree(stored.resolve("leaves.json")).get(0);
    assertEquals("Größe ✓", leaf.at("/tags/firmware").asString());
    assertTrue(leaf.at("/certificate/expiresAt").isNumber());
    for (int start = 0; start < 2; start++) {
      try (Nodes nodes = new Nodes()) {
        SwarmServer base =
            nodes.start(
                "b", it -> it.swarmName("fleet").register("vehicles").dataDirectory(directory));
        assertEquals(entries, JSON.readTree(Nodes.get(base, "/api/v1/maps/vehicles")));

        JsonNode listed = JSON.readTree(run("leaves", "--json", "--url", base.url().toString()));
        assertEquals(1, listed.size());
        for (String field : leaf.propertyNames()) {
          assertEquals(leaf.get(field), listed.get(0).get(field), field);
        }
      }
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void theCertificatesAreListedAsBefore(String build) throws Exception {
    Path certs = StoredBuilds.copy(build, "certs", folder);
    List<String> before = Files.readAllLines(STORED.resolve(build).resolve("register/certs.txt"));
    assertEquals(before, run("certs", "--list", "--dir", certs.toString()).lines().toList());
  }

  /** The base b keeps the files of the release, and trusts the authority that later calls write. */
  @ParameterizedTest
  @MethodSource("releases")
  void theAuthorityRenewsIssuesAndRevokes(String build) throws Exception {
    Path certs = StoredBuilds.copy(build, "certs", folder);
    String before = Files.readString(certs.resolve("a@127.0.0.1.pem"));
    run("certs", "--dir", certs.toString(), "--keep-key", "a@127.0.0.1");
    run("certs", "--dir", certs.toString(), "d@127.0.0.1", "e@127.0.0.1");
    run("certs", "--dir", certs.toString(), "--revoke", "e@127.0.0.1");
    assertNotEquals(before, Files.readString(certs.resolve("a@127.0.0.1.pem")));

    try (Nodes nodes = new Nodes()) {
      Swarm base = nodes.start("b", it -> withTls(it, certs, "b")).swarm();
      for (String name : List.of("a", "d")) {
        Swarm node = nodes.start(name, it -> withTls(it, certs, name)).swarm();
        node.connect(base.self().name()).toCompletableFuture().join();
      }
      // With its own list of revocations, c would not start.
      Path unrevoked = certs.resolve("unrevoked.pem");
      String authority = Files.readString(certs.resolve("ca.pem"));
      Files.writeString(
          unrevoked, authority.substring(0, authority.indexOf("-----BEGIN X509 CRL")));
      for (String name : List.of("c", "e")) {
        Swarm node = nodes.start(name, it -> withTls(it, certs, name, unrevoked)).swarm();
        var refused = base.connect(node.self().name()).toCompletableFuture();
        String reason = assertThrows(CompletionException.class, refused::join).getMessage();
        assertTrue(reason.contains("revoked"), reason);
      }
    }
  }

  private static SwarmBuilder withTls(SwarmBuilder node, Path certs, String name) {
    return withTls(node, certs, name, certs.resolve("ca.pem"));
  }

  private static SwarmBuilder withTls(SwarmBuilder node, Path certs, String name, Path authority) {
    return node.tls(
        certs.resolve(name + "@127.0.0.1.pem"),
        certs.resolve(name + "@127.0.0.1-key.pem"),
        authority);
  }

  private static String run(String... arguments) {
    StringWriter out = new StringWriter();
    var command = Cli.commandLine(Map.of(), arguments).setOut(new PrintWriter(out));
    assertEquals(0, command.execute(arguments));
    return out.toString();
  }
}
