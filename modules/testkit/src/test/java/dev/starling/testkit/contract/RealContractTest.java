package dev.starling.testkit.contract;

import dev.starling.core.api.Quorum;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.support.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** With a data directory, which makes the time between a call and its completion long. */
class RealContractTest extends SharedDataContract {
  private final List<Swarm> nodes = new ArrayList<>();
  private final int epmdPort = Ports.free();
  @TempDir Path directory;

  static SwarmBuilder node(String name, int epmdPort) {
    return Swarm.builder()
        .name(name + "@127.0.0.1")
        .cookie("contract")
        .quorum(Quorum.ONE)
        .epmdPort(epmdPort);
  }

  @Override
  Swarm start(String name) {
    Swarm node = node(name, epmdPort).dataDirectory(directory.resolve(name)).start();
    nodes.add(node);
    for (Swarm other : nodes.subList(0, nodes.size() - 1)) {
      other.connect(node.self().name()).toCompletableFuture().join();
    }
    return node;
  }

  @Override
  void until(String what, BooleanSupplier condition) {
    try {
      Await.until(what, condition::getAsBoolean);
    } catch (Exception e) {
      throw new AssertionError(what, e);
    }
  }

  @AfterEach
  void close() {
    nodes.forEach(Swarm::close);
  }
}
