package dev.starling.app.cli;

import dev.starling.server.SwarmServer;
import dev.starling.server.SwarmServerBuilder;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** One node with an HTTP server, for tests of the commands that work on shared data. */
final class ServedSwarm implements AutoCloseable {
  static final String NAME = "shop@127.0.0.1";

  final Swarm swarm;
  final SwarmServer server;

  ServedSwarm() throws Exception {
    this(node -> node, http -> http);
  }

  ServedSwarm(UnaryOperator<SwarmBuilder> node, UnaryOperator<SwarmServerBuilder> http)
      throws Exception {
    swarm = node.apply(Swarm.builder().name(NAME).cookie("data").epmd(EpmdMode.NONE)).start();
    server = http.apply(SwarmServer.builder(swarm).http("127.0.0.1:0")).start();
  }

  static void done(CompletionStage<?> write) {
    write.toCompletableFuture().join();
  }

  SharedMap<String, Integer> map(String name) {
    return swarm.map(name, String.class, Integer.class);
  }

  void put(String name, String key, int value) {
    done(map(name).put(key, value));
  }

  /** Writes the keys k0, k1 and so on. */
  void fill(String name, int entries) {
    done(
        CompletableFuture.allOf(
            IntStream.range(0, entries)
                .mapToObj(i -> map(name).put("k" + i, i).toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new)));
  }

  Run run(String... arguments) {
    return Run.with(Map.of("STARLING_URL", server.url().toString()), arguments);
  }

  @Override
  public void close() {
    server.close();
    swarm.close();
  }
}
