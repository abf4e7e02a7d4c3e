package dev.starling.app;

import dev.starling.core.api.Quorum;
import dev.starling.core.api.Value;
import dev.starling.server.SwarmServer;
import dev.starling.swarm.Swarm;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Lock;

/** Uses most parts of two nodes from the calling thread, and closes them. */
public final class ReloadedApplication {
  static final String A = "a@127.0.0.1";
  static final String B = "b@127.0.0.1";
  private static final Duration WAIT = Duration.ofMinutes(2);

  record Position(int x) {}

  private ReloadedApplication() {}

  private static Swarm start(String name, Path folder, int epmdPort) {
    return Swarm.builder()
        .name(name)
        .cookie("reloaded")
        .quorum(Quorum.ONE)
        .epmdPort(epmdPort)
        .discovery("local-epmd", Map.of())
        .discoveryGrace(Duration.ofSeconds(1))
        .tag("role", "worker")
        .tls(
            folder.resolve(name + ".pem"),
            folder.resolve(name + "-key.pem"),
            folder.resolve("ca.pem"))
        .dataDirectory(folder.resolve(name))
        .start();
  }

  public static void run(Path folder, int epmdPort) throws Exception {
    try (Swarm a = start(A, folder, epmdPort);
        Swarm b = start(B, folder, epmdPort);
        SwarmServer server = SwarmServer.builder(a).http("127.0.0.1:0").start()) {
      a.connect(B).toCompletableFuture().join();
      a.awaitReady(WAIT);
      b.awaitReady(WAIT);
      b.comms().onMessage(message -> {});
      b.topic("positions", Position.class).subscribe(position -> {});
      a.topic("positions", Position.class).publish(new Position(1));
      a.shards("devices", 2).whileOwner((shard, term) -> {});
      a.outbox().send(B, Value.of(1), WAIT).toCompletableFuture().join();
      Lock lock = a.lock("positions").asLock();
      lock.lock();
      try {
        a.map("positions", String.class, Position.class)
            .put("a", new Position(1))
            .toCompletableFuture()
            .join();
      } finally {
        lock.unlock();
      }
      for (String path : List.of("/metrics", "/api/v1/locks")) {
        // The clients of the JDK have threads of their own.
        try (Socket socket = new Socket(server.url().getHost(), server.port())) {
          String request =
              "GET " + path + " HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n";
          socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
          socket.getInputStream().readAllBytes();
        }
      }
    }
  }
}
