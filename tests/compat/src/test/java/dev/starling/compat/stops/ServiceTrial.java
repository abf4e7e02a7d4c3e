package dev.starling.compat.stops;

import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.swarm.Lease;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * A service has registered its address under a lease that it never closes. Its threads count until
 * a call fails. The office leads.
 */
final class ServiceTrial {
  private static final int CALLERS = 4;
  private static final Duration WAIT = Duration.ofMinutes(1);

  /**
   * What the office finds afterwards.
   *
   * @param entries those of the service's leases
   * @param wrongCounts the callers that were left in doubt, or were told something wrong
   */
  record Remains(Set<String> entries, boolean isLockTaken, List<String> wrongCounts) {}

  private ServiceTrial() {}

  private static SharedMap<String, Integer> map(Swarm node, String name) {
    return node.map(name, String.class, Integer.class);
  }

  /** The program of the service. Returns its callers. */
  static List<Thread> work(Site site, Swarm node) {
    node.connect(Site.fullName("office")).toCompletableFuture().join();
    site.await("the office", () -> map(node, "counts").get("office").isPresent());
    site.await(
        "its lead",
        () ->
            node.topology()
                .commander()
                .filter(it -> it.node().equals(Site.fullName("office")))
                .isPresent());
    for (var lock : List.of(node.lock("open"), node.lock("limited").atMost(WAIT.plus(WAIT)))) {
      Lease lease = lock.withoutSharedData().acquireAsync(WAIT).join();
      map(node, "addresses").ownedBy(lease).update(lock.name(), _ -> 1);
    }
    return IntStream.range(0, CALLERS)
        .mapToObj(i -> Thread.ofPlatform().daemon().start(() -> count(site, node, "caller" + i)))
        .toList();
  }

  private static void count(Site site, Swarm node, String key) {
    try {
      while (true) {
        site.note(key, map(node, "counts").update(key, old -> old.orElse(0) + 1));
        Site.pause(5);
      }
    } catch (OutcomeUnknownException e) {
      site.note("unknown", key);
    } catch (RuntimeException e) {
      site.note("refused", key);
    }
  }

  static Remains run(Site site, Swarm office, Ending ending)
      throws IOException, InterruptedException {
    map(office, "counts").update("office", _ -> 1);
    try (Program service = new Program(site, "service", ending)) {
      IntStream.range(0, CALLERS).forEach(i -> site.awaitLine("caller" + i));
      service.end();
    }
    Set<String> entries = Set.copyOf(map(office, "addresses").asMap().keySet());
    boolean isLockTaken = office.lock("open").withoutSharedData().tryAcquire().isEmpty();
    List<String> wrong = new ArrayList<>(site.lines("unknown"));
    for (int i = 0; i < CALLERS; i++) {
      String key = "caller" + i;
      int unseen = map(office, "counts").getLatest(key).orElse(0) - site.lines(key).size();
      // A JVM can end between a call and its note.
      if (unseen < 0 || unseen > (site.lines("refused").contains(key) ? 0 : 1)) {
        wrong.add(key);
      }
    }
    return new Remains(entries, isLockTaken, wrong);
  }
}
