package dev.starling.deployment;

import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.concurrent.CompletableFuture.failedStage;

import dev.starling.core.api.Quorum;
import dev.starling.core.api.Readiness;
import dev.starling.core.api.Voters;
import dev.starling.discovery.dns.Dns;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * The program of an instance, which uses only the public API. Its arguments are {@code KEY=VALUE}.
 * It answers each line {@code NUMBER REQUEST WORD...} of its standard input with an event {@code
 * answer NUMBER TEXT}, and halts at the end of that input.
 *
 * <p>It also runs on the library of the last release, where it must not reach a call of a later
 * method.
 */
final class Service {
  /** The first word of the answer to a request that has failed. */
  static final String FAILED = "failed";

  static final String READY = "ready";
  static final int VOTERS = 3;
  static final int PORT = 9100;

  private final Map<String, String> settings;
  private final Reporter reporter;
  private final Duration lease;
  private final Swarm swarm;
  private final Store store;

  private Service(Map<String, String> settings) {
    this.settings = settings;
    reporter = new Reporter(setting("instance"), Long.parseLong(setting("origin")));
    lease = Duration.parse(setting("lease"));
    swarm = isSpring() ? SpringExample.start(settings, lease) : builder().start();
    store = new Store(swarm, lease);
    new Thread(this::readWhenReady).start();
    swarm.topology().whileCommander(new Job(reporter));
    if (settings.containsKey("counter")) {
      new LockedCounter(swarm, reporter, lease).start();
    }
    if (settings.containsKey("devices")) {
      DevicesExample.start(swarm, reporter);
    }
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    Service service =
        new Service(
            Arrays.stream(arguments)
                .map(argument -> argument.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1])));
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      service.serve(List.of(line.split(" ", -1)));
    }
    Runtime.getRuntime().halt(1);
  }

  private boolean isSpring() {
    return settings.containsKey("spring");
  }

  private String setting(String key) {
    return Objects.requireNonNull(settings.get(key), key);
  }

  /**
   * Scales the times of failure detection with the lease. A lease of 5 s gives the default
   * settings.
   */
  private SwarmBuilder builder() {
    Dns.Builder dns = Dns.builder().query(setting("query")).resolver(setting("resolver"));
    SwarmBuilder builder =
        Swarm.builder()
            .name(setting("name"))
            .cookie("deployment-test")
            .listen(setting("address"))
            .distPort(PORT)
            .discovery(dns.pollInterval(lease).build())
            .pingInterval(lease.dividedBy(5))
            .suspectAfter(lease)
            .downAfter(lease.multipliedBy(6));
    if (Boolean.parseBoolean(setting("quorum-size"))) {
      builder.quorumSize(VOTERS / 2 + 1);
    } else {
      builder.quorum(Quorum.majorityOf(VOTERS));
    }
    if (settings.containsKey("disk")) {
      builder.dataDirectory(Path.of(setting("disk")));
    }
    return builder;
  }

  /** Reports what the first client of a ready instance would read. */
  private void readWhenReady() {
    try {
      swarm.awaitReady(Duration.ofHours(1));
      reporter.report("first-read", Event.seconds(reporter.nowMicros()), store.read());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void serve(List<String> line) throws InterruptedException {
    CompletionStage<?> result;
    try {
      result = answer(line.get(1), line.subList(2, line.size()));
    } catch (IOException | RuntimeException e) {
      result = failedStage(e);
    }
    var unused =
        result.whenComplete((value, failure) ->
            reporter.report(
                "answer",
                line.get(0),
                failure == null ? Objects.toString(value, "done") : FAILED + " " + failure));
  }

  private CompletionStage<?> answer(String request, List<String> words)
      throws IOException, InterruptedException {
    return switch (request) {
      case "readiness" -> completedStage(readiness());
      case "voters" -> completedStage(voters());
      case "problems" -> completedStage(problems());
      case "usage" -> completedStage(Usage.of(swarm));
      case "set-voters" -> swarm.topology().setVoters(Integer.parseInt(words.get(0)));
      case "reset-voters" -> swarm.topology().resetVoters();
      case "forget" -> swarm.monitor().forget(words.get(0));
      case "write" -> store.write(words.get(0), Integer.parseInt(words.get(1)));
      case "read" -> completedStage(store.read());
      case "backup" -> {
        store.backUp(Path.of(setting("backup")));
        yield completedStage("done");
      }
      case "restore" -> {
        store.restore(Path.of(setting("backup")));
        yield completedStage("done");
      }
      default -> throw new IllegalArgumentException("unknown request " + request);
    };
  }

  private String readiness() throws IOException {
    Readiness readiness = swarm.readiness();
    boolean ready = isSpring() ? SpringExample.isReady() : readiness.isReady();
    return ready ? READY : "waits for " + readiness.waitingFor();
  }

  /** Returns one word for each problem. */
  private String problems() {
    return swarm.problems().stream()
        .map(problem -> problem.code() + ":" + problem.about().replace(' ', '_'))
        .collect(Collectors.joining(" "));
  }

  /** Returns the number of wanted voters, the seats, and why nobody leads. */
  private String voters() {
    Voters voters = swarm.topology().voters();
    String seats =
        voters.seats().stream()
            .map(seat -> seat.node() + "=" + seat.state())
            .sorted()
            .collect(Collectors.joining(","));
    return voters.wanted() + " " + seats + " v" + voters.version() + " " + voters.whyNoCommander();
  }
}
