package dev.starling.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Value;
import dev.starling.server.SwarmServer;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.HostedNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Version 1 of the mark that the inbox of a node has a client. */
@Tag("slow")
class StoredInboxTest {
  private static final String NAME = "truck@127.0.0.1";
  private static final String MARK = "inbox-client";

  @TempDir Path data;

  private Swarm start() {
    return Swarm.builder()
        .name(NAME)
        .cookie("compat")
        .epmd(EpmdMode.NONE)
        .dataDirectory(data)
        .start();
  }

  private static SwarmServer serve(Swarm swarm) {
    return SwarmServer.builder(swarm).http("127.0.0.1:0").inbox().start();
  }

  @Test
  void theFirstRequestOfAClientWritesTheMark() throws Exception {
    try (Swarm swarm = start();
        SwarmServer server = serve(swarm)) {
      assertFalse(Files.exists(data.resolve(MARK)));

      Nodes.get(server, "/api/v1/inbox");

      assertEquals(
          Files.readString(StoredBuilds.STORED.resolve("inbox-1").resolve(MARK)),
          Files.readString(data.resolve(MARK)));
    }
  }

  @Test
  void aStoredMarkKeepsAnOrderFromASubscriber() throws Exception {
    StoredBuilds.copy("inbox-1", MARK, data);
    try (Swarm swarm = start()) {
      var unused = HostedNode.of(swarm).inboxes().confirmForSubscriber();
      swarm
          .outbox()
          .send(NAME, Value.of("unload"), Duration.ofDays(1))
          .toCompletableFuture()
          .join();

      try (SwarmServer server = serve(swarm)) {
        // Without a request, which would make the client known by itself.
        var inbox = HostedNode.of(swarm).inboxes().openInbox();
        Nodes.await("the order", () -> !inbox.peek(1).isEmpty());

        assertTrue(Nodes.get(server, "/api/v1/inbox").contains("unload"));
      }
    }
  }
}
