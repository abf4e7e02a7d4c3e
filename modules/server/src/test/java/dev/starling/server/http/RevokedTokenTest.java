package dev.starling.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.erldist.support.Ports;
import dev.starling.server.http.endpoint.NodeHandle;
import dev.starling.server.http.transport.HttpSocket;
import dev.starling.server.http.transport.Tokens;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.support.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A token that leaves its file also loses the requests that it has begun. */
@Tag("slow")
class RevokedTokenTest {
  private static final int PATIENCE_MILLIS = 10_000;

  @TempDir private Path folder;
  private final List<Socket> sockets = new ArrayList<>();
  private final NodeHandle handle = new NodeHandle(NodeHandle.Receiver.CLIENT);
  private Swarm swarm;
  private ApiServer server;

  @BeforeEach
  void start() throws IOException {
    swarm =
        Swarm.builder()
            .name(ServedNode.NAME)
            .cookie("x")
            .quorum(Quorum.ONE)
            .epmd(EpmdMode.NONE)
            .distPort(Ports.free())
            .start();
    handle.started(swarm);
    server =
        ApiServer.start(
            HttpSocket.bind("127.0.0.1", 0),
            new ApiServer.Settings(
                Tokens.inFile(write("write", "old-writer\nkept-writer")),
                Tokens.inFile(write("read", "old-reader\nkept-reader")),
                null,
                null,
                ApiServer.Settings.DEFAULT_IDLE_TIMEOUT),
            handle);
  }

  @AfterEach
  void stop() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
    handle.leaving();
    server.close();
    swarm.close();
  }

  private Path write(String file, String tokens) throws IOException {
    return Files.writeString(folder.resolve(file), tokens);
  }

  private BufferedReader begin(String token, String call, String body) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
    sockets.add(socket);
    socket.setSoTimeout(PATIENCE_MILLIS);
    String request =
        "%s HTTP/1.1\r\nHost: h\r\nAuthorization: Bearer %s\r\nContent-Length: %s\r\n\r\n%s"
            .formatted(call.replace(" ", " /api/v1/"), token, body.length(), body);
    socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
    return new BufferedReader(
        new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
  }

  private BufferedReader stream(String token, String path) throws IOException {
    BufferedReader answer = begin(token, "GET " + path, "");
    assertEquals("HTTP/1.1 200 OK", answer.readLine());
    return answer;
  }

  @Test
  void streamsOfAFormerTokenEndAndOthersGoOn() throws Exception {
    List<BufferedReader> ended = new ArrayList<>();
    for (String path : List.of("events", "topics/news", "tags/events")) {
      ended.add(stream("old-writer", path));
      ended.add(stream("old-reader", path));
    }
    List<BufferedReader> kept =
        List.of(stream("kept-writer", "events"), stream("kept-reader", "events"));

    write("write", "kept-writer");
    write("read", "kept-reader");
    server.refresh();
    Await.until("their places are free", () -> server.openStreams() == kept.size());
    swarm.map("m", String.class, String.class).put("k", "later").toCompletableFuture().join();

    for (BufferedReader each : ended) {
      assertFalse(each.lines().anyMatch(line -> line.contains("later")));
    }
    for (BufferedReader each : kept) {
      assertTrue(each.lines().anyMatch(line -> line.contains("later")));
    }
  }

  @Test
  void aWaitEndsWithoutAnAnswerIfItsTokenMayOnlyReadNow() throws Exception {
    BufferedReader events = stream("kept-reader", "events");
    BufferedReader waiting =
        begin("old-writer", "POST messages?wait=1h", ServedNode.message("critical", 1));
    assertTrue(events.lines().anyMatch(line -> line.contains("message_received")));

    write("write", "kept-writer");
    write("read", "old-writer");
    server.refresh();

    assertEquals(-1, waiting.read());
  }
}
