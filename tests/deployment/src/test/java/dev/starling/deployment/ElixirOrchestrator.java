package dev.starling.deployment;

import dev.starling.beam.support.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes three JVM nodes and two Elixir applications through rollouts and faults, and lets {@link
 * ElixirRules} judge the history. Each fault hits the application that runs the singleton, or its
 * JVM node. Needs a network namespace of its own.
 *
 * <p>Arguments: the steps, separated by commas, and optionally the jar of the first JVM nodes.
 */
final class ElixirOrchestrator {
  enum Step {
    ROLL_JVMS,
    ROLL_APPS,
    /** Under the same name, and without its data. */
    ROLL_ONE_JVM,
    KILL_JVM,
    KILL_APP,
    FREEZE_JVM,
    FREEZE_APP,
    CUT_JVM,
    CUT_APP,
    /** The application and its JVM node reach only each other. */
    CUT_BOTH,
    /** As {@link #CUT_APP}, but the firewall resets connections. */
    RESET_APP
  }

  /** Longer than each lease. */
  private static final Duration FAULT = Duration.ofSeconds(22);

  private static final Path PACKAGE = Path.of("../../modules/elixir/lib");

  private final ElixirFleet fleet;
  private final History history;

  private ElixirOrchestrator(ElixirFleet fleet, History history) {
    this.fleet = fleet;
    this.history = history;
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    List<Step> steps = Stream.of(arguments[0].split(",", -1)).map(Step::valueOf).toList();
    Runnable killAll =
        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    Runtime.getRuntime().addShutdownHook(new Thread(killAll));
    Path parent = Files.createDirectories(Path.of("target")).toAbsolutePath();
    Path directory = Files.createTempDirectory(parent, "elixir-");
    Path file = directory.resolve("history");
    System.out.println("history in " + file);
    compilePackage(directory);
    try (History history = new History(file);
        ElixirFleet fleet = new ElixirFleet(directory, history)) {
      try {
        new ElixirOrchestrator(fleet, history)
            .run(steps, arguments.length > 1 ? Path.of(arguments[1]) : null);
      } catch (AssertionError e) {
        history.add("gave-up", e.getMessage());
      }
    }
    Verdict verdict = ElixirRules.judge(History.read(file));
    System.out.println(verdict);
    Files.writeString(directory.resolve("verdict"), verdict + "\n");
    System.exit(verdict.violations().isEmpty() ? 0 : 1);
  }

  private static void compilePackage(Path directory) throws IOException {
    List<String> command = new ArrayList<>(List.of("elixirc", "-o", directory.toString()));
    try (Stream<Path> files = Files.walk(PACKAGE)) {
      files.map(Path::toString).filter(name -> name.endsWith(".ex")).forEach(command::add);
    }
    Command.run(command.toArray(String[]::new));
  }

  private void run(List<Step> steps, @Nullable Path earlier)
      throws IOException, InterruptedException {
    for (int i = 0; i < 3; i++) {
      fleet.startJvm(fleet.unused(), earlier);
    }
    fleet.awaitReady();
    Instance first = fleet.startApp();
    fleet.startApp();
    fleet.awaitCalm();
    if (!first.ask("fill").join().equals("ok")) {
      throw new AssertionError("the data cannot be stored");
    }
    fleet.apps.forEach(app -> app.probe("filled"));
    history.add("calm");
    for (Step step : steps) {
      history.add("step", step);
      take(step);
      fleet.awaitCalm();
      history.add("calm");
    }
    fleet.apps.forEach(app -> app.ask("reads").join());
    history.add("end");
  }

  private void take(Step step) throws IOException, InterruptedException {
    Instance app = fleet.holder();
    Instance jvm = fleet.jvmOf(app);
    switch (step) {
      case ROLL_JVMS -> {
        for (Instance old : List.copyOf(fleet.jvms)) {
          fleet.startJvm(fleet.unused(), null);
          fleet.awaitReady();
          fleet.stop(old, "TERM");
        }
      }
      case ROLL_APPS -> {
        for (Instance old : List.copyOf(fleet.apps)) {
          fleet.startApp().probe("filled");
          fleet.stop(old, "TERM");
        }
      }
      case ROLL_ONE_JVM -> {
        fleet.stop(jvm, "TERM");
        fleet.startJvm(jvm.identity(), null);
      }
      case KILL_JVM -> {
        fleet.stop(jvm, "KILL");
        fleet.startJvm(fleet.unused(), null);
      }
      case KILL_APP -> {
        fleet.stop(app, "KILL");
        fleet.startApp().probe("filled");
      }
      case FREEZE_JVM -> freeze(jvm);
      case FREEZE_APP -> freeze(app);
      case CUT_JVM -> cut(Network.Firewall.DROP, jvm);
      case CUT_APP -> cut(Network.Firewall.DROP, app);
      case CUT_BOTH -> cut(Network.Firewall.DROP, app, jvm);
      case RESET_APP -> cut(Network.Firewall.RESET, app);
    }
  }

  private static void freeze(Instance instance) throws InterruptedException {
    instance.signal("STOP");
    Thread.sleep(FAULT.toMillis());
    instance.signal("CONT");
  }

  private void cut(Network.Firewall firewall, Instance... group) throws InterruptedException {
    history.add("cut", (Object[]) group);
    fleet.network.isolate(List.of(group), firewall);
    Thread.sleep(FAULT.toMillis());
    fleet.network.heal();
    history.add("healed");
  }
}
