package dev.starling.beam.kubernetes;

import static dev.starling.beam.kubernetes.LeaseHolder.LOCK;
import static dev.starling.beam.kubernetes.LeaseHolder.SHARDS;
import static dev.starling.beam.kubernetes.LeaseStoreScenario.DEPLOYMENT;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.JavaCommand;
import dev.starling.beam.support.Lan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Pods whose table of locks lies in a real API server take turns with a lock, and divide shards.
 * After each step, the work must go on, and the holders so far must follow each other without
 * overlap, with rising tokens.
 */
final class LeaseLockScenario {
  private static final Duration BOUND = Duration.ofMinutes(2);
  private static final Duration LEASE = Duration.ofSeconds(4);
  private static final List<String> SHARD_ROLES =
      IntStream.range(0, SHARDS).mapToObj(LeaseHolder::shard).toList();

  private final Lan lan;
  private final KubeApiServer api;
  private final List<LeasePod> all = new ArrayList<>();
  private final List<LeasePod> running = new ArrayList<>();

  private LeaseLockScenario(Lan lan, KubeApiServer api) {
    this.lan = lan;
    this.api = api;
  }

  public static void main(String[] args) throws Exception {
    try (Lan lan = new Lan();
        var api = new KubeApiServer(Path.of(args[0]), Path.of(args[1]), lan.address())) {
      api.kubectl("apply", "-f", DEPLOYMENT);
      LeaseLockScenario scenario = new LeaseLockScenario(lan, api);
      try {
        scenario.run();
      } catch (Exception | AssertionError e) {
        scenario.all.forEach(System.out::println);
        throw e;
      } finally {
        scenario.all.forEach(LeasePod::close);
      }
    }
  }

  private void run() throws Exception {
    start();
    settle("one pod");
    start();
    settle("two pods");
    for (LeasePod old : List.copyOf(running)) {
      start();
      settle("a pod of the rollout has started");
      old.terminate();
      running.remove(old);
      settle("a pod of the rollout has ended");
    }

    LeasePod commander = commander();
    commander.signal("STOP");
    running.remove(commander);
    settle("the commander is suspended");
    commander.signal("CONT");
    running.add(commander);
    settle("it runs again");

    api.killApiServer();
    awaitNoHolder();
    api.startApiServer();
    settle("the API server is back");

    for (LeasePod pod : running) {
      pod.kill();
    }
    running.clear();
    start();
    settle("all pods were killed, and only the API server knows the table");
  }

  private void start() throws IOException {
    List<String> program = JavaCommand.with();
    program.addAll(List.of(LeaseHolder.class.getName(), LEASE.toString(), "locks"));
    LeasePod pod = new LeasePod(api, lan.addHost(), program, Map.of());
    all.add(pod);
    running.add(pod);
  }

  private LeasePod commander() {
    return running.stream()
        .filter(pod -> pod.commander().equals(pod.node()))
        .findAny()
        .orElseThrow();
  }

  /** Waits until each pod has had the lock and a shard, and each shard has had an owner. */
  private void settle(String step) {
    System.out.println("step: " + step);
    long since = System.nanoTime();
    for (LeasePod pod : running) {
      Await.until(pod.node() + " gets the lock", BOUND, () -> pod.hasHeldSince(LOCK, since));
      Await.until(
          pod.node() + " owns a shard",
          BOUND,
          () -> SHARD_ROLES.stream().anyMatch(shard -> pod.hasHeldSince(shard, since)));
    }
    for (String shard : SHARD_ROLES) {
      Await.until(shard + " has an owner", BOUND, () -> isHeldSince(shard, since));
      checkHistory(shard);
    }
    checkHistory(LOCK);
  }

  private void awaitNoHolder() {
    Await.until(
        "all shards have ended",
        BOUND,
        () -> {
          long since = System.nanoTime() - LEASE.toNanos();
          return SHARD_ROLES.stream().noneMatch(shard -> isHeldSince(shard, since));
        });
  }

  private boolean isHeldSince(String role, long nanos) {
    return running.stream().anyMatch(pod -> pod.hasHeldSince(role, nanos));
  }

  private void checkHistory(String role) {
    List<LeasePod.Term> history =
        all.stream()
            .flatMap(pod -> pod.terms(role).stream())
            .sorted(Comparator.comparingLong(LeasePod.Term::from))
            .toList();
    for (int i = 1; i < history.size(); i++) {
      LeasePod.Term earlier = history.get(i - 1);
      LeasePod.Term later = history.get(i);
      String pair = role + ": " + earlier + " and " + later;
      assertTrue(earlier.token().compareTo(later.token()) < 0, "tokens of " + pair);
      assertTrue(earlier.until() <= later.from(), "two holders of " + pair);
    }
  }
}
