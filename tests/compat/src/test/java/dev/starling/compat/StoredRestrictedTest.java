package dev.starling.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Rights;
import dev.starling.server.SwarmServer;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.SetAside;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens the notes of a restricted leaf and its base. */
@Tag("slow")
class StoredRestrictedTest {
  private static final Rights RIGHTS =
      Rights.parse(
          "base@* all\ntruck*@* restricted write:maps/own/* read:maps/limits/*\nunlisted refuse");

  private static SharedMap<String, String> map(Swarm node, String name) {
    return node.map(name, String.class, String.class);
  }

  /**
   * The leaf has a removal and two writes that the base lacks, one of them from a start without any
   * contact.
   */
  @Test
  void theLeafKeepsItsGrantsWritesAndMark(@TempDir Path folder) throws Exception {
    Path ofTruck = StoredBuilds.copy("restricted-1", "truck", folder);
    Path ofBase = StoredBuilds.copy("restricted-1", "base", folder);
    Map<String, String> own = Map.of("sent", "1", "dated", "2", "undated", "3");
    try (Nodes nodes = new Nodes()) {
      Swarm base = nodes.start("base", it -> it.rights(RIGHTS).dataDirectory(ofBase)).swarm();
      Swarm truck =
          nodes.start("truck", it -> it.rights(RIGHTS).dataDirectory(ofTruck).leaf(true)).swarm();
      assertEquals(own, map(truck, "own").asMap());
      assertEquals(Map.of("speed", "80", "lifted", "30"), map(truck, "limits").asMap());
      assertThrows(
          CompletionException.class,
          map(truck, "limits").put("speed", "250").toCompletableFuture()::join);

      assertTrue(map(base, "limits").remove("lifted").toCompletableFuture().join());
      truck.connect(base.self().name()).toCompletableFuture().join();

      Nodes.await("the writes", () -> own.equals(map(base, "own").asMap()));
      Nodes.await("the removal", () -> Map.of("speed", "80").equals(map(truck, "limits").asMap()));
      assertEquals(List.of(), SetAside.in(ofTruck));
    }
  }

  /**
   * Opens version 1 of the rounds of keys. The base is a copy from before the round that has
   * confirmed "position", and that has removed "lifted".
   */
  @Test
  void theLeafKeepsTheRoundOfEachKey(@TempDir Path folder) throws Exception {
    Path ofTruck = StoredBuilds.copy("restricted-2", "truck", folder);
    Path ofBase = StoredBuilds.copy("restricted-2", "base", folder);
    try (Nodes nodes = new Nodes()) {
      Swarm base = nodes.start("base", it -> it.rights(RIGHTS).dataDirectory(ofBase)).swarm();
      Swarm truck =
          nodes.start("truck", it -> it.rights(RIGHTS).dataDirectory(ofTruck).leaf(true)).swarm();
      assertEquals(Map.of("job", "open", "position", "here"), map(truck, "own").asMap());
      assertEquals(Map.of("speed", "80", "lifted", "30"), map(base, "limits").asMap());

      assertTrue(map(base, "own").remove("job").toCompletableFuture().join());
      truck.connect(base.self().name()).toCompletableFuture().join();

      Nodes.await(
          "the removal", () -> Map.of("position", "here").equals(map(truck, "own").asMap()));
      assertEquals(Map.of("speed", "80"), map(truck, "limits").asMap());
    }
  }

  /**
   * Opens version 1 of the store that is kept aside. The leaf has removed "done" and written
   * "report". It has then started without rights, and written "later".
   */
  @Test
  void aReplicaKeepsItsRestrictedStoreAside(@TempDir Path folder) throws Exception {
    Path ofTruck = StoredBuilds.copy("restricted-3", "replica", folder);
    try (Nodes nodes = new Nodes()) {
      SwarmServer truck =
          nodes.start("truck", it -> it.rights(RIGHTS).dataDirectory(ofTruck).leaf(true));
      assertEquals(Map.of("speed", "80"), map(truck.swarm(), "limits").asMap());
      assertEquals(Map.of("report", "1", "later", "2"), map(truck.swarm(), "own").asMap());
      assertTrue(Nodes.get(truck, "/api/v1/node").contains("\"unsentWrites\":3"));
      assertTrue(Nodes.get(truck, "/metrics").contains("\nstarling_unsent_writes 3.0\n"));

      SwarmServer base = nodes.start("base", it -> it.rights(RIGHTS));
      assertFalse(Nodes.get(base, "/api/v1/node").contains("unsentWrites"));
      assertFalse(Nodes.get(base, "/metrics").contains("unsent_writes"));
    }
  }

  /**
   * Opens version 1 of the former name. The leaf has stored one message under each name. Its clock
   * was in 2090, so that they are held instead of expiring while the files age.
   */
  @Test
  void aRenamedLeafKnowsTheMessagesOfItsFormerName(@TempDir Path folder) throws Exception {
    Path ofTruck = StoredBuilds.copy("restricted-3", "renamed", folder);
    try (Nodes nodes = new Nodes()) {
      Swarm truck =
          nodes.start("truck2", it -> it.rights(RIGHTS).dataDirectory(ofTruck).leaf(true)).swarm();
      assertEquals(2, truck.outbox().pending().size());
      String text = "was truck@127.0.0.1, and has 1 pending message of that name";
      Nodes.await("the problem", () -> truck.problems().toString().contains(text));
    }
  }
}
