package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.cli.node.RawTopology;
import dev.starling.swarm.discovery.DiscoveryProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Checks that the files in {@code deploy} use existing options and are consistent with each other.
 */
class ManifestsTest {
  private static final Path DEPLOY = Path.of("..", "deploy");
  private static final Path KUBERNETES = DEPLOY.resolve("kubernetes/starling.yaml");
  private static final Path DEPLOYMENT = DEPLOY.resolve("kubernetes/deployment.yaml");
  private static final Path COMPOSE = DEPLOY.resolve("compose/compose.yaml");
  private static final Path FLY = DEPLOY.resolve("fly/fly.toml");
  private static final Path SIDECAR = DEPLOY.resolve("tailscale/compose.yaml");

  @Test
  void usesOnlyExistingVariablesAndOptions() throws IOException {
    Set<String> variables = new TreeSet<>();
    Set<String> options = new TreeSet<>();
    for (String command : List.of("node", "nodes")) {
      for (OptionSpec option :
          Cli.commandLine(Map.of()).getSubcommands().get(command).getCommandSpec().options()) {
        variables.add(OptionReader.variableOf(option));
        options.addAll(List.of(option.names()));
      }
    }
    Set<String> named = new TreeSet<>();
    for (String text : texts()) {
      Matcher variable = Pattern.compile("STARLING_[A-Z][A-Z_]*").matcher(text);
      while (variable.find()) {
        assertTrue(variables.contains(variable.group()), variable.group());
        named.add(variable.group());
      }
      Matcher command = Pattern.compile("starling node( [^\\n`]*)").matcher(text);
      while (command.find()) {
        Matcher option = Pattern.compile(" (--[a-z-]+)").matcher(command.group(1));
        while (option.find()) {
          assertTrue(options.contains(option.group(1)), option.group(1));
          named.add(option.group(1));
        }
      }
    }
    assertTrue(named.containsAll(Set.of("STARLING_QUERY", "--name", "--tag-filter")), "" + named);
  }

