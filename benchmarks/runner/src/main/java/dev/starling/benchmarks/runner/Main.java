package dev.starling.benchmarks.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code benchmarks/run}. */
@Command(
    name = "benchmarks/run",
    usageHelpAutoWidth = true,
    description = {
      "Runs Starling and its peers side by side on the loopback interface, and prints a table.",
      "A complete run also writes it into docs/reference/performance.md, and appends its"
          + " figures to benchmarks/history.tsv."
    })
final class Main implements Callable<Integer> {
  private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss");

  @Option(
      names = "--rows",
      split = ",",
      paramLabel = "ROW",
      description = "What to measure (default: everything): ${COMPLETION-CANDIDATES}.")
  private Set<Row> rows = EnumSet.allOf(Row.class);

  @Option(
      names = "--contenders",
      split = ",",
      paramLabel = "NAME",
      description = "Libraries to measure (default: all): ${COMPLETION-CANDIDATES}.")
  private Set<Contender> contenders = EnumSet.allOf(Contender.class);

  @Option(
      names = "--pairs",
      defaultValue = "5",
      paramLabel = "N",
      description =
          "Processes, or pairs of them, for each figure (default: ${DEFAULT-VALUE})."
              + " If N is above 1, rows that are sensitive to noise get 3N samples.")
  private int pairs;

  @Option(
      names = "--retry-minutes",
      defaultValue = "60",
      paramLabel = "N",
      description =
          "Total time for repeating measurements that the host of a virtual machine has"
              + " disturbed (default: ${DEFAULT-VALUE}). --short and --quick repeat nothing.")
  private int retryMinutes;

  @Option(
      names = "--short",
      description =
          "For daily use: one pair with less work, in under 15 minutes; no table written. Unless"
              + " you name them, omits cluster-of-9, swarm-of-300, simulation, map-access, writes,"
              + " majority-write, restart-and-join,"
              + " starling-c1, starling-warm, pekko-map, and pekko in the rows on messages and clusters.")
  private boolean brief;

  @Option(
      names = "--quick",
      description = "Only check that everything runs: one pair, small numbers, no table written.")
  private boolean quick;

  @Option(
      names = "--java",
      paramLabel = "HOME",
      description = "The JDK that runs the contenders; default: the one on the path.")
  private @Nullable Path javaHome;

  @Option(names = "--help", usageHelp = true, description = "Prints this.")
  boolean help;

  @Option(names = "--root", hidden = true, required = true)
  private Path root = Path.of(".");

  @Spec private CommandSpec spec = CommandSpec.create();

  private final Measurements measurements = new Measurements();
  private final List<String> skipped = new ArrayList<>();
  private final List<String> failed = new ArrayList<>();

  /**
   * The highest steal time of the disturbed results in the report, in percent, by row and
   * contender.
   */
  private final Map<String, Long> disturbed = new LinkedHashMap<>();

  /** The total CPU time of the reported attempts. Excludes discarded attempts. */
  private CpuTimes keptTimes = CpuTimes.NONE;

