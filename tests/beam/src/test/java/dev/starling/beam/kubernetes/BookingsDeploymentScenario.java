package dev.starling.beam.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Command;
import dev.starling.beam.support.Lan;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Runs {@code examples/bookings} with the account, variables and probes of its Deployment, as the
 * API server has stored it: through a replaced pod, and the loss of two that its README describes.
 */
final class BookingsDeploymentScenario {
  private static final String NAME = "bookings";
  private static final String JAR =
      "../../target/spring-example/bookings-boot-4/extracted/bookings.jar";
  private static final String CONTAINER = ".spec.template.spec.containers[0]";
  private static final Duration BOUND = Duration.ofMinutes(3);
  private static final HttpClient HTTP =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .proxy(HttpClient.Builder.NO_PROXY)
          .build();

  private final KubeApiServer api;
  private final Lan lan;
  private final List<LeasePod> pods = new ArrayList<>();

  private BookingsDeploymentScenario(KubeApiServer api, Lan lan) {
    this.api = api;
    this.lan = lan;
  }

  public static void main(String[] args) throws Exception {
    try (Lan lan = new Lan();
        var api = new KubeApiServer(Path.of(args[0]), Path.of(args[1]), lan.address())) {
      api.kubectl(
          "label",
          "namespace",
          KubeApiServer.NAMESPACE,
          "pod-security.kubernetes.io/warn=restricted");
      api.kubectl(
          "apply",
          "--validate=strict",
          "--warnings-as-errors",
          "-f",
          "../../examples/bookings/kubernetes.yaml");
      BookingsDeploymentScenario scenario = new BookingsDeploymentScenario(api, lan);
      try {
        scenario.run();
      } catch (Exception | AssertionError e) {
        scenario.pods.forEach(System.out::println);
        throw e;
      } finally {
        scenario.pods.forEach(LeasePod::close);
      }
    }
  }

  private void run() throws Exception {
    List<LeasePod> first = List.of(start(), start(), start());
    first.forEach(pod -> awaitProbe(pod, "readinessProbe", 200));
    String show = "/shows/opera?seats=9&ends=2100-01-01T22:00:00Z";
    assertEquals(200, request(first.get(0), "PUT", show, "none").statusCode());
    assertSeat(1, first.get(1), "k1");

    LeasePod survivor = start();
    awaitProbe(survivor, "readinessProbe", 200);
    first.get(0).terminate();
    assertSeat(2, survivor, "k2");

    first.get(1).kill();
    first.get(2).kill();
    LeasePod replacement = start();
    awaitProbe(replacement, "startupProbe", 200);
    assertEquals(503, request(survivor, "POST", "/shows/opera/bookings", "k3").statusCode());
    awaitProbe(replacement, "readinessProbe", 503);
    awaitProbe(survivor, "livenessProbe", 200);
    resetVoters(survivor);
    awaitProbe(replacement, "readinessProbe", 200);
    assertSeat(3, replacement, "k3");
    assertSeat(1, replacement, "k1");
    assertEquals(404, request(survivor, "GET", "/actuator/starling", "none").statusCode());
  }

  private String stored(String template) {
    return api.kubectl("get", "deployment", NAME, "-o", "jsonpath=" + template);
  }

  private LeasePod start() throws IOException {
    Lan.Host host = lan.addHost();
    Map<String, String> sources =
        Map.of(
            "status.podIP",
            host.address(),
            "metadata.namespace",
            KubeApiServer.NAMESPACE,
            "cookie",
            "0123456789abcdef0123456789abcdef");
    String each = "{.name}={.value}{.valueFrom.fieldRef.fieldPath}{.valueFrom.secretKeyRef.key} ";
    Map<String, String> variables = new HashMap<>();
    for (String variable :
        stored("{range " + CONTAINER + ".env[*]}" + each + "{end}").split(" ", -1)) {
      String[] parts = variable.split("=", 2);
      variables.put(parts[0], sources.getOrDefault(parts[1], parts[1]));
    }
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    List<String> program =
        List.of(java, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-jar", JAR);
    LeasePod pod = new LeasePod(api, NAME, host, program, variables);
    pods.add(pod);
    return pod;
  }

  private void awaitProbe(LeasePod pod, String probe, int status) {
    String path = stored("{" + CONTAINER + "." + probe + ".httpGet.path}");
    Await.until(
        "the " + probe + " of " + pod.host().address() + " answers " + status,
        BOUND,
        () -> {
          try {
            return request(pod, "GET", path, "none").statusCode() == status;
          } catch (IOException e) {
            return false;
          }
        });
  }

  /** Connects from within the pod, as {@code kubectl port-forward} does. */
  private static void resetVoters(LeasePod pod) {
    List<String> command = new ArrayList<>(pod.host().prefix());
    command.addAll(
        List.of(
            "curl",
            "-fsS",
            "--noproxy",
            "*",
            "-X",
            "POST",
            "-H",
            "Content-Type: application/json"));
    command.add("http://127.0.0.1:8081/actuator/starling/reset-voters");
    Command.run(new ProcessBuilder(command), BOUND);
  }

  private static void assertSeat(int seat, LeasePod pod, String key) throws Exception {
    String answer = request(pod, "POST", "/shows/opera/bookings", key).body();
    assertTrue(answer.contains("\"seat\":" + seat), answer);
  }

  private static HttpResponse<String> request(LeasePod pod, String method, String path, String key)
      throws IOException, InterruptedException {
    return HTTP.send(
        HttpRequest.newBuilder(URI.create("http://" + pod.host().address() + ":8080" + path))
            .header("Tenant", "acme")
            .header("Idempotency-Key", key)
            .method(method, HttpRequest.BodyPublishers.noBody())
            .timeout(BOUND)
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }
}
