package dev.starling.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.StrategyStatus;
import dev.starling.erldist.support.GeneratedPage;
import dev.starling.server.metrics.PrometheusText;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.support.FakeSwarm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/**
 * Compares the alert rules and the dashboard of Grafana with the metrics of a node, and generates
 * {@code docs/operations/alerts.md} from the rules.
 */
class MonitoringFilesTest {
  private static final Path FILES = Path.of("..", "deploy", "monitoring");
  private static final String HEAD =
      """
      [deploy/monitoring](deploy/monitoring) contains alert rules for Prometheus and a dashboard for
      Grafana.

      ## Install

      1. Add the content of `prometheus.yaml` to the configuration of Prometheus, and copy
         `alerts.yaml` beside it. With `--mesh partial`, delete the rule `StarlingNodesSeparated`.
      2. Give Prometheus the `--http-read-token` as its credentials. Spring Boot applications serve
         the metrics at `/actuator/prometheus`.
      3. In Grafana, import `dashboard.json`.

      The rules treat each scrape job and Kubernetes namespace as one swarm. Scrape all ordinary
      nodes. In a [fleet](docs/guides/fleets.md), leave the vehicles out of that job: the rules expect
      that a scraped node sees all others, and loses no pings.

      ![The dashboard for Grafana](docs/images/grafana.png)

      ## What each alert means

      Most rules wait for some minutes, so that a restart does not fire them.
      """;

  /** Labels that Prometheus adds. */
  private static final Set<String> OF_TARGET = Set.of("namespace", "job", "instance");

  private static final Pattern METRIC =
      Pattern.compile("\\b((?:starling|jvm|process|system)_\\w+)(?:\\{([^}]*)})?");
  private static final Pattern CONDITION = Pattern.compile("(\\w+)\\s*[!=]~?\\s*\"([^\"]*)\"");
  private static final Pattern GROUPING = Pattern.compile("\\b(?:by|on) \\(([^)]*)\\)");

  /** The values of each label, by metric. */
  private final Map<String, Map<String, Set<String>>> metrics = new HashMap<>();

  @Test
  @Tag("full")
  void expressionsUseExistingMetricsAndLabels() throws Exception {
    readMetrics();

    for (String file : List.of("alerts.yaml", "dashboard.json")) {
      List<Map<?, ?>> queries = queries(file);
      assertTrue(queries.size() > 10, file + ": " + queries.size());
      queries.forEach(query -> check((String) query.get("expr")));
    }
  }

  private void readMetrics() {
    FakeSwarm swarm = new FakeSwarm();
    swarm.nodes = List.of(FakeSwarm.healthy("b@h"));
    swarm.traffic = List.of(FakeSwarm.radio("b@h"));
    swarm.strategies = List.of(new StrategyStatus("gossip", 1_000, null));
    readMetrics(new PrometheusText(swarm).read());
    try (Swarm node =
        Swarm.builder()
            .name("monitored@127.0.0.1")
            .cookie("x")
            .epmd(EpmdMode.NONE)
            .register("vehicles")
            .start()) {
      readMetrics(new PrometheusText(node).read());
    }
  }

  private void readMetrics(String text) {
    for (String line : text.lines().filter(each -> !each.startsWith("#")).toList()) {
      for (MatchResult sample : matches(METRIC, line)) {
        Map<String, Set<String>> labels =
            metrics.computeIfAbsent(sample.group(1), unknown -> new HashMap<>());
        for (MatchResult label : matches(CONDITION, String.valueOf(sample.group(2)))) {
          labels.computeIfAbsent(label.group(1), none -> new HashSet<>()).add(label.group(2));
        }
      }
    }
  }

  private void check(String expression) {
    Set<String> known = new HashSet<>(OF_TARGET);
    List<MatchResult> used = matches(METRIC, expression);
    assertFalse(used.isEmpty(), () -> "no metric: " + expression);
    for (MatchResult metric : used) {
      Map<String, Set<String>> labels = metrics.get(metric.group(1));
      assertTrue(labels != null, () -> metric.group(1) + " does not exist: " + expression);
      known.addAll(labels.keySet());
      for (MatchResult condition : matches(CONDITION, String.valueOf(metric.group(2)))) {
        if (!OF_TARGET.contains(condition.group(1))) {
          Set<String> values = labels.getOrDefault(condition.group(1), Set.of());
          assertTrue(
              values.containsAll(List.of(condition.group(2).split("\\|"))),
              () -> condition.group() + " matches nothing: " + expression);
        }
      }
    }
    for (MatchResult grouping : matches(GROUPING, expression)) {
      assertTrue(known.containsAll(List.of(grouping.group(1).split(", "))), expression);
    }
  }

  @Test
  void thePageIsUpToDate() throws IOException {
    String path = "docs/operations/alerts.md";
    StringBuilder page = new StringBuilder(HEAD);
    for (Map<?, ?> rule : queries("alerts.yaml")) {
      String alert = (String) rule.get("alert");
      Map<?, ?> annotations = (Map<?, ?>) rule.get("annotations");
      assertEquals(path + "#" + alert.toLowerCase(Locale.ROOT), annotations.get("runbook"));
      assertTrue(annotations.containsKey("description"), alert + " has no description");
      page.append("\n### " + alert + "\n\n")
          .append("Severity: " + ((Map<?, ?>) rule.get("labels")).get("severity") + ". Fires ")
          .append(rule.containsKey("for") ? "after `" + rule.get("for") + "`" : "at once")
          .append(".\n\n" + annotations.get("description"));
    }

    GeneratedPage.check(getClass(), path, "Alerts", page.toString());
  }

  private static List<MatchResult> matches(Pattern pattern, String text) {
    return pattern.matcher(text).results().toList();
  }

  /** Returns the objects of a file that contain an expression. JSON is also YAML. */
  private static List<Map<?, ?>> queries(String file) throws IOException {
    Object content =
        new Yaml(new SafeConstructor(new LoaderOptions()))
            .load(Files.readString(FILES.resolve(file)));
    return objects(content).filter(each -> each.containsKey("expr")).toList();
  }

  private static Stream<Map<?, ?>> objects(Object value) {
    if (value instanceof Map<?, ?> object) {
      return Stream.concat(
          Stream.of(object), object.values().stream().flatMap(MonitoringFilesTest::objects));
    }
    return value instanceof List<?> list
        ? list.stream().flatMap(MonitoringFilesTest::objects)
        : Stream.empty();
  }
}
