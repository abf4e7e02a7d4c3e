package dev.starling.testkit.leaves;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Problem;
import dev.starling.testkit.world.SimulatedProcess;
import dev.starling.testkit.world.World;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Applies the installed alerts on problems to some nodes, with the times of their rules. */
final class AlertWatch {
  private static final Path RULES = Path.of("..", "..", "deploy", "monitoring", "alerts.yaml");
  private static final Duration SCRAPE = Duration.ofSeconds(5);

  /** Like its rule, an alert adds up all nodes and subjects of a kind. */
  private record Alert(String name, String kind) {}

  private final World world;
  private final List<String> nodes;
  private final Map<String, Duration> waits = new HashMap<>();
  private final Map<Alert, Long> pendingSinceNanos = new HashMap<>();
  private final Map<String, String> fired = new TreeMap<>();

  AlertWatch(World world, List<String> nodes) throws IOException {
    this.world = world;
    this.nodes = nodes;
    String rules = Files.readString(RULES);
    for (String alert :
        List.of("StarlingProblem", "StarlingCertificateExpires", "StarlingLeafProblem")) {
      Matcher rule =
          Pattern.compile("(?s)alert: " + alert + "\n(?:(?!alert:).)*? for: (\\d+)m\n")
              .matcher(rules);
      assertTrue(rule.find(), alert);
      waits.put(alert, Duration.ofMinutes(Long.parseLong(rule.group(1))));
    }
    scrape();
  }

  /** Returns for each alert that has fired when it first did, and for which problems. */
  Map<String, String> fired() {
    return fired;
  }

  private void scrape() {
    Map<Alert, List<String>> causes = new HashMap<>();
    for (String node : nodes) {
      SimulatedProcess process = world.process(node);
      if (process != null && !process.isPaused()) {
        collect(node, process.core(), causes);
      }
    }
    pendingSinceNanos.keySet().retainAll(causes.keySet());
    causes.forEach((alert, problems) -> {
      long sinceNanos = pendingSinceNanos.computeIfAbsent(alert, first -> world.nowNanos());
      if (Duration.ofNanos(world.nowNanos() - sinceNanos).compareTo(waits.get(alert.name())) >= 0) {
        fired.putIfAbsent(alert.toString(), Duration.ofNanos(world.nowNanos()) + " " + problems);
      }
    });
    world.eventQueue().after(SCRAPE.toNanos(), this::scrape);
  }

  private static void collect(String node, SwarmCore core, Map<Alert, List<String>> causes) {
    for (Problem problem : core.problems().all()) {
      if (problem.kind() != Problem.Kind.CANDIDATE) {
        String name =
            problem.kind() == Problem.Kind.CERTIFICATE
                ? "StarlingCertificateExpires"
                : "StarlingProblem";
        causes
            .computeIfAbsent(new Alert(name, problem.kind().name()), none -> new ArrayList<>())
            .add(node + ": " + problem);
      }
    }
    core.leafProblems()
        .all()
        .forEach((leaf, report) -> {
          if (report.faults() > 0) {
            causes
                .computeIfAbsent(new Alert("StarlingLeafProblem", ""), none -> new ArrayList<>())
                .add(leaf + " at " + node + ": " + report.problems());
          }
        });
  }
}
