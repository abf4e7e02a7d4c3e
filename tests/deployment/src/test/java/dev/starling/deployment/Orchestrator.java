package dev.starling.deployment;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import picocli.CommandLine;

/**
 * Runs the steps of one seed and lets the {@link Checker} judge the history. The exit code is 0 if
 * it finds nothing, 1 if it does, and 2 for a wrong command line. Needs a network namespace of its
 * own.
 *
 * <p>The seed decides the steps and the choices within them. It does not decide the timing of the
 * processes, so a failure may need several runs to recur.
 */
final class Orchestrator {
  private Orchestrator() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    Options options = new Options();
    CommandLine line = new CommandLine(options).setCaseInsensitiveEnumValuesAllowed(true);
    try {
      line.parseArgs(arguments);
      if (options.quorumSize && (options.counter || options.devices)) {
        throw new CommandLine.ParameterException(
            line, "--quorum-size refuses the locks of --counter and --devices");
      }
      if (options.spring && (options.from != null || options.quorumSize)) {
        throw new CommandLine.ParameterException(
            line, "--spring cannot be combined with --from or --quorum-size");
      }
      if (options.services
          && !(options.spring
              && !options.steps.isEmpty()
              && options.steps.stream().allMatch(Step::fitsServices))) {
        throw new CommandLine.ParameterException(
            line,
            "--services needs --spring, and --steps among "
                + Arrays.stream(Step.values()).filter(Step::fitsServices).toList());
      }
      if (options.bookings && (!options.spring || options.services || options.minutes < 1)) {
        throw new CommandLine.ParameterException(
            line, "--bookings needs --spring and at least one minute, and excludes --services");
      }
      if (options.devices && options.from != null) {
        throw new CommandLine.ParameterException(line, "--devices cannot be combined with --from");
      }
    } catch (CommandLine.ParameterException e) {
      System.err.println(e.getMessage());
      System.exit(2);
    }
    if (options.help) {
      line.usage(System.out);
      return;
    }
    Runtime.getRuntime().addShutdownHook(new Thread(Orchestrator::killDescendants));
    Path file = options.check == null ? run(options, String.join(" ", arguments)) : options.check;
    Verdict verdict = Checker.judge(History.read(file));
    System.out.println(verdict);
    System.exit(verdict.violations().isEmpty() ? 0 : 1);
  }

  private static void killDescendants() {
    ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
  }

  /** Returns the file of the history. The logs of the instances are beside it. */
  private static Path run(Options options, String arguments)
      throws IOException, InterruptedException {
    Path parent = Files.createDirectories(options.out).toAbsolutePath();
    Path directory = Files.createTempDirectory(parent, "deployment-" + options.seed + "-");
    Path file = directory.resolve("history");
    System.out.println("seed " + options.seed + ", history in " + file);
    if (options.devices) {
      DevicesExample.compile(directory);
    }
    SplittableRandom seeds = new SplittableRandom(options.seed);
    List<Step> plan = plan(options, new Random(seeds.nextLong()));
    try (History history = new History(file);
        Fleet fleet = new Fleet(options, directory, history)) {
      history.add(
          "begin",
          Event.seconds(options.leaseMillis * 1_000),
          Event.seconds(options.maxGapMillis * 1_000),
          arguments);
      if (options.cpuPercent > 0 && plan.stream().allMatch(s -> s.kind() == Step.Kind.ROLLOUT)) {
        history.add("calm");
      }
      if (options.bookings) {
        BookingRun.run(options, fleet, history, new Random(seeds.nextLong()));
        return file;
      }
      try (Writers writers = new Writers(fleet, history, new Random(seeds.nextLong()));
          Shop shop = options.services ? openShop(fleet, history, seeds.nextLong()) : null) {
        fleet.found();
        if (shop != null) {
          fleet.turnTo(SpringExample.ORDERS);
          fleet.found();
          shop.inspectCaches(); // Also fills them, so that each change can leave one stale.
        }
        writers.awaitAgreement();
        int done = 0;
        for (Step step : plan) {
          if (shop != null) {
            fleet.turnTo(done++ % 2 == 0 ? SpringExample.ORDERS : SpringExample.INVOICES);
          }
          if (options.devices) {
            fleet.awaitShardOwners();
          }
          System.out.println(history.nowMicros() / 1_000_000 + " s: " + step);
          step.run(new Stage(options, fleet, history, writers, new Random(seeds.nextLong())));
          if (shop != null) {
            shop.inspectCaches();
          }
        }
        fleet.awaitLeader(fleet.all());
        if (options.spring) {
          // The last run of a rollout may begin after its end, and each job must run again.
          Thread.sleep(Ledgers.PERIOD.plusSeconds(3).toMillis());
        }
        if (shop != null) {
          shop.awaitShipments();
        }
        if (options.devices) {
          fleet.expectBalance();
        }
        history.add("end");
      } catch (AssertionError e) {
        history.add("gave-up", e.getMessage());
        if (options.from == null) {
          fleet.all().forEach(instance -> instance.probe("voters"));
        }
      }
      if (options.spring) {
        Ledgers.addTo(history, directory);
      }
    }
    return file;
  }

  private static Shop openShop(Fleet fleet, History history, long seed) throws IOException {
    history.add("services");
    return new Shop(fleet, history, new Database(), new Random(seed));
  }

  /** Alternates rollouts and faults. Each fault occurs once before any occurs again. */
  private static List<Step> plan(Options options, Random random) {
    if (!options.steps.isEmpty()) {
      return options.steps;
    }
    List<Step> rollouts = steps(Step.Kind.ROLLOUT);
    List<Step> faults = new ArrayList<>(steps(Step.Kind.FAULT));
    if (options.hasDisks()) {
      faults.addAll(steps(Step.Kind.FAULT_WITH_DISKS));
    }
    if (options.quorumSize) {
      // An open set of voters is safe in a partition only while there are three instances.
      faults.retainAll(List.of(Step.FREEZE, Step.PARTITION, Step.POWER_FAILURE));
    }
    List<Step> plan = new ArrayList<>();
    for (int i = 0; i < options.rollouts; i++) {
      if (i % faults.size() == 0) {
        Collections.shuffle(faults, random);
      }
      plan.add(rollouts.get(random.nextInt(rollouts.size())));
      plan.add(faults.get(i % faults.size()));
    }
    return plan;
  }

  private static List<Step> steps(Step.Kind kind) {
    return Arrays.stream(Step.values()).filter(step -> step.kind() == kind).toList();
  }
}
