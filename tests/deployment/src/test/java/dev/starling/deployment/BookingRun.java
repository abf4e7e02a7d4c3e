package dev.starling.deployment;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * Runs {@code examples/bookings} through rollouts and faults in turn, for a given time.
 *
 * <p>A process that is replaced every few minutes shows no leak. After a third of the time, one
 * instance is therefore no longer stopped or killed, and its {@link Usage} is recorded.
 */
final class BookingRun {
  /** Those that give the instances new names, as a Deployment does. */
  private static final List<Step> ROLLOUTS = List.of(Step.SURGE, Step.BLUE_GREEN);

  private static final List<Step> FAULTS =
      List.of(
          Step.CRASH,
          Step.CRASH,
          Step.FREEZE,
          Step.PARTITION,
          Step.LONG_PARTITION,
          Step.SCALE,
          Step.REPLACE_UNREACHABLE);

  private final Options options;
  private final Fleet fleet;
  private final History history;
  private final Random random;
  private final BookingClients clients;
  private final List<Step> nextFaults = new ArrayList<>();

  private BookingRun(
      Options options, Fleet fleet, History history, Random random, BookingClients clients) {
    this.options = options;
    this.fleet = fleet;
    this.history = history;
    this.random = random;
    this.clients = clients;
  }

  static void run(Options options, Fleet fleet, History history, Random random)
      throws IOException, InterruptedException {
    fleet.turnTo(SpringExample.BOOKINGS);
    try {
      fleet.found();
      fleet.awaitVoters();
      try (BookingClients clients = new BookingClients(fleet, history, random)) {
        clients.awaitAgreement();
        new BookingRun(options, fleet, history, random, clients).runSteps();
        clients.finish();
      }
      history.add("end");
    } catch (AssertionError e) {
      history.add("gave-up", e.getMessage());
      fleet.all().forEach(instance -> instance.probe("voters"));
    }
  }

  private void runSteps() throws IOException, InterruptedException {
    if (!options.steps.isEmpty()) {
      for (Step step : options.steps) {
        run(step);
      }
      return;
    }
    long micros = TimeUnit.MINUTES.toMicros(options.minutes);
    long beginMicros = history.nowMicros();
    runUntil(beginMicros + micros / 3);
    Instance spared = fleet.all().get(0);
    fleet.spare(spared);
    clients.sample(spared);
    runUntil(beginMicros + micros);
  }

  /** Each fault of the list occurs before the list begins again. */
  private void runUntil(long endMicros) throws IOException, InterruptedException {
    while (history.nowMicros() < endMicros) {
      if (nextFaults.isEmpty()) {
        nextFaults.addAll(FAULTS);
        Collections.shuffle(nextFaults, random);
      }
      run(ROLLOUTS.get(random.nextInt(ROLLOUTS.size())));
      if (history.nowMicros() < endMicros) {
        run(nextFaults.remove(0));
      }
    }
  }

  private void run(Step step) throws IOException, InterruptedException {
    System.out.printf(
        "%d s, %d bookings answered: %s%n",
        history.nowMicros() / 1_000_000, clients.finished(), step);
    step.run(new Stage(options, fleet, history, clients, new Random(random.nextLong())));
  }
}
