package dev.starling.deployment;

import dev.starling.beam.support.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * All who use {@code examples/bookings}. After each step, it records {@code recovered PROBLEM...}
 * with what the instances report. {@link BookingRules} and {@link UsageRules} judge the events.
 */
final class BookingClients implements Clients, AutoCloseable {
  private static final Duration PROBLEMS_END_WITHIN = Duration.ofSeconds(45);
  private static final long AUDIT_SECONDS = 7;
  private static final long SAMPLE_SECONDS = 13;

  private final Fleet fleet;
  private final History history;
  private final BoxOffice office;
  private final List<Customer> customers = new ArrayList<>();
  private final List<Future<?>> shopping = new ArrayList<>();
  private final List<Future<?>> timers = new ArrayList<>();
  private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(6);
  private Set<String> problems = Set.of();
  private boolean flag;

  /** Starts three customers of a tenant that asks for more than its limit, and one of another. */
  BookingClients(Fleet fleet, History history, Random random) {
    this.fleet = fleet;
    this.history = history;
    office = new BoxOffice(fleet, history);
    history.add("bookings", BookingApi.LIMIT);
    for (int i = 0; i < 3; i++) {
      customers.add(new Customer("busy", 200, fleet, history, office, random.nextLong()));
    }
    customers.add(new Customer("calm", 600, fleet, history, office, random.nextLong()));
    customers.forEach(customer -> shopping.add(threads.submit(customer)));
    timers.add(threads.scheduleWithFixedDelay(office::audit, 0, AUDIT_SECONDS, TimeUnit.SECONDS));
  }

  /** Records the {@link Usage} of an instance from now on. */
  void sample(Instance instance) {
    Runnable sample =
        () -> {
          String usage = instance.ask("usage").join();
          if (!usage.startsWith(Service.FAILED)) {
            history.add("usage", usage);
          }
        };
    timers.add(threads.scheduleWithFixedDelay(sample, 0, SAMPLE_SECONDS, TimeUnit.SECONDS));
  }

  /** Returns how many bookings have a final answer. */
  int finished() {
    return customers.stream().mapToInt(Customer::finished).sum();
  }

  @Override
  public void awaitAgreement() {
    fleet.awaitVoters();
    List<Integer> before = customers.stream().map(Customer::finished).toList();
    for (int i = 0; i < customers.size(); i++) {
      Customer customer = customers.get(i);
      int next = before.get(i) + 1;
      Await.until("each customer books again", Fleet.PATIENCE, () -> customer.finished() > next);
    }
    awaitFlag();
    flag = !flag;
    Await.until(
        "the flag is set",
        Fleet.PATIENCE,
        () ->
            BookingApi.put(fleet.serving().get(0), "/flags/probe/" + flag).status()
                == BookingApi.OK);
    awaitFlag();
    problems = lastingProblems();
    history.add("recovered", String.join(" ", problems));
    if (timers.stream().anyMatch(Future::isDone)) {
      throw new AssertionError("the audit or the sampling has failed");
    }
  }

  private void awaitFlag() {
    String expected = flag ? "[\"probe\"]" : "[]";
    for (Instance instance : fleet.all()) {
      Await.until(
          instance + " has the flags " + expected,
          Fleet.PATIENCE,
          () -> BookingApi.get(instance, "/flags").body().equals(expected));
    }
  }

  /** Gives new problems some time to end. */
  private Set<String> lastingProblems() {
    long endNanos = System.nanoTime() + PROBLEMS_END_WITHIN.toNanos();
    Await.until(
        "the problems end, or their time is up",
        Fleet.PATIENCE,
        () -> problems.containsAll(reportedProblems()) || System.nanoTime() - endNanos > 0);
    return reportedProblems();
  }

  private Set<String> reportedProblems() {
    Set<String> reported = new TreeSet<>();
    fleet.all().forEach(one -> reported.addAll(List.of(one.probe("problems").split(" ", -1))));
    reported.remove("");
    return reported;
  }

  /** Waits until each booking has its final answer, and each show is closed and read. */
  void finish() {
    customers.forEach(Customer::stop);
    Await.until(
        "the customers end", Fleet.PATIENCE, () -> shopping.stream().allMatch(Future::isDone));
    Await.until("the job closes all shows", Fleet.PATIENCE, office::isDone);
  }

  @Override
  public void close() throws InterruptedException {
    threads.shutdownNow();
    // A call cannot be interrupted, and records its end.
    threads.awaitTermination(1, TimeUnit.MINUTES);
  }
}
