package dev.starling.simulator.scenario;

import dev.starling.swarm.Lease;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Nodes take leases, write entries that these own, and close some. Each key is written once. */
final class Sessions {
  private static final Duration WAIT = Duration.ofSeconds(12);

  private static final class Session {
    final String node;
    final Lease lease;
    final SharedMap<String, Integer> view;
    final List<String> confirmed = new ArrayList<>();

    /** The lease of a frozen machine seems to last. */
    boolean wasFrozen;

    Session(String node, Lease lease, SharedMap<String, Integer> view) {
      this.node = node;
      this.lease = lease;
      this.view = view;
    }

    boolean lasts() {
      return !wasFrozen && lease.isCurrent();
    }
  }

  private final VirtualSwarm swarm;
  private final SplittableRandom random;
  private final Map<String, Integer> counts;
  private final List<Session> sessions = new ArrayList<>();
  private final Map<String, Session> owners = new HashMap<>();
  private final Set<String> errors = new TreeSet<>();
  private final Map<String, Integer> freezes = new HashMap<>();
  private int locks;

  Sessions(VirtualSwarm swarm, SplittableRandom random, Map<String, Integer> counts) {
    this.swarm = swarm;
    this.random = random;
    this.counts = counts;
  }

  private SharedMap<String, Integer> map(String node) {
    return swarm.node(node).map("owned", String.class, Integer.class);
  }

  /** Notes each removal that a process shows from now on. */
  void watch(String node) {
    var _ =
        map(node)
            .watch(change -> {
              if (change.isRemoval() && owners.get(change.key()).lasts()) {
                errors.add(node + " sees an entry go whose lease is current");
              }
            });
  }

  void handleFreeze(String node) {
    freezes.merge(node, 1, Integer::sum);
    sessions.forEach(session -> session.wasFrozen |= session.node.equals(node));
  }

  void callAny(String node) {
    List<Session> own = sessions.stream().filter(it -> it.node.equals(node) && it.lasts()).toList();
    if (own.isEmpty()) {
      begin(node);
    } else if (random.nextInt(8) == 0) {
      var _ = own.getFirst().lease.closeAsync().exceptionally(why -> null);
    } else {
      write(own.getFirst());
    }
  }

  private void begin(String node) {
    int frozen = freezes.getOrDefault(node, 0);
    var _ =
        swarm
            .node(node)
            .lock("session" + ++locks)
            .withoutSharedData()
            .acquireAsync(WAIT)
            .thenAccept(lease -> {
              Session session = new Session(node, lease, map(node).ownedBy(lease));
              session.wasFrozen = freezes.getOrDefault(node, 0) != frozen;
              sessions.add(session);
              write(session);
            })
            .exceptionally(why -> null);
  }

  private void write(Session session) {
    String key = "k" + owners.size();
    owners.put(key, session);
    CompletionStage<?> call =
        random.nextBoolean()
            ? session.view.async(WAIT).putIfAbsent(key, 1)
            : swarm
                .node(session.node)
                .transactAsync(
                    WAIT,
                    tx -> {
                      tx.put(session.view, key, 1);
                      return 0;
                    });
    var _ =
        call.whenComplete((result, why) -> {
          if (why == null) {
            session.confirmed.add(key);
            counts.merge("owned", 1, Integer::sum);
          }
        });
  }

  /**
   * Called when no new faults begin.
   *
   * @param runOut how long the leader keeps the lease of a silent holder
   */
  void checkThatOrphansGo(List<String> bases, Duration runOut) {
    // A disk can still hang, and the times count only while the leader can write.
    var probe =
        swarm
            .node(bases.getFirst())
            .map("probe", Integer.class, Integer.class)
            .async()
            .update(0, old -> 0)
            .toCompletableFuture();
    swarm.advanceUntil(probe::isDone, Duration.ofMinutes(1));
    // A frozen owner is asked to end its lease, which would otherwise go on or not.
    sessions.stream()
        .filter(session -> session.wasFrozen && session.lease.isCurrent())
        .forEach(session -> session.lease.closeAsync().exceptionally(why -> null));
    List<Session> ended = sessions.stream().filter(session -> !session.lasts()).toList();
    awaitGone(bases, ended::contains, runOut.plusSeconds(1), "its lease");
    for (Session session : sessions) {
      if (!session.confirmed.isEmpty()
          && !map(session.node).entries().keySet().containsAll(session.confirmed)
          && session.lasts()) {
        errors.add(session.node + " lacks an entry whose lease is current");
      }
    }
    for (Session session : sessions.stream().filter(Session::lasts).limit(1).toList()) {
      session.lease.close();
      awaitGone(bases, session::equals, Duration.ofSeconds(1), "the close of its lease");
    }
  }

  private void awaitGone(List<String> nodes, Predicate<Session> of, Duration time, String what) {
    if (!swarm.advanceUntil(
        () ->
            nodes.stream()
                .flatMap(node -> map(node).entries().keySet().stream())
                .map(owners::get)
                .noneMatch(of),
        time)) {
      errors.add("an entry outlives " + what + " at " + swarm.elapsed());
    }
  }

  Set<String> violations() {
    return errors;
  }
}
