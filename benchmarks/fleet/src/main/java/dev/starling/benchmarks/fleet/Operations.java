package dev.starling.benchmarks.fleet;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Takes a moving fleet through an import, edits of its rights, a rollout and crashes. */
final class Operations {
  private interface Step {
    void run() throws IOException, InterruptedException;
  }

  private final Fleet fleet;
  private final Options options;
  private boolean hasFailed;

  private Operations(Fleet fleet, Options options) {
    this.fleet = fleet;
    this.options = options;
  }

  static void run(Options options) throws IOException, InterruptedException {
    try (Fleet fleet = new Fleet(options, new Certificates(options))) {
      new Operations(fleet, options).runSteps();
    }
  }

  private void runSteps() throws IOException, InterruptedException {
    fleet.bases.forEach(Base::awaitReady);
    fleet.askAll("probe");
    System.out.println(
        "| work | s | longest wait for a base, ms | new feeds | changes of leader | suspicions among bases | live heap, MB |");
    System.out.println("| --- | --- | --- | --- | --- | --- | --- |");
    step("all vehicles connect", null, fleet::join);
    fleet.vehicles.moveEvery(Duration.ofSeconds(30));
    step(
        "an import reaches all",
        0,
        () -> {
          fleet.bases.get(0).ask("import " + options.keys() + " 2");
          fleet.vehicles.awaitEach("the import", Vehicle::hasSecondImport);
        });
    step("one line of rights changes", 1, () -> grant(1, "tag:one"));
    step("all lines change", options.vehicles(), () -> grant(options.vehicles(), "tag:all"));
    step(
        "a rollout",
        null,
        () -> {
          for (Base base : fleet.bases) {
            base.stop();
            base.startAgain();
            base.ask("probe");
            fleet.awaitAll();
          }
        });
    if (options.bases() > 1) {
      step(
          "a base is killed, and returns",
          null,
          () -> {
            fleet.bases.get(0).kill();
            fleet.bases.get(0).startAgain();
            fleet.bases.get(0).ask("probe");
            fleet.awaitAll();
          });
    }
    step(
        "all bases are killed, and return",
        null,
        () -> {
          fleet.vehicles.holdDialsAfter(() -> fleet.bases.forEach(Base::kill));
          for (Base base : fleet.bases) {
            base.launch(List.of());
          }
          fleet.vehicles.dialWhenListening();
          fleet.askAll("probe");
          fleet.bases.forEach(Base::awaitReady);
          fleet.awaitAll();
        });
    fleet.verify();
    System.out.println("Each base has all writes of the vehicles.");
    if (hasFailed) {
      throw new IllegalStateException(
          "an import or an edit has disturbed the bases or other feeds");
    }
  }

  private void grant(int count, String grant) throws IOException, InterruptedException {
    fleet.writeRights(count, grant);
    Devices.await(
        "the new grants",
        () -> fleet.vehicles.sum(it -> it.grants.contains(grant) ? 1 : 0) == count);
    fleet.awaitAll();
  }

  /**
   * Prints one row.
   *
   * @param expectedFeeds null if connections begin or end, so that bases and feeds may be disturbed
   */
  private void step(String title, @Nullable Integer expectedFeeds, Step step)
      throws IOException, InterruptedException {
    List.of("wait", "leaders", "suspicions")
        .forEach(fleet::askAll); // Each answer starts a new count.
    long feedsBefore = fleet.vehicles.sum(vehicle -> vehicle.feeds);
    long start = System.nanoTime();
    step.run();
    double seconds = (System.nanoTime() - start) / 1e9;
    long feeds = fleet.vehicles.sum(vehicle -> vehicle.feeds) - feedsBefore;
    long leaders = fleet.askAll("leaders").getMax();
    long suspicions = fleet.askAll("suspicions").getSum();
    hasFailed |= expectedFeeds != null && (feeds != expectedFeeds || leaders + suspicions > 0);
    System.out.printf(
        Locale.ROOT,
        "| %s | %.1f | %,d | %,d | %d | %d | %d |%n",
        title,
        seconds,
        fleet.askAll("wait").getMax(),
        feeds,
        leaders,
        suspicions,
        fleet.askAll("heap").getMax() / 1_000_000);
  }
}
