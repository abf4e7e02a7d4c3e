package dev.starling.benchmarks.fleet;

import dev.starling.app.crypto.NativeCrypto;
import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.SwarmEvent;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The process of a base. It answers each line of its input with a number. */
final class BaseProgram {
  private final Swarm swarm;
  private final AtomicLong suspicions = new AtomicLong();
  private final AtomicLong leaderChanges = new AtomicLong();
  private final AtomicLong longestWaitNanos = new AtomicLong();

  private BaseProgram(Swarm swarm) {
    this.swarm = swarm;
    swarm.topology().watchCommander(leader -> leaderChanges.incrementAndGet());
    swarm
        .monitor()
        .subscribe(event -> {
          if (event instanceof SwarmEvent.StatusChange change
              && change.node().startsWith("base")
              && change.to() != NodeStatus.HEALTHY) {
            suspicions.incrementAndGet();
          }
        });
  }

  /** Takes the number of this base, the number of bases, and whether to use TLS and a register. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    NativeCrypto.useForCallers(() -> Path.of(System.getProperty("fleet.native")));
    int index = Integer.parseInt(arguments[0]);
    int count = Integer.parseInt(arguments[1]);
    SwarmBuilder builder =
        Swarm.builder()
            .name(Base.name(index))
            .cookie(Base.COOKIE)
            .listen(Base.host(index))
            .distPort(Base.PORT)
            .epmd(EpmdMode.NONE)
            .discovery(
                "epmd",
                Map.of(
                    "hosts",
                    IntStream.range(0, count)
                        .mapToObj(Base::name)
                        .collect(Collectors.joining(","))))
            .quorum(Quorum.majorityOf(count))
            .rightsFile(Path.of("rights"))
            .dataDirectory(Path.of("data" + index));
    if (Boolean.parseBoolean(arguments[2])) {
      String name = Base.name(index);
      builder.tls(Certificates.certificate(name), Certificates.key(name), Certificates.authority());
    }
    if (Boolean.parseBoolean(arguments[3])) {
      builder.register("vehicles");
    }
    try (Swarm swarm = builder.start();
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
      BaseProgram program = new BaseProgram(swarm);
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        System.out.println(program.answer(line.split(" ", -1)));
      }
    }
  }

  private long answer(String[] words) throws InterruptedException {
    return switch (words[0]) {
      case "ready" -> awaitReady();
      case "met" -> awaitPartnerMillis();
      case "import" -> importStops(Integer.parseInt(words[1]), Integer.parseInt(words[2]));
      case "subscribers" ->
          swarm.topics().getOrDefault("news", Collections.emptySortedSet()).size();
      case "records" -> swarm.map("records", String.class, Integer.class).size();
      case "positions" ->
          swarm.overlay().snapshot().entities().values().stream()
              .mapToLong(entity -> entity.as(Vehicle.Position.class).number())
              .sum();
      case "suspicions" -> suspicions.getAndSet(0);
      case "leaders" -> leaderChanges.getAndSet(0);
      case "probe" -> startProbe();
      case "wait" -> longestWaitNanos.getAndSet(0) / 1_000_000;
      case "heap" -> liveHeapBytes();
      default -> throw new IllegalArgumentException(words[0]);
    };
  }

  private long awaitReady() throws InterruptedException {
    swarm.awaitReady(Duration.ofMinutes(5));
    return 0;
  }

  /** Returns when the other one of two bases has joined this one. */
  private long awaitPartnerMillis() throws InterruptedException {
    String other = Base.name(swarm.self().name().equals(Base.name(0)) ? 1 : 0);
    Devices.await(
        "the other base",
        () -> swarm.monitor().health(other).filter(NodeHealth::connected).isPresent());
    return swarm.monitor().health(other).orElseThrow().joinedAtMillis();
  }

  private long importStops(int count, int version) {
    Map<String, Integer> stops = new HashMap<>();
    for (int i = 0; i < count; i++) {
      stops.put(CommonKeys.name(i), version);
    }
    swarm.map(CommonKeys.MAP, String.class, Integer.class).asMap().putAll(stops);
    return count;
  }

  /** Measures how long a call waits for the event loop. This one has next to nothing to do. */
  private long startProbe() {
    new Timer(true)
        .schedule(
            new TimerTask() {
              @Override
              public void run() {
                long start = System.nanoTime();
                swarm
                    .monitor()
                    .forget("spare@fleet")
                    .exceptionally(closed -> null)
                    .toCompletableFuture()
                    .join();
                longestWaitNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
              }
            },
            0,
            20);
    return 0;
  }

  private static long liveHeapBytes() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
