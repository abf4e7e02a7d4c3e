package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.client.ApiClient;
import dev.starling.app.client.EventStream;
import dev.starling.core.api.Quorum;
import dev.starling.erldist.support.Ports;
import dev.starling.server.SwarmServer;
import dev.starling.swarm.Shards;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.support.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The commands for tags and shards, and the calls behind them, on a real node. */
class TagAndShardCommandsTest {
  private static final String SELF = "t@127.0.0.1";
  private static final Run QUIET = new Run(0, "", "");

  private final int epmdPort = Ports.free();
  private final Swarm swarm = node(SELF).start();
  private final SwarmServer server = SwarmServer.builder(swarm).http("127.0.0.1:0").start();

  @AfterEach
  void stop() {
    server.close();
    swarm.close();
  }

  private SwarmBuilder node(String name) {
    return Swarm.builder()
        .quorum(Quorum.ONE)
        .name(name)
        .cookie("x")
        .epmdPort(epmdPort)
        .discoveryGrace(Duration.ofMillis(100));
  }

  private Run run(String... arguments) {
    return at(server.url().toString(), arguments);
  }

  private static Run at(String url, String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--url", url));
    return Run.of(all.toArray(String[]::new));
  }

  private static void assertRefused(int exitCode, String words, Run run) {
    assertEquals(exitCode, run.exitCode(), run::toString);
    assertTrue(run.err().contains(words), run::toString);
  }

  @Test
  void forgetRefusesAMemberThatAnswersAndWarnsOfAnUnknownOne() throws Exception {
    try (Swarm other = node("o@127.0.0.1").start()) {
      other.connect(SELF).toCompletableFuture().join();
      Await.until("it is a member", () -> !swarm.monitor().healthy().isEmpty());
      assertRefused(1, "o@127.0.0.1 is not down", run("forget", "o@127.0.0.1"));
    }
    assertRefused(0, "lists no member of that name", run("forget", "typo@127.0.0.1"));
  }

  @Test
  void setsFindsAndRemovesTags() {
    assertEquals(new Run(0, "no node has tags\n", ""), run("tag", "ls"));
    assertEquals(QUIET, run("tag", "set", "zone=eu"));
    assertEquals(QUIET, run("tag", "set", "list", "a,b"));
    assertEquals(
        "NODE         TAGS\nt@127.0.0.1  list=a\\,b,zone=eu\n",
        run("tag", "ls", "--with-tag", "list=a\\,b,zone=eu").out());
    assertEquals(
        "{}\n", run("tag", "ls", "--json", "--with-tag", "zone=eu", "--with-tag", "a=").out());
    for (String key : List.of("..", "example.com/a=b", "%2F ?\u00e9")) {
      assertEquals(QUIET, run("tag", "set", key, ""));
      assertEquals("", swarm.monitor().tags(SELF).get(key));
      assertEquals(QUIET, run("tag", "rm", key));
    }
    assertRefused(1, "no tag with this key", run("tag", "rm", "none"));
    assertRefused(2, "KEY VALUE", run("tag", "set", "zone"));
    assertRefused(2, "one tag", run("tag", "set", "zone=us,rack=7"));
    assertRefused(1, "bytes", run("tag", "set", "zone", "x".repeat(1_025)));
    assertEquals(Map.of("zone", "eu", "list", "a,b"), swarm.monitor().tags(SELF));
  }

  @Test
  void filtersTheListOfNodes() throws Exception {
    try (Swarm other = node("o@127.0.0.1").tag("zone", "eu").start()) {
      swarm.connect(other.self().name()).toCompletableFuture().join();
      Await.until("the tag is known", () -> !swarm.monitor().withTag("zone", "eu").isEmpty());
      assertTrue(run("nodes", "--with-tag", "zone=eu").out().endsWith("  zone=eu\n"));
      assertEquals("no other node has these tags\n", run("nodes", "--with-tag", "zone=us").out());
      assertEquals("[]\n", run("nodes", "--json", "--with-tag", "zone=us").out());
    }
  }

  @Test
  void streamsTheNodesThatMatch() throws Exception {
    ApiClient client = new ApiClient(server.url(), null);
    try (EventStream stream = client.stream("/api/v1/tags/events?key=zone&value=eu", null)) {
      assertEquals("{}", next(stream));
      swarm.setTag("zone", "us");
      swarm.setTag("zone", "eu");
      assertEquals("{\"t@127.0.0.1\":{\"zone\":\"eu\"}}", next(stream));
      swarm.removeTag("zone");
      assertEquals("{}", next(stream));
    }
  }

  private static String next(EventStream stream) throws Exception {
    return Objects.requireNonNull(stream.next()).path("nodes").toString();
  }

  @Test
  void listsShardsAndTheOwnerOfAKey() throws Exception {
    Await.until("there is a commander", () -> swarm.topology().commander().isPresent());
    assertEquals("no node takes part in a group of shards\n", run("shards").out());
    Shards shards = swarm.shards("a/b", 4);
    Subscription task = shards.whileOwner((shard, term) -> term.sleep(Duration.ofDays(1)));
    try (task) {
      Await.until("it owns all", () -> shards.owned().size() == 4);
      assertEquals(
          "GROUP  SHARDS  UNOWNED  OWNERS\na/b    4       0        t@127.0.0.1 (4)\n",
          run("shards").out());
      assertEquals(
          "NODE         OWNS  SHARDS\nt@127.0.0.1  4     0-3\n", run("shards", "a/b").out());
      assertEquals(new Run(0, SELF + "\n", ""), run("shards", "a/b", "device-7"));
      for (String key : List.of("", "dir/", "..", "\u00e9")) {
        assertEquals(
            "{\"shard\":%s,\"owner\":\"%s\"}\n".formatted(shards.shardOf(key), SELF),
            run("shards", "a/b", key, "--json").out());
      }
      assertRefused(1, "takes part in a group", run("shards", "other", "key"));
    }
  }
}