  private static List<String> texts() throws IOException {
    try (var files = Files.walk(DEPLOY)) {
      List<String> texts = new ArrayList<>();
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        texts.add(Files.readString(file));
      }
      assertTrue(texts.size() >= 9, "all files in deploy are checked");
      return texts;
    }
  }

  @Test
  void nodeAcceptsTheKubernetesManifest() throws IOException {
    Map<String, String> environment = environmentInPod(container());
    assertTaken(environment);
    assertEquals(
        "starling@starling-0.starling.fleet.svc.cluster.local", environment.get("STARLING_NAME"));
  }

  @Test
  void theCommentOfTheManifestAddsOnlyJoinOnly(@TempDir Path folder) throws IOException {
    String enabled =
        Files.readString(KUBERNETES).replaceAll("# (- name: STARLING_JOIN|  value: \"true)", "$1");
    Path second = Files.writeString(folder.resolve("second.yaml"), enabled);
    String joinOnly = "{name=STARLING_JOIN_ONLY, value=true}, ";
    String next = "{name=STARLING_LEAVE_TIMEOUT";
    assertEquals(
        documents(KUBERNETES).toString().replace(next, joinOnly + next),
        documents(second).toString());
    Map<?, ?> pod = map(object(second, "StatefulSet"), "spec", "template", "spec");
    assertTaken(environmentInPod((Map<?, ?>) list(pod, "containers").get(0)));
  }

  @Test
  void systemdLetsANodeLoadItsData() throws IOException {
    List<String> unit = Files.readAllLines(DEPLOY.resolve("debian/starling.service"));
    assertTrue(unit.contains("TimeoutStartSec=infinity"));
  }

  @Test
  void deploymentMayUseItsLeaseAndFindItsPods() throws IOException {
    Map<?, ?> spec = map(object(DEPLOYMENT, "Deployment"), "spec");
    Map<?, ?> pod = map(spec, "template", "spec");
    Map<?, ?> container = (Map<?, ?>) list(pod, "containers").get(0);
    Map<String, String> environment = environmentInPod(container);
    assertTaken(environment);
    assertEquals(
        "pods:app=" + map(spec, "template", "metadata", "labels").get("app"),
        environment.get("STARLING_QUERY"));
    String rules = String.valueOf(object(DEPLOYMENT, "Role").get("rules"));
    assertTrue(
        rules.contains("resourceNames=[" + environment.get("STARLING_LEASE_NAME") + "]"), rules);
    Map<?, ?> subject = (Map<?, ?>) list(object(DEPLOYMENT, "RoleBinding"), "subjects").get(0);
    assertEquals(pod.get("serviceAccountName"), subject.get("name"));
    assertEquals(
        spec.get("selector"),
        map(object(DEPLOYMENT, "PodDisruptionBudget"), "spec").get("selector"));
    assertEquals(
        spec.get("selector"), map(object(DEPLOYMENT, "NetworkPolicy"), "spec").get("podSelector"));
    assertEquals(container().get("ports"), container.get("ports"));
    assertEquals(container().get("readinessProbe"), container.get("readinessProbe"));
  }

  /**
   * With fewer machines than {@code minDomains}, the scheduler allows each {@code maxSkew} pods.
   */
  @Test
  void noTwoPodsShareAMachineAfterADrain() throws IOException {
    for (Map<?, ?> workload :
        List.of(
            object("StatefulSet"),
            object(DEPLOYMENT, "Deployment"),
            object(Path.of("../examples/bookings/kubernetes.yaml"), "Deployment"))) {
      Map<?, ?> spec = map(workload, "spec");
      Map<?, ?> rule =
          (Map<?, ?>) list(map(spec, "template", "spec"), "topologySpreadConstraints").get(0);
      assertEquals("kubernetes.io/hostname", rule.get("topologyKey"));
      assertEquals("DoNotSchedule", rule.get("whenUnsatisfiable"));
      assertEquals(1, rule.get("maxSkew"));
      assertEquals(spec.get("replicas"), rule.get("minDomains"));
      assertEquals(spec.get("selector"), rule.get("labelSelector"));
      // Otherwise, the additional pod of a rollout would find no machine.
      assertEquals(spec.containsKey("strategy"), rule.containsKey("matchLabelKeys"));
    }
  }

  @Test
  void noPortIsOpenToAllPods() throws IOException {
    for (Map<?, ?> policy : List.of(object("NetworkPolicy"), object(DEPLOYMENT, "NetworkPolicy"))) {
      for (Object rule : list(map(policy, "spec"), "ingress")) {
        List<?> peers = list((Map<?, ?>) rule, "from");
        assertTrue(!peers.isEmpty(), rule.toString());
        peers.forEach(
            peer -> assertTrue(!map((Map<?, ?>) peer, "podSelector", "matchLabels").isEmpty()));
      }
    }
  }

  @Test
  void podsHaveTimeToHandOver() throws IOException {
    for (Map<?, ?> workload : List.of(object("StatefulSet"), object(DEPLOYMENT, "Deployment"))) {
      Map<?, ?> pod = map(workload, "spec", "template", "spec");
      Map<?, ?> container = (Map<?, ?>) list(pod, "containers").get(0);
      String leaveTimeout = string(environmentOf(container), "STARLING_LEAVE_TIMEOUT");
      int grace = (Integer) Objects.requireNonNull(pod.get("terminationGracePeriodSeconds"));
      assertTrue(grace > Integer.parseInt(leaveTimeout.replaceFirst("s$", "")), leaveTimeout);
    }
  }

  private static Map<String, String> environmentInPod(Map<?, ?> container) {
    Map<String, String> pod =
        Map.of("POD_NAME", "starling-0", "POD_NAMESPACE", "fleet", "POD_IP", "10.1.0.1");
    Map<String, String> environment = new LinkedHashMap<>();
    for (Object each : list(container, "env")) {
      Map<?, ?> variable = (Map<?, ?>) each;
      String name = string(variable, "name");
      String value = (String) variable.get("value");
      // Kubernetes expands only variables that are defined earlier in the list.
      environment.put(
          name,
          value == null
              ? pod.getOrDefault(name, "secret")
              : filledIn(value, "\\$\\((\\w+)\\)", environment));
    }
    return environment;
  }

  @Test
  void kubernetesManifestsAreConsistent() throws IOException {
    Map<?, ?> service = object("Service");
    Map<?, ?> set = object("StatefulSet");
    assertEquals("None", map(service, "spec").get("clusterIP"));
    assertEquals(true, map(service, "spec").get("publishNotReadyAddresses"));
    assertEquals(
        map(service, "spec").get("selector"), map(set, "spec", "selector").get("matchLabels"));
    assertEquals(
        map(service, "spec").get("selector"),
        map(set, "spec", "template", "metadata").get("labels"));
    assertEquals(map(service, "metadata").get("name"), map(set, "spec").get("serviceName"));

    assertEquals(
        "[{apiGroups=[discovery.k8s.io], resources=[endpointslices], verbs=[list]}]",
        String.valueOf(object("Role").get("rules")));
    assertEquals(
        map(object("ServiceAccount"), "metadata").get("name"),
        map(set, "spec", "template", "spec").get("serviceAccountName"));
    assertEquals(
        map(object("Role"), "metadata").get("name"),
        map(object("RoleBinding"), "roleRef").get("name"));

    for (String kind : List.of("PodDisruptionBudget", "NetworkPolicy")) {
      Map<?, ?> spec = map(object(kind), "spec");
      Object selector =
          spec.containsKey("selector") ? spec.get("selector") : spec.get("podSelector");
      assertEquals(map(set, "spec").get("selector"), selector, kind);
    }
    assertEquals(false, map(set, "spec", "template", "spec").get("enableServiceLinks"));

    Map<?, ?> container = container();
    Map<String, Integer> ports = new HashMap<>();
    for (Object each : list(container, "ports")) {
      Map<?, ?> port = (Map<?, ?>) each;
      ports.put(string(port, "name"), (Integer) port.get("containerPort"));
    }
    assertEquals(Map.of("epmd", 4369, "dist", 9100, "http", 4040), ports);
    List<String> allowed = new ArrayList<>();
    for (Object rule : list(map(object("NetworkPolicy"), "spec"), "ingress")) {
      list((Map<?, ?>) rule, "ports")
          .forEach(port -> allowed.add(string((Map<?, ?>) port, "port")));
    }
    assertEquals(ports.keySet(), Set.copyOf(allowed));
    Map.of(
            "startupProbe", "/health/live",
            "livenessProbe", "/health/live",
            "readinessProbe", "/health/ready")
        .forEach((probe, path) ->
            assertEquals(
                Map.of("path", path, "port", "http"), map(container, probe).get("httpGet"), probe));
    int voters = Integer.parseInt(environmentOf(container).get("STARLING_VOTERS"));
    int replicas = (Integer) Objects.requireNonNull(map(set, "spec").get("replicas"));
    assertTrue(voters >= 3 && voters <= replicas, voters + " of " + replicas);
  }

  @Test
  void prometheusReadsTheMetricsOfThePods() throws IOException {
    Map<?, ?> monitor = map(documents(KUBERNETES.resolveSibling("monitoring.yaml")).get(0), "spec");
    assertEquals(
        map(object("Service"), "metadata").get("labels"),
        map(monitor, "selector").get("matchLabels"));
    Map<?, ?> endpoint = (Map<?, ?>) list(monitor, "endpoints").get(0);
    assertEquals("http", endpoint.get("port"));
    assertEquals("/metrics", endpoint.get("path"));
    Map<?, ?> credentials = map(endpoint, "authorization", "credentials");
    assertTrue(list(container(), "env").toString().contains("secretKeyRef=" + credentials));
  }

  @Test
  void nodeAcceptsTheSidecarFile() throws IOException {
    Map<?, ?> services = map(documents(SIDECAR).get(0), "services");
    Map<String, String> given =
        Map.of("NODE", "falcon", "TAILNET", "tail0123.ts.net", "STARLING_COOKIE", "secret");
    Map<String, String> environment = environmentOf(services, "starling", given);
    assertTaken(environment);
    assertEquals("starling@falcon.tail0123.ts.net", environment.get("STARLING_NAME"));

    assertEquals("service:tailscale", map(services, "starling").get("network_mode"));
    String socket = string(map(services, "tailscale", "environment"), "TS_SOCKET");
    assertEquals("/var/run/tailscale/tailscaled.sock", socket);
    for (String name : List.of("starling", "tailscale")) {
      assertTrue(
          list(map(services, name), "volumes").toString().contains(":/var/run/tailscale"), name);
    }
  }

  @Test
  void nodesOfTheComposeFileKnowEachOther() throws IOException {
    Map<?, ?> services = map(documents(COMPOSE).get(0), "services");
    Map<String, String> given = Map.of("STARLING_COOKIE", "a", "STARLING_HTTP_TOKEN", "b");
    List<String> names = new ArrayList<>();
    for (Object service : services.keySet()) {
      Map<String, String> environment = environmentOf(services, (String) service, given);
      assertTaken(environment);
      names.add(environment.get("STARLING_NAME"));
      assertEquals(
          "starling@" + map(services, (String) service).get("hostname"),
          names.get(names.size() - 1));
      assertEquals("3", environment.get("STARLING_VOTERS"));
    }
    assertEquals(3, names.size());
    assertEquals(
        String.join(",", names), environmentOf(services, "node1", given).get("STARLING_HOSTS"));
  }

  private static Map<String, String> environmentOf(
      Map<?, ?> services, String service, Map<String, String> given) {
    Map<String, String> environment = new LinkedHashMap<>();
    map(services, service, "environment")
        .forEach((name, value) ->
            environment.put(
                (String) name, filledIn((String) value, "\\$\\{(\\w+)(?::\\?[^}]*)?}", given)));
    return environment;
  }

  @Test
  void nodeAcceptsTheSettingsBesidePhoenix() throws IOException {
    Matcher variable =
        Pattern.compile("(STARLING_RAW_TOPOLOGY) = \"(.*)\"")
            .matcher(Files.readString(FLY.resolveSibling("README.md")));
    assertTrue(variable.find());
    CommandLine node = Cli.commandLine(Map.of(variable.group(1), variable.group(2)));
    node.parseArgs("node");
    List<RawTopology> strategies =
        node.getSubcommands().get("node").getCommandSpec().findOption("--raw-topology").getValue();
    assertEquals(2, strategies.size());
    assertEquals(
        Map.of("query", "aaaa:shop.internal", "node-basename", "shop"),
        strategies.get(1).options());
  }

  @Test
  void nodeAcceptsTheFlyConfiguration() throws IOException {
    String toml = Files.readString(FLY);
    Map<String, String> environment = new LinkedHashMap<>();
    Matcher variable = Pattern.compile("(?m)^ +(STARLING_\\w+) = \"(.*)\"$").matcher(toml);
    while (variable.find()) {
      environment.put(variable.group(1), variable.group(2));
    }
    assertEquals(5, environment.size());
    environment.putAll(Map.of("STARLING_COOKIE", "secret", "STARLING_HTTP_TOKEN", "secret"));
    Matcher command = Pattern.compile("exec starling node (.*)'\"").matcher(toml);
    assertTrue(command.find());
    assertTaken(
        environment,
        command.group(1).replace("$FLY_PRIVATE_IP", "fdaa:0:18:a7b:7d:0:0:2").split(" "));
    Matcher app = Pattern.compile("(?m)^app = \"(.*)\"$").matcher(toml);
    assertTrue(app.find());
    assertTrue(environment.get("STARLING_QUERY").endsWith(app.group(1) + ".internal"));
    assertTrue(Files.exists(FLY.resolveSibling("../Dockerfile")));
    assertTrue(toml.contains("path = \"/health/live\""));
  }

  /** Checks that the command line and the strategy accept the options. */
  private static void assertTaken(Map<String, String> environment, String... options) {
    CommandLine commandLine = Cli.commandLine(environment);
    List<String> arguments = new ArrayList<>(List.of("node"));
    arguments.addAll(List.of(options));
    commandLine.parseArgs(arguments.toArray(String[]::new));

    DiscoveryProvider provider =
        ServiceLoader.load(DiscoveryProvider.class).stream()
            .map(ServiceLoader.Provider::get)
            .filter(each -> each.name().equals(environment.get("STARLING_STRATEGY")))
            .findFirst()
            .orElseThrow();
    Map<String, String> given =
        environment.entrySet().stream()
            .filter(each -> each.getKey().startsWith("STARLING_"))
            .collect(
                Collectors.toMap(
                    each -> each.getKey().substring(9).toLowerCase(Locale.ROOT).replace('_', '-'),
                    Map.Entry::getValue));
    given.keySet().retainAll(provider.options());
    assertFalse(given.isEmpty());
    assertEquals(provider.name(), provider.create(given).name());
  }

  private static String filledIn(String value, String reference, Map<String, String> known) {
    return Pattern.compile(reference)
        .matcher(value)
        .replaceAll(found ->
            Objects.requireNonNull(known.get(found.group(1)), "not known: " + found.group(1)));
  }

  private static Map<String, String> environmentOf(Map<?, ?> container) {
    Map<String, String> environment = new HashMap<>();
    for (Object each : list(container, "env")) {
      Map<?, ?> variable = (Map<?, ?>) each;
      environment.put(string(variable, "name"), (String) variable.get("value"));
    }
    return environment;
  }

  private static Map<?, ?> container() throws IOException {
    List<?> containers = list(map(object("StatefulSet"), "spec", "template", "spec"), "containers");
    assertEquals(1, containers.size());
    return (Map<?, ?>) containers.get(0);
  }

  private static Map<?, ?> object(String kind) throws IOException {
    return object(KUBERNETES, kind);
  }

  private static Map<?, ?> object(Path file, String kind) throws IOException {
    return documents(file).stream()
        .filter(each -> kind.equals(each.get("kind")))
        .findFirst()
        .orElseThrow();
  }

  private static List<Map<?, ?>> documents(Path file) throws IOException {
    Yaml yaml = new Yaml(new SafeConstructor(new LoaderOptions()));
    List<Map<?, ?>> documents = new ArrayList<>();
    for (Object document : yaml.loadAll(Files.readString(file))) {
      documents.add((Map<?, ?>) document);
    }
    return documents;
  }

  private static Map<?, ?> map(Map<?, ?> from, String... path) {
    Map<?, ?> at = from;
    for (String name : path) {
      at = (Map<?, ?>) Objects.requireNonNull(at.get(name), name);
    }
    return at;
  }

  private static List<?> list(Map<?, ?> from, String name) {
    return (List<?>) Objects.requireNonNull(from.get(name), name);
  }

  private static String string(Map<?, ?> from, String name) {
    return (String) Objects.requireNonNull(from.get(name), name);
  }
}
