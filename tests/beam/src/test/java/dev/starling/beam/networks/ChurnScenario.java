package dev.starling.beam.networks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Dnsmasq;
import dev.starling.beam.support.Lan;
import dev.starling.beam.support.Results;
import dev.starling.beam.support.StarlingProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Nodes start, stop, die and change addresses for the number of seconds in the first argument; the
 * second is the random seed. The records of a real name server follow. After each change, all nodes
 * must connect, and no connection between running nodes may close.
 */
final class ChurnScenario implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);
  private static final Duration BOUND = Duration.ofSeconds(60);
  private static final int HOSTS = 5;
  private static final int MIN_NODES = 2;

  private final Random random;
  private final Lan lan;
  private final Dnsmasq dns;
  private final Lan.Host names;
  private final Deque<Lan.Host> free = new ArrayDeque<>();
  private final Map<Lan.Host, StarlingProcess> nodes = new LinkedHashMap<>();
  private int nextAddress = 100;
  private long slowestMillis;
  private final Map<Kind, Integer> changes = new EnumMap<>(Kind.class);
  private final List<Kind> waiting = new ArrayList<>();

  private enum Kind {
    START,
    LEAVE,
    KILL,
    MOVE
  }

  private ChurnScenario(long seed) throws IOException {
    random = new Random(seed);
    lan = new Lan();
    names = lan.addHost();
    for (int i = 1; i < HOSTS; i++) {
      free.add(lan.addHost());
    }
    dns = Dnsmasq.start(names);
  }

  public static void main(String[] arguments) throws Exception {
    long nanos = TimeUnit.SECONDS.toNanos(Long.parseLong(arguments[0]));
    long seed = Long.parseLong(arguments[1]);
    try (ChurnScenario scenario = new ChurnScenario(seed)) {
      scenario.startNode();
      scenario.startNode();
      scenario.startNode();
      long start = System.nanoTime();
      while (System.nanoTime() - start < nanos) {
        scenario.change();
      }
      Results.record(
          "churn by DNS with real records, seed " + seed,
          "%s in %d s, fully connected again after at most %d ms, polls every %d s"
              .formatted(
                  scenario.changes,
                  TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start),
                  scenario.slowestMillis,
                  POLL_INTERVAL.toSeconds()));
    }
  }

  private void change() throws Exception {
    Map<Lan.Host, StarlingProcess> unchanged = new LinkedHashMap<>(nodes);
    Map<Lan.Host, Set<String>> before = new LinkedHashMap<>();
    nodes.keySet().forEach(host -> before.put(host, host.connections()));
    Kind kind = nodes.size() <= MIN_NODES ? Kind.START : next();
    switch (kind) {
      case START -> startNode();
      case LEAVE -> endNode("-TERM");
      case KILL -> endNode("-KILL");
      case MOVE -> move();
    }
    changes.merge(kind, 1, Integer::sum);
    unchanged.entrySet().removeIf(each -> nodes.get(each.getKey()) != each.getValue());
    for (Lan.Host host : unchanged.keySet()) {
      assertConnectionsKept(host, before.getOrDefault(host, Set.of()), unchanged.keySet());
    }
  }

  /** Returns each kind once in random order, and then starts again with another order. */
  private Kind next() {
    if (waiting.isEmpty()) {
      waiting.addAll(List.of(Kind.values()));
      Collections.shuffle(waiting, random);
    }
    Kind next = waiting.remove(0);
    return next == Kind.START && free.isEmpty() ? next() : next;
  }

  private void startNode() throws Exception {
    start(free.remove());
  }

  /** Ends a random node. Its DNS record is removed before or after. */
  private Lan.Host endNode(String signal) throws Exception {
    List<Lan.Host> hosts = new ArrayList<>(nodes.keySet());
    Lan.Host host = hosts.get(random.nextInt(hosts.size()));
    StarlingProcess node = nodes.remove(host);
    boolean recordFirst = random.nextBoolean();
    if (recordFirst) {
      publish();
    }
    node.signal(signal);
    node.process().onExit().join();
    if (!recordFirst) {
      publish();
    }
    for (StarlingProcess other : nodes.values()) {
      Await.until(
          other.name() + " notices that " + node.name() + " has ended",
          BOUND,
          () -> !other.status(node.name()).equals("healthy"));
    }
    free.add(host);
    awaitFullMesh();
    return host;
  }

  private void move() throws Exception {
    Lan.Host host = endNode("-KILL");
    free.remove(host);
    host.move(nextAddress++);
    start(host);
  }

  private void start(Lan.Host host) throws Exception {
    boolean recordFirst = random.nextBoolean();
    if (recordFirst) {
      publish(host);
    }
    nodes.put(
        host,
        StarlingProcess.start(
            host,
            "app@" + host.address(),
            "churn",
            "--strategy=dns",
            "--query=app.test",
            "--resolver=" + names.address(),
            "--poll-interval=" + POLL_INTERVAL.toSeconds() + "s"));
    publish();
    awaitFullMesh();
  }

  private void publish(Lan.Host... more) throws Exception {
    List<Lan.Host> hosts = new ArrayList<>(nodes.keySet());
    hosts.addAll(List.of(more));
    dns.records(hosts.stream().map(host -> host.address() + " app.test").toList());
  }

  private void awaitFullMesh() {
    long start = System.nanoTime();
    for (StarlingProcess node : nodes.values()) {
      for (StarlingProcess other : nodes.values()) {
        if (node != other) {
          node.awaitStatus(other.name(), "healthy", BOUND);
        }
      }
    }
    slowestMillis =
        Math.max(slowestMillis, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
  }

  /** Checks that connections between nodes that ran the whole time still use the same ports. */
  private static void assertConnectionsKept(
      Lan.Host host, Set<String> before, Set<Lan.Host> unchanged) {
    Set<String> now = host.connections();
    int others = 0;
    for (String ends : before) {
      if (unchanged.stream().anyMatch(other -> other != host && contains(ends, other.address()))) {
        others++;
        assertTrue(now.contains(ends), host.address() + " had " + ends + ", has " + now);
      }
    }
    assertEquals(unchanged.size() - 1, others, host.address() + " had " + before);
  }

  private static boolean contains(String ends, String address) {
    return List.of(ends.split(" ")).stream().anyMatch(end -> end.startsWith(address + ":"));
  }

  @Override
  public void close() throws IOException {
    nodes.values().forEach(StarlingProcess::close);
    dns.close();
    lan.close();
  }
}
