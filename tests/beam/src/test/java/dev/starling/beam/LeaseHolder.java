package dev.starling.beam;

import dev.starling.core.api.Commander;
import dev.starling.core.api.Problem;
import dev.starling.discovery.kubernetes.Kubernetes;
import dev.starling.discovery.kubernetes.KubernetesLeases;
import dev.starling.swarm.Swarm;
import java.time.Duration;
import java.util.stream.Collectors;

/**
 * An application in a pod, whose commander holds a Kubernetes lease. It has no shutdown hook of its
 * own. The argument is the length of the lease. It prints what {@link LeasePod} reads; times are
 * those of {@link System#nanoTime}, which all processes of a Linux machine share.
 */
final class LeaseHolder {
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
    swarm
        .topology()
        .whileCommander(
            term -> {
              while (term.isCurrent()) {
                long before = System.nanoTime();
                long remaining = term.remaining().toNanos();
                long after = System.nanoTime();
                if (remaining > 0) {
                  System.out.println(
                      "current " + term.token() + " " + before + " " + after + " " + remaining);
                }
                Thread.sleep(20);
              }
            });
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
}
