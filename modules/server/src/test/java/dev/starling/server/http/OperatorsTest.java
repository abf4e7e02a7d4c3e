package dev.starling.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.starling.core.api.Problem;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Right;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Token;
import dev.starling.swarm.Lease;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.Build;
import dev.starling.testkit.support.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What operators see of a real node, and which traces they leave. */
class OperatorsTest {
  private static final String CLIENT = "; requested by the HTTP client 127.0.0.1";

  @Test
  void eachOverrideIsLoggedOnceWithItsRequester(@TempDir Path data) throws Exception {
    List<String> lines = new CopyOnWriteArrayList<>();
    Logger logger = Logger.getLogger("dev.starling.audit");
    logger.setFilter(entry -> {
      String line = entry.getLevel() + " " + new SimpleFormatter().formatMessage(entry);
      if (line.startsWith("WARNING audited@")) {
        lines.add(line.split(": ", 2)[1]);
      }
      return false;
    });
    try (ServedNode node =
        new ServedNode(
            it -> it.name("audited@127.0.0.1").quorum(Quorum.majorityOf(3)).dataDirectory(data))) {
      node.call(200, "POST voters/reset", "");
      String first = node.call(201, "POST locks/a?wait=1m&ttl=1h", "").get("token").asString();
      node.call(204, "DELETE locks/a?token=" + first, "");
      node.call(409, "DELETE locks/a?token=" + first, "");
      node.call(409, "POST voters/reset", "");
      String backup = node.start("GET backup", "").join().body();
      node.call(422, "POST restore?mode=overwrite", "damaged");
      for (String mode : List.of("fill", "overwrite")) {
        assertEquals(200, node.start("POST restore?mode=" + mode, backup).join().statusCode());
      }
      node.call(204, "PUT maps/m/k", "1");
      String withMap = node.start("GET backup", "").join().body();
      for (String mode : List.of("fill_only", "overwrite_only")) {
        String call = "POST restore?only=maps/m/*&only=sets/s/%0A&mode=" + mode;
        assertEquals(200, node.start(call, withMap).join().statusCode());
      }
      String second = node.call(201, "POST locks/b?wait=1m&ttl=1h", "").get("token").asString();
      node.swarm.lock("b").forceRelease(Token.parse(second)).toCompletableFuture().join();

      Await.until("the last is logged", () -> lines.toString().contains(second));
      assertEquals(
          List.of(
              "has reset the voters from [] to itself alone. A reset loses what only the missing voters have: confirmed writes can vanish, removed keys can return, and their locks can be granted again"
                  + CLIENT,
              "has released the lock \"a\" by force, token " + first + CLIENT,
              "begins to overwrite shared data with a backup" + CLIENT,
              "begins to overwrite maps/m/*, sets/s/? with a backup" + CLIENT,
              "has released the lock \"b\" by force, token "
                  + second
                  + "; requested by the program, on the thread "
                  + Thread.currentThread().getName()),
          lines);
    } finally {
      logger.setFilter(null);
    }
  }

  @Test
  void theQuestionOfADashboardIsRefusedWithoutAnAlarm() throws Exception {
    Rights rights = Rights.NONE.grant(ServedNode.NAME, Right.values());
    try (ServedNode base = new ServedNode(it -> it.rights(rights));
        Swarm device = base.startPeer(it -> it.rights(rights))) {
      base.swarm.expose("doors", "open", (caller, arguments) -> new CompletableFuture<>());
      assertRefused(device, "starling_server", "process_info");
      // This write passes the event loop after any report of the refusal.
      base.swarm.counter("c").add(1).toCompletableFuture().join();
      assertFalse(hasAlarm(base.swarm));

      assertRefused(device, "doors", "open");
      Await.until("a call of the program is reported", () -> hasAlarm(base.swarm));
    }
  }

  private static void assertRefused(Swarm caller, String module, String function) {
    CompletableFuture<?> call =
        caller
            .call(ServedNode.NAME, module, function, List.of(), Duration.ofMinutes(1))
            .toCompletableFuture();
    String why = assertThrows(CompletionException.class, call::join).toString();
    assertTrue(why.contains("no right to call"), why);
  }

  private static boolean hasAlarm(Swarm swarm) {
    return swarm.problems().stream().anyMatch(it -> it.kind() == Problem.Kind.RIGHTS);
  }

  @Test
  void showsTheCommitsOfNodesWithAndWithoutHttp() throws Exception {
    String commit = Build.OWN.commit();
    assumeTrue(commit != null, "this build has no commit");
    try (ServedNode node = new ServedNode(it -> it);
        Swarm ignored = node.startPeer(it -> it)) {
      assertEquals(commit, node.get("node").get("commit").asString());
      Await.until(
          "the peer has greeted",
          () -> commit.equals(node.get("nodes").path(0).path("commit").asString("")));
      String metrics = node.start("GET /metrics", "").join().body();
      assertTrue(metrics.contains("starling_build_info{commit=\"" + commit + "\","), metrics);
    }
  }

  @Test
  @Tag("full")
  void aLeavingNodeSendsClientsToAnotherOne() throws Exception {
    try (ServedNode node = new ServedNode(it -> it.leaveTimeout(Duration.ofMinutes(4)));
        Lease held = node.swarm.lock("a").acquire(Duration.ofMinutes(1))) {
      CompletableFuture<String> lost = new CompletableFuture<>();
      held.onLost(lost::complete);
      CompletableFuture<Void> closed = CompletableFuture.runAsync(node.swarm::close);
      lost.join();
      node.assertRefused(503, "take the lock through another node", "POST locks/b?ttl=1h", "");
      held.close();
      closed.join();
    }
  }
}
