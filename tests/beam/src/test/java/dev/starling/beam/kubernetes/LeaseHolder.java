package dev.starling.beam.kubernetes;

import dev.starling.core.api.Commander;
import dev.starling.core.api.LockException;
import dev.starling.core.api.Problem;
import dev.starling.core.api.Token;
import dev.starling.discovery.kubernetes.Kubernetes;
import dev.starling.discovery.kubernetes.KubernetesLeases;
import dev.starling.swarm.Lease;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.TaskTerm;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * An application in a pod, whose commander holds a Kubernetes lease. It has no shutdown hook of its
 * own. The first argument is the length of the lease. With a second one, it also owns shards, and
 * keeps taking a lock. It prints what {@link LeasePod} reads; times are those of {@link
 * System#nanoTime}, which all processes of a Linux machine share.
 */
final class LeaseHolder {
  static final String COMMAND = "command";
  static final String LOCK = "lock";
  static final int SHARDS = 4;

  private LeaseHolder() {}

  public static void main(String[] args) throws InterruptedException {
    Swarm swarm =
        Swarm.builder()
            .name("app@" + System.getenv("POD_IP"))
            .cookie("leases")
            .discovery(
                Kubernetes.builder()
                    .pods("app=" + LeaseStoreScenario.NAME)
                    .pollInterval(Duration.ofSeconds(1))
                    .build())
            .leases(KubernetesLeases.inCluster(LeaseStoreScenario.NAME))
            .lease(Duration.parse(args[0]))
            .start();
    swarm.topology().whileCommander(term -> work(COMMAND, term));
    if (args.length > 1) {
      swarm.shards("work", SHARDS).whileOwner((shard, term) -> work(shard(shard), term));
      Thread holder = new Thread(() -> takeTurns(swarm), "holder");
      holder.setDaemon(true);
      holder.start();
    }
    long end = System.nanoTime() + Duration.ofMinutes(30).toNanos();
    while (System.nanoTime() < end) {
      String problems =
          swarm.problems().stream()
              .filter(problem -> problem.kind() == Problem.Kind.QUORUM)
              .map(problem -> problem.subject() + ": " + problem.text())
              .collect(Collectors.joining("; "));
      String commander = swarm.topology().commander().map(Commander::node).orElse("");
      System.out.println(
          "status\t" + swarm.readiness().isReady() + "\t" + commander + "\t" + problems);
      Thread.sleep(100);
    }
  }

  static String shard(int number) {
    return "shard-" + number;
  }

  private static void work(String role, TaskTerm term) throws InterruptedException {
    while (term.isCurrent()) {
      print(role, term.token(), term::remaining);
      Thread.sleep(20);
    }
  }

  private static void takeTurns(Swarm swarm) {
    try {
      for (int round = 0; round < 100_000; round++) {
        try (Lease lease = swarm.lock(LOCK).acquire(Duration.ofSeconds(5))) {
          print(LOCK, lease.token(), lease::remaining);
          Thread.sleep(50);
          print(LOCK, lease.token(), lease::remaining);
        } catch (LockException e) {
          System.out.println("no lock: " + e.getMessage());
        }
        Thread.sleep(50);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void print(String role, Token token, Supplier<Duration> remaining) {
    long before = System.nanoTime();
    long left = remaining.get().toNanos();
    long after = System.nanoTime();
    if (left > 0) {
      System.out.println("current " + token + " " + before + " " + after + " " + left + " " + role);
    }
  }
}