  public static void main(String[] arguments) {
    System.exit(
        new CommandLine(new Main()).setCaseInsensitiveEnumValuesAllowed(true).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    Path java = java();
    Effort effort = effort();
    if (retryMinutes < 0 || retryMinutes > 1_000) {
      throw usage("--retry-minutes is 0 to 1000, got " + retryMinutes);
    }
    Path benchmarks = root.resolve("benchmarks");
    String loadBefore = Machine.load();
    // Read now, because this run changes the documentation.
    String commit = Machine.commit(root);
    Commands commands = new Commands(benchmarks, java);
    Retries retries =
        new Retries(Duration.ofMinutes(quick || brief ? 0 : retryMinutes), System::nanoTime);
    History history = History.read(benchmarks.resolve("history.tsv"));
    try (Bench bench = new Bench(commands, effort, benchmarks.resolve("target/last-run"))) {
      for (Row row : selectedRows()) {
        measure(bench, commands, row, effort, retries);
      }
      if (bench.sharedLoopback()) {
        skipped.add(
            "skipped: the separate network, because rights or util-linux and iproute2 are missing;"
                + " the traffic includes everything on the loopback interface");
      }
    }
    Report report = new Report(measurements);
    String head = head(java, benchmarks, effort, loadBefore) + disturbances();
    System.out.println("\n" + head + "\n" + report.full());
    skipped.forEach(System.out::println);
    failed.forEach(System.out::println);
    if (!quick) {
      printRegressions(history);
    }
    if (keptTimes.isDisturbed()) {
      System.out.printf(
          "not reliable, and not written: the host took more than %d %% of the processor time%n",
          CpuTimes.MAX_PERCENT_STOLEN);
    } else if (isComplete()) {
      Page.write(
          root.resolve("docs/reference/performance.md"),
          head + unmeasured() + "\n" + report.full());
      History.append(
          benchmarks.resolve("history.tsv"),
          LocalDate.now(ZoneOffset.UTC).toString(),
          commit,
          Machine.processor(),
          measurements);
      System.out.println("written: docs/reference/performance.md and benchmarks/history.tsv");
    }
    return failed.isEmpty() ? 0 : 1;
  }

  private void printRegressions(History history) {
    List<String> regressions = history.regressions(measurements, Machine.processor());
    regressions.forEach(System.out::println);
    if (brief && !regressions.isEmpty()) {
      System.out.println(
          "--short is noisy; to confirm a result, measure that row again without --short");
    }
  }

  Effort effort() {
    if (pairs < 1 || pairs > 100) {
      throw usage("--pairs is 1 to 100, got " + pairs);
    }
    if (Stream.of("--pairs", "--short", "--quick").filter(this::isGiven).count() > 1) {
      throw usage("use only one of --pairs, --short and --quick");
    }
    return quick ? Effort.quick() : brief ? Effort.brief() : Effort.full(pairs);
  }

  Set<Row> selectedRows() {
    return brief && !isGiven("--rows")
        ? EnumSet.complementOf(
            EnumSet.of(
                Row.CLUSTER_OF_9,
                Row.SWARM_OF_300,
                Row.SIMULATION,
                Row.MAP_ACCESS,
                Row.MAJORITY_WRITE,
                Row.RESTART_AND_JOIN,
                Row.WRITES))
        : rows;
  }

  Set<Contender> selectedContenders(Row row) {
    if (!brief || isGiven("--contenders")) {
      return contenders;
    }
    EnumSet<Contender> omitted =
        EnumSet.of(Contender.STARLING_C1, Contender.STARLING_WARM, Contender.PEKKO_MAP);
    if (row.kind() == Kind.CLUSTER || row.kind() == Kind.MESSAGES) {
      omitted.add(Contender.PEKKO); // Its starts, failovers and warm-ups take three minutes.
    }
    return EnumSet.complementOf(omitted);
  }

  private boolean isGiven(String option) {
    return spec.commandLine().getParseResult().hasMatchedOption(option);
  }

  /**
   * Measures all contenders in turn, and repeats that for each pair. A contender that fails once is
   * tried again with the next pair.
   */
  private void measure(Bench bench, Commands commands, Row row, Effort effort, Retries retries)
      throws InterruptedException {
    Set<Contender> running = EnumSet.noneOf(Contender.class);
    for (Contender contender : selectedContenders(row)) {
      if (row.suits(contender) && commands.canRun(contender)) {
        running.add(contender);
      } else if (row.suits(contender)) {
        skipped.add("skipped: " + row + ", " + contender.title() + ", which is not installed");
      }
    }
    int rounds = running.stream().mapToInt(each -> effort.pairs(row, each)).max().orElse(0);
    for (int pair = 1; pair <= rounds; pair++) {
      for (Contender contender : running) {
        int repetitions = effort.pairs(row, contender);
        if (pair > repetitions) {
          continue;
        }
        try {
          String number = pair + "/" + repetitions;
          retries.measure(
              () -> attempt(bench, row, contender, number), best -> keep(row, contender, best));
        } catch (MeasurementException | IOException e) {
          failed.add("failed: " + row + ", " + contender.title() + ": " + e.getMessage());
        }
      }
    }
  }

  private void keep(Row row, Contender contender, Retries.Attempt attempt) {
    measurements.addAll(attempt.figures());
    keptTimes = keptTimes.plus(attempt.times());
    if (attempt.times().isDisturbed()) {
      disturbed.merge(row + " of " + contender.title(), attempt.times().percentStolen(), Math::max);
    }
  }

  /** Measures once, and prints the figures. */
  private static Retries.Attempt attempt(Bench bench, Row row, Contender contender, String number)
      throws IOException, MeasurementException, InterruptedException {
    Measurements figures = new Measurements();
    CpuTimes start = CpuTimes.now();
    bench.measure(row, contender, figures);
    Retries.Attempt attempt = new Retries.Attempt(figures, CpuTimes.now().since(start));

    StringBuilder line = new StringBuilder(LocalTime.now(ZoneOffset.UTC).format(TIME));
    line.append(" %s %s %s".formatted(row, number, contender.title()));
    for (Metric metric : row.metrics()) {
      line.append(' ').append(Numbers.format(figures.all(metric, contender).get(0)));
      line.append(' ').append(metric.unit());
    }
    if (attempt.times().isDisturbed()) {
      line.append(
          " (the host took %d %% of the processor time)"
              .formatted(attempt.times().percentStolen()));
    }
    System.err.println(line);
    return attempt;
  }

  /**
   * Returns whether every row was measured for Starling. The table shows a dash where another
   * library has failed. A machine may be too small for large swarms.
   */
  private boolean isComplete() {
    return !quick
        && !brief
        && skipped.isEmpty()
        && rows.stream().allMatch(row -> row.kind() == Kind.LARGE || isMeasured(row))
        && rows.size() == Row.values().length
        && contenders.size() == Contender.values().length;
  }

  private String disturbances() {
    String rowsWithSteal =
        disturbed.entrySet().stream()
            .map(each -> "%s (%d %%)".formatted(each.getKey(), each.getValue()))
            .collect(Collectors.joining("; "));
    return disturbed.isEmpty()
        ? ""
        : "\n**Disturbed** by the host, with the highest steal time: " + rowsWithSteal + ".\n";
  }

  private String unmeasured() {
    return selectedRows().stream()
        .filter(row -> !isMeasured(row))
        .map(row -> "\n**Failed** on this machine: " + row.metrics().get(0).title() + ".\n")
        .collect(Collectors.joining());
  }

  private boolean isMeasured(Row row) {
    return !measurements.all(row.metrics().get(0), Contender.STARLING).isEmpty();
  }

  private String head(Path java, Path benchmarks, Effort effort, String loadBefore)
      throws IOException, InterruptedException {
    return """
    %s, %s. %s; %s.
    Load average before: %s; after: %s. Processor time taken by the host: %d %%.
    %s; OTP %s; %s.
    """
        .formatted(
            LocalDate.now(ZoneOffset.UTC),
            effort.pairs() == 1 ? "1 pair" : effort.pairs() + " pairs",
            Machine.processor(),
            Machine.system(),
            loadBefore,
            Machine.load(),
            keptTimes.percentStolen(),
            Machine.jdk(java),
            Machine.otp(),
            String.join(", ", Machine.peers(benchmarks)));
  }

  private Path java() {
    Path home = javaHome != null ? javaHome : Path.of(System.getProperty("java.home"));
    Path java = home.resolve("bin/java");
    if (!Files.isExecutable(java)) {
      throw usage("--java must be the folder of a JDK with bin/java, got " + home);
    }
    return java;
  }

  private CommandLine.ParameterException usage(String message) {
    return new CommandLine.ParameterException(new CommandLine(this), message);
  }
}
