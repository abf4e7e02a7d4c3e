package dev.starling.compat;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.support.Ports;
import dev.starling.server.SwarmServer;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;

/** Nodes in this JVM with HTTP servers, and an EPMD port of their own. */
final class Nodes implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Duration SEARCH = Duration.ofMillis(100);
  private static final HttpClient CLIENT = HttpClient.newHttpClient();

  private final List<SwarmServer> servers = new ArrayList<>();
  private final int epmdPort;

  Nodes() throws IOException {
    epmdPort = Ports.free();
  }

  SwarmServer start(String name, UnaryOperator<SwarmBuilder> settings) {
    SwarmBuilder node =
        Swarm.builder().name(name + "@127.0.0.1").cookie("compat").discoveryGrace(SEARCH);
    SwarmServer server =
        SwarmServer.builder(settings.apply(node.epmdPort(epmdPort))::start)
            .http("127.0.0.1:0")
            .start();
    servers.add(server);
    return server;
  }

  /** Connects all nodes. A list of hosts would make each start wait for those that follow. */
  void connectAll() {
    for (int i = 0; i < servers.size(); i++) {
      for (SwarmServer earlier : servers.subList(0, i)) {
        servers.get(i).swarm().connect(earlier.swarm().self().name()).toCompletableFuture().join();
      }
    }
  }

  /** Returns the body of the response, whatever its status is. */
  static String get(SwarmServer server, String path) throws IOException, InterruptedException {
    HttpRequest request = HttpRequest.newBuilder(server.url().resolve(path)).build();
    return CLIENT.send(request, BodyHandlers.ofString()).body();
  }

  static void await(String what, Callable<Boolean> condition) throws Exception {
    long start = System.nanoTime();
    while (!condition.call()) {
      assertTrue(System.nanoTime() - start < PATIENCE.toNanos(), "waited in vain for " + what);
      Thread.sleep(20);
    }
  }

  @Override
  public void close() {
    servers.forEach(SwarmServer::close);
  }
}
