package dev.starling.benchmarks.links;

import dev.starling.benchmarks.links.StarlingNode.Position;
import dev.starling.core.api.Value;
import dev.starling.erldist.certificate.PrivateAuthority;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/** Restricted leaves with TLS, and their base in a JVM with default options. */
final class LeafFleet implements WarmBase.Fleet {
  private static final int PORT = 9100;

  private final Process process;
  private final Remote base;
  private final List<Swarm> leaves = new ArrayList<>();

  LeafFleet(PrivateAuthority authority) throws IOException, InterruptedException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String classes = System.getProperty("java.class.path");
    process =
        new ProcessBuilder(java, "-XX:-UsePerfData", "-cp", classes, LeafFleet.class.getName())
            .redirectError(new File("base.log"))
            .start();
    base = new Remote(process);
    base.await("started", 1);
    for (int unit = 0; unit < WarmBase.VEHICLES; unit++) {
      leaves.add(
          StarlingNode.leaf(
                  builder(authority, WarmBase.FLEET),
                  Duration.ofSeconds(Vehicles.PING_SECONDS),
                  Duration.ofSeconds(Vehicles.MOVE_SECONDS))
              .name(RestrictedFleet.truck(unit))
              .bases(WarmBase.HOST + ":" + PORT)
              .start());
    }
    for (Swarm leaf : leaves) {
      leaf.awaitReady(Duration.ofMinutes(2));
    }
  }

  /** Runs the base, which answers each line with the number of positions so far. */
  public static void main(String[] arguments) throws IOException {
    try (Swarm swarm =
        builder(PrivateAuthority.open(Path.of("certs")), WarmBase.HOST)
            .name("base@" + WarmBase.HOST)
            .distPort(PORT)
            .dataDirectory(Path.of("data"))
            .start()) {
      AtomicLong positions = new AtomicLong();
      swarm.overlay().subscribe(change -> positions.incrementAndGet());
      Node.say("started", 0);
      for (int next = System.in.read(); next >= 0; next = System.in.read()) {
        if (next == '\n') {
          Node.say("positions", positions.get());
        }
      }
    }
  }

  private static SwarmBuilder builder(PrivateAuthority authority, String host) {
    return Swarm.builder()
        .cookie("links-benchmark")
        .rights(RestrictedFleet.RIGHTS)
        .tls(authority.certificate(host), authority.key(host), authority.certificate());
  }

  @Override
  public ProcessHandle server() {
    return process.toHandle();
  }

  @Override
  public void move(int unit) {
    Position position = Position.random(ThreadLocalRandom.current(), System.currentTimeMillis());
    leaves.get(unit).overlay().updateEntity(RestrictedFleet.entity(unit), Value.from(position));
  }

  @Override
  public long positions() throws IOException, InterruptedException {
    return base.ask("positions");
  }
}
