package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Value;
import dev.starling.erldist.support.Ports;
import dev.starling.journal.DirectoryStorage;
import dev.starling.journal.SetAsideFile;
import dev.starling.server.SwarmServer;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.swarm.internal.host.SetAside;
import dev.starling.testkit.support.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A program writes keys after "recover" has found them missing, and before it writes them. */
@Tag("slow")
class WritesDuringRecoverTest {
  private final int epmdPort = Ports.free();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  @TempDir private Path directory;

  /** Restricted leaves cannot write them. */
  private boolean withAnnotations = true;

  private SwarmBuilder node(String name) {
    return Swarm.builder().name(name + "@127.0.0.1").cookie("secret").epmdPort(epmdPort);
  }

  private SwarmBuilder granting(String name, String grants) {
    return node(name).rights(Rights.parse("base@* all\ntruck@* restricted " + grants));
  }

  private static void done(CompletionStage<?> write) {
    write.toCompletableFuture().join();
  }

  private static Value.Dictionary value(String text) {
    return Value.map(Map.of("id", Value.of("k"), "text", Value.of(text)));
  }

  private static void put(Swarm node, String key, String text) {
    done(node.map("m", String.class, String.class).put(key, text));
  }

  /** Writes each kind of value. Two values do not depend on the text. */
  private void write(Swarm node, String text) {
    done(node.overlay().updateEntity("k", value(text)));
    if (withAnnotations) {
      done(node.overlay().addAnnotation("k", value(text)));
    }
    done(node.overlay().addWaypoint(value(text)));
    put(node, "a/k", text);
    put(node, "same", "same");
    done(node.set("s", String.class).add("k", Duration.ofHours(1)));
  }

  private void removeAll(Swarm node) {
    done(node.overlay().removeEntity("k"));
    if (withAnnotations) {
      done(node.overlay().removeAnnotation("k"));
    }
    done(node.overlay().removeWaypoint("k"));
    done(node.set("s", String.class).remove("k"));
    for (String key : List.of("a/k", "same", "other")) {
      done(node.map("m", String.class, String.class).remove(key));
    }
  }

  private void assertHas(String text, Swarm node) {
    assertEquals(
        Map.of("a/k", text, "same", "same", "other", "saved"),
        node.map("m", String.class, String.class).entries());
    assertEquals(value(text), node.overlay().snapshot().entity("k"));
    if (withAnnotations) {
      assertEquals(value(text), node.overlay().snapshot().annotation("k"));
    }
    assertEquals(Map.of("k", value(text)), node.overlay().snapshot().waypoints());
  }

  @Test
  void anOrdinaryNodeKeepsThem() throws Exception {
    try (Swarm a = node("a").dataDirectory(directory).start()) {
      write(a, "saved");
      put(a, "other", "saved");
    }
    try (var logs = Files.newDirectoryStream(directory, "log-?")) {
      for (Path file : logs) {
        Files.move(file, Path.of(file + ".superseded-1"));
      }
    }
    try (Swarm b = node("b").start()) {
      for (int round = 0; round < 2; round++) {
        removeAll(b);
        Run run = recover(b);
        assertHas("newer", b);
        assertEquals(new Run(0, "restored 1 values; 6 were there already\n", run.err()), run);
        assertTrue(run.err().contains("kept 4 other values"), run.err());
      }
      assertEquals(0, recover(b, "--overwrite").exitCode());
      assertHas("saved", b);
    }
  }

  @Test
  @Tag("full")
  void aRestrictedLeafKeepsThemAndGoesOnReportingItsFile() throws Exception {
    withAnnotations = false;
    try (Swarm base = granting("base", "write:maps/none/*").start();
        Swarm truck = granting("truck", "").leaf(true).dataDirectory(directory).start()) {
      write(truck, "saved");
      put(truck, "other", "saved");
      done(truck.connect(base.self().name()));
      Await.until("they are set aside", () -> !SetAside.in(directory).isEmpty());
    }
    String grants = "write:entities/* write:waypoints/* write:maps/m/* write:sets/s/*";
    try (Swarm base = granting("base", grants).start();
        Swarm truck = granting("truck", "").leaf(true).start()) {
      done(truck.connect(base.self().name()));
      truck.awaitReady(Duration.ofSeconds(60));
      for (int round = 0; round < 2; round++) {
        removeAll(truck);
        Run run = recover(truck);
        assertHas("newer", truck);
        assertEquals(new Run(1, "restored 1 values; 2 were there already\n", run.err()), run);
        assertTrue(run.err().contains("did not restore 3 values"), run.err());
        assertEquals(1, SetAsideFile.notRestored(DirectoryStorage.at(directory)).size());
      }
      assertEquals(0, recover(truck, "--overwrite").exitCode());
      assertHas("saved", truck);
    }
  }

  /** Runs the command through a proxy, which lets the program write before the first change. */
  private Run recover(Swarm node, String... more) throws IOException {
    FutureTask<Boolean> program = new FutureTask<>(() -> write(node, "newer"), true);
    HttpServer proxy =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    try (SwarmServer server = SwarmServer.builder(node).http("127.0.0.1:0").start()) {
      proxy.createContext(
          "/",
          exchange -> {
            if (!exchange.getRequestMethod().equals("GET")) {
              program.run();
            }
            forward(exchange, server.url());
          });
      proxy.start();
      String url = "--url=http://127.0.0.1:" + proxy.getAddress().getPort();
      Stream<String> first = Stream.of("recover", "--restore", "--data-dir=" + directory, url);
      return Run.of(Stream.concat(first, Stream.of(more)).toArray(String[]::new));
    } finally {
      proxy.stop(0);
    }
  }

  private void forward(HttpExchange exchange, URI node) throws IOException {
    byte[] body = exchange.getRequestBody().readAllBytes();
    HttpRequest request =
        HttpRequest.newBuilder(node.resolve(exchange.getRequestURI()))
            .method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.ofByteArray(body))
            .build();
    var answer = http.sendAsync(request, HttpResponse.BodyHandlers.ofByteArray()).join();
    for (String name : List.of("Starling-Api", "Content-Type")) {
      answer
          .headers()
          .firstValue(name)
          .ifPresent(it -> exchange.getResponseHeaders().add(name, it));
    }
    int length = answer.body().length;
    exchange.sendResponseHeaders(answer.statusCode(), length == 0 ? -1 : length);
    exchange.getResponseBody().write(answer.body());
    exchange.close();
  }
}
