package dev.starling.compat.stops;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Role;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;
import dev.starling.swarm.Lease;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/**
 * A worker leads, and books orders for as long as it holds a lock. It ends with seconds of orders
 * and publications waiting. The office has sent them, and takes over its job.
 */
final class OfficeTrial {
  /** More than half of the 6 s for which a stop lets the program finish. */
  private static final int ORDERS = 45;

  private static final int PUBLICATIONS = 20;
  private static final long WORK_MILLIS = 100;
  private static final String WORKER = Site.fullName("worker");

  private OfficeTrial() {}

  /** Works through numbered items, and keeps the next number in the shared data. */
  private static void lead(Site site, Swarm node, String name) {
    SharedMap<String, Integer> progress = node.map("progress", String.class, Integer.class);
    node.topology()
        .whileCommander(term -> {
          while (term.isCurrent() && !Thread.currentThread().isInterrupted()) {
            int item = progress.get("next").orElse(0);
            site.note("items", item);
            progress.put("next", item + 1).toCompletableFuture().join();
            site.note(name + "-leads", item);
            Site.pause(20);
          }
        });
  }

  /** The program of the worker. */
  static void work(Site site, Swarm node) throws InterruptedException {
    node.connect(Site.fullName("office")).toCompletableFuture().join();
    site.await("readiness", () -> node.readiness().isReady());
    node.topology().promote(WORKER, Role.COMMANDER).toCompletableFuture().join();
    site.await("the lead", () -> node.topology().role() == Role.COMMANDER);
    lead(site, node, "worker");
    Lease lease = node.lock("ledger").acquire(Duration.ofMinutes(1));
    AtomicBoolean isActive = new AtomicBoolean(true);
    lease.onLost(why -> {
      isActive.set(false);
      lease.close();
    });
    node.comms()
        .onMessage(order -> {
          if (!isActive.get()) {
            throw new IllegalStateException("this is not the active instance");
          }
          Site.pause(WORK_MILLIS);
          site.note("booked", order.body().as(Integer.class));
        });
    node.topic("news", Integer.class)
        .subscribe(number -> {
          Site.pause(WORK_MILLIS);
          site.note("read", number);
        });
    site.note("worker-started", "");
  }

  static List<Harm> run(Site site, Swarm office, Ending ending)
      throws IOException, InterruptedException {
    List<CompletableFuture<SendOutcome>> outcomes = new ArrayList<>();
    try (Program worker = new Program(site, "worker", ending)) {
      site.awaitLine("worker-started");
      site.awaitLine("worker-leads");
      site.await("the subscriber", () -> office.topics().containsKey("news"));
      site.await("the new leader", () -> office.topology().role() != Role.COMMANDER);
      lead(site, office, "office");
      for (int i = 0; i < ORDERS; i++) {
        var order = office.comms().send(WORKER, Value.of(i), Priority.CRITICAL);
        outcomes.add(order.completion().toCompletableFuture());
      }
      IntStream.range(0, PUBLICATIONS)
          .mapToObj(i -> office.topic("news", Integer.class).publish(i, Priority.CRITICAL))
          .toList()
          .forEach(receipt -> receipt.toCompletableFuture().join());
      site.awaitLine("booked");
      worker.end();
    }
    site.awaitLine("office-leads");
    office.close();
    return harms(site, outcomes);
  }

  private static List<Harm> harms(Site site, List<CompletableFuture<SendOutcome>> outcomes) {
    List<String> booked = site.lines("booked");
    List<String> delivered =
        IntStream.range(0, ORDERS)
            .filter(i -> isDelivered(outcomes.get(i)))
            .mapToObj(Integer::toString)
            .toList();
    List<String> read = site.lines("read");
    List<String> items = site.lines("items");
    return List.of(
        new Harm(
            "handler under a lease",
            booked.size(),
            Harm.missing(delivered, booked),
            Harm.repeatsIn(booked),
            Harm.missing(booked, delivered)),
        new Harm(
            "subscriber",
            read.size(),
            Harm.missing(numbers(PUBLICATIONS), read),
            Harm.repeatsIn(read),
            0),
        new Harm(
            "job of the leader",
            items.size(),
            Harm.missing(numbers(Integer.parseInt(items.get(items.size() - 1))), items),
            Harm.repeatsIn(items),
            0));
  }

  private static boolean isDelivered(CompletableFuture<SendOutcome> outcome) {
    return SendOutcome.DELIVERED.equals(outcome.exceptionally(failure -> null).getNow(null));
  }

  private static List<String> numbers(int count) {
    return IntStream.range(0, count).mapToObj(Integer::toString).toList();
  }
}
