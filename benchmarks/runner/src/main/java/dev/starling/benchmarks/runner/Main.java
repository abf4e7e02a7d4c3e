package dev.starling.benchmarks.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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
    description =
        "Runs Starling and its peers side by side on the loopback interface, and prints a table.")
final class Main implements Callable<Integer> {
  private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss");

  private static final Set<Row> SHORT_ROWS =
      EnumSet.of(
          Row.TUPLE_ENCODE,
          Row.TUPLE_DECODE,
          Row.LIST_ENCODE,
          Row.LIST_DECODE,
          Row.ONE_WAY,
          Row.ONE_WAY_CRITICAL,
          Row.PING_PONG_CRITICAL,
          Row.PING_PONG_POLLING,
          Row.MAP_MERGE,
          Row.MAP_ACCESS,
          Row.MAJORITY_WRITE,
          Row.TOPIC,
          Row.LISTING,
          Row.RESTORE,
          Row.RESTART_AND_JOIN,
          Row.CLUSTER,
          Row.SWARM_OF_100);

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
      description = "Processes, or pairs of them, for each figure (default: ${DEFAULT-VALUE}).")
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
          "For daily use: the main rows, with one pair and less work, in about 20 minutes. Unless"
              + " you name them, omits starling-c1, starling-warm, pekko-map, scalecube, bare,"
              + " and pekko in the rows on messages and clusters.")
  private boolean brief;

  @Option(
      names = "--quick",
      description = "Only check that everything runs: one pair, small numbers.")
  private boolean quick;

  @Option(
      names = "--write",
      description =
          "Measures what "
              + Page.FILE
              + " shows, and replaces its lines."
              + " Needs at least five samples of each library.")
  private boolean write;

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

  /** Rows in which a contender has failed. Without it, the comparison would be wrong. */
  private final Set<Row> incomplete = EnumSet.noneOf(Row.class);

  /** The highest steal time of the disturbed results in the report, in percent. */
  private final Map<Row, Long> disturbed = new LinkedHashMap<>();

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
    String setup = setup(java, benchmarks);
    Commands commands = new Commands(benchmarks, java);
    Retries retries =
        new Retries(Duration.ofMinutes(quick || brief ? 0 : retryMinutes), System::nanoTime);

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
    String head = head(commit, setup, loadBefore) + disturbances();
    System.out.println("\n" + head + "\n" + report.full());
    skipped.forEach(System.out::println);
    failed.forEach(System.out::println);

    if (keptTimes.isDisturbed()) {
      System.out.printf(
          "not reliable, and not written: the host took more than %d %% of the processor time%n",
          CpuTimes.MAX_PERCENT_STOLEN);
    } else if (write && !skipped.isEmpty()) {
      System.out.println("not written, because something was skipped");
    } else if (write) {
      publish(report);
    }
    return failed.isEmpty() ? 0 : 1;
  }

  private void publish(Report report) throws IOException {
    List<Metric> metrics = new ArrayList<>();
    for (Row row : selectedRows()) {
      if (incomplete.contains(row)
          || disturbed.containsKey(row)
          || !row.metrics().stream().allMatch(report::hasEnoughSamples)) {
        System.out.println("not written, because it lacks five good samples of each: " + row);
      } else {
        metrics.addAll(row.metrics());
      }
    }
    Path page = root.resolve(Page.FILE);
    List<String> lines = metrics.stream().map(report::pageLine).toList();
    Files.writeString(page, Page.update(Files.readString(page), lines));
    System.out.println("written: " + Page.FILE + "; update the commit and the setup at its top");
  }

  Effort effort() {
    if (pairs < 1 || pairs > 100) {
      throw usage("--pairs is 1 to 100, got " + pairs);
    }
    if (Stream.of("--pairs", "--short", "--quick").filter(this::isGiven).count() > 1) {
      throw usage("use only one of --pairs, --short and --quick");
    }
    Effort effort = quick ? Effort.quick() : brief ? Effort.brief() : Effort.full(pairs);
    if (write && effort.pairs() < Page.MIN_SAMPLES) {
      throw usage(
          "--write needs at least %d samples, and this run would have %d"
              .formatted(Page.MIN_SAMPLES, effort.pairs()));
    }
    if (write && isGiven("--contenders")) {
      throw usage("--write compares with all libraries, so it takes no --contenders");
    }
    return effort;
  }

  Set<Row> selectedRows() throws IOException {
    if (isGiven("--rows")) {
      return rows;
    }
    if (write) {
      String page = Files.readString(root.resolve(Page.FILE));
      Set<Row> shown = EnumSet.allOf(Row.class);
      shown.removeIf(row -> !Page.shows(page, row));
      return shown;
    }
    return brief ? SHORT_ROWS : rows;
  }

  Set<Contender> selectedContenders(Row row) {
    if (write) {
      Set<Contender> shown = EnumSet.allOf(Contender.class);
      shown.removeIf(each -> each != Contender.STARLING && !each.isPeer());
      return shown;
    }
    if (!brief || isGiven("--contenders")) {
      return contenders;
    }
    EnumSet<Contender> omitted =
        EnumSet.of(
            Contender.STARLING_C1,
            Contender.STARLING_WARM,
            Contender.PEKKO_MAP,
            Contender.SCALECUBE,
            Contender.BARE);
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
          retries.measure(() -> attempt(bench, row, contender, number), best -> keep(row, best));
        } catch (MeasurementException | IOException e) {
          incomplete.add(row);
          failed.add("failed: " + row + ", " + contender.title() + ": " + e.getMessage());
        }
      }
    }
  }

  private void keep(Row row, Retries.Attempt attempt) {
    measurements.addAll(attempt.figures());
    keptTimes = keptTimes.plus(attempt.times());
    if (attempt.times().isDisturbed()) {
      disturbed.merge(row, attempt.times().percentStolen(), Math::max);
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

  private String disturbances() {
    String rowsWithSteal =
        disturbed.entrySet().stream()
            .map(each -> "%s (%d %%)".formatted(each.getKey(), each.getValue()))
            .collect(Collectors.joining("; "));
    return disturbed.isEmpty()
        ? ""
        : "\n**Disturbed** by the host, with the highest steal time: " + rowsWithSteal + ".\n";
  }

  private String head(String commit, String setup, String loadBefore) {
    return """
    Commit %s. %s
    Load average before: %s; after: %s. Processor time taken by the host: %d %%.
    """
        .formatted(commit, setup, loadBefore, Machine.load(), keptTimes.percentStolen());
  }

  private static String setup(Path java, Path benchmarks) throws IOException, InterruptedException {
    return "%s; %s; %s; OTP %s; %s."
        .formatted(
            Machine.processor(),
            Machine.system(),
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
