package dev.starling.compat;

import static dev.starling.compat.StoredBuilds.STORED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Problem;
import dev.starling.core.api.Value;
import dev.starling.server.SwarmServer;
import dev.starling.swarm.Outbox;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.swarm.internal.host.SetAside;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Opens the folders {@code fleet} and {@code reports} of {@code write-stored-data.sh}. */
@Tag("slow")
class StoredFleetTest {
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final Map<String, String> JOBS =
      Map.of("a/kept", "sent", "a/changed", "Größe ✓", "a/new", "unsent");

  @TempDir private Path folder;

  static Stream<Arguments> endings() throws IOException {
    return StoredBuilds.with(StoredBuilds.since(6), "clean", "killed");
  }

  private static void assertResponses(Path expected, SwarmServer node) throws Exception {
    JsonNode stored = JSON.readTree(expected);
    assertTrue(stored.size() >= 3);
    for (String path : stored.propertyNames()) {
      assertEquals(stored.get(path), JSON.readTree(Nodes.get(node, "/api/v1/" + path)), path);
    }
  }

  private static boolean hasMerged(Swarm node) {
    return node.map("jobs", String.class, String.class).asMap().equals(JOBS)
        && node.map("limits", String.class, Integer.class)
            .asMap()
            .equals(Map.of("speed", 80, "weight", 40))
        && node.set("seen", String.class).asSet().equals(Set.of("added"))
        && node.overlay().snapshot().entities().containsKey("a");
  }

  /** Without the base's notes, the leaf would report a lost history, and bring a job back. */
  @ParameterizedTest
  @MethodSource("endings")
  void aRestrictedLeafAndItsBaseMergeWhatTheyChangedApart(String build, String ending)
      throws Exception {
    Path ofTruck = StoredBuilds.copy(build, "fleet/truck/" + ending, folder);
    Path ofBase = StoredBuilds.copy(build, "fleet/base/" + ending, folder.resolve("base"));
    Path fleet = STORED.resolve(build).resolve("fleet");
    UnaryOperator<SwarmBuilder> both =
        it -> it.swarmName("fleet").rightsFile(fleet.resolve("rights"));
    for (int start = 0; start < 2; start++) {
      try (Nodes nodes = new Nodes()) {
        Swarm base = nodes.start("b", it -> both.apply(it).dataDirectory(ofBase)).swarm();
        SwarmServer leaf = nodes.start("a", it -> both.apply(it).dataDirectory(ofTruck).leaf(true));
        if (start == 0) {
          assertResponses(fleet.resolve("expected.json"), leaf);
        }
        Swarm truck = leaf.swarm();
        truck.connect(base.self().name()).toCompletableFuture().join();

        Nodes.await("the merged data", () -> hasMerged(truck) && hasMerged(base));
        assertEquals(List.of(), SetAside.in(ofTruck));
        assertEquals(
            List.of(),
            truck.problems().stream().filter(it -> it.kind() == Problem.Kind.STATE).toList());
      }
    }
  }

  @ParameterizedTest
  @MethodSource("endings")
  void messagesForAPatternAndPackedOutcomesAreKept(String build, String ending) throws Exception {
    Path directory = StoredBuilds.copy(build, "reports/" + ending, folder);
    try (Nodes nodes = new Nodes()) {
      SwarmServer sender = nodes.start("a", it -> it.dataDirectory(directory));
      assertResponses(STORED.resolve(build).resolve("reports/expected.json"), sender);
      String delivered = Nodes.get(sender, "/api/v1/outbox?outcome=delivered&limit=2000");
      assertEquals(1_221, JSON.readTree(delivered).size());
      Outbox outbox = sender.swarm().outbox();
      var repeat = outbox.send("b@*", Value.of("packed"), Duration.ofDays(7), "packed");
      assertEquals(
          JSON.readTree(delivered).at("/0/id").asString(), repeat.toCompletableFuture().join());

      List<String> handled = new CopyOnWriteArrayList<>();
      Swarm base = nodes.start("b", it -> it).swarm();
      base.comms().onMessage(message -> handled.add(message.body().as(String.class)));
      base.connect(sender.swarm().self().name()).toCompletableFuture().join();
      Nodes.await("an empty outbox", () -> outbox.pending().isEmpty());
      assertEquals(List.of("unconfirmed", "copied", "waiting"), handled);
    }
  }
}
