package dev.starling.beam.kubernetes;

import static dev.starling.beam.kubernetes.LeaseStoreScenario.DEPLOYMENT;
import static dev.starling.beam.kubernetes.LeaseStoreScenario.NAME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.JavaCommand;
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
 * A rollout of {@code starling node} with the environment of the Deployment, as the API server has
 * stored it. The new pod takes over the lease and the data.
 */
final class LeaseDeploymentScenario {
  private static final Duration BOUND = Duration.ofMinutes(2);
  private static final String SECRET = "0123456789abcdef0123456789abcdef";
  private static final String ENTRY = "/api/v1/maps/prices/ACME";
  private static final HttpClient HTTP =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .proxy(HttpClient.Builder.NO_PROXY)
          .build();

  private LeaseDeploymentScenario() {}

  public static void main(String[] args) throws Exception {
    List<LeasePod> pods = new ArrayList<>();
    try (Lan lan = new Lan();
        var api = new KubeApiServer(Path.of(args[0]), Path.of(args[1]), lan.address())) {
      api.kubectl("apply", "-f", DEPLOYMENT);
      LeasePod old = start(api, lan.addHost(), pods);
      awaitHolder(api, old);
      assertEquals(2, request(old, "PUT", ENTRY, "42").statusCode() / 100);

      LeasePod fresh = start(api, lan.addHost(), pods);
      int exitCode = old.terminate();
      assertTrue(exitCode == 0 || exitCode == 143, "exit code " + exitCode);
      awaitHolder(api, fresh);
      String entry = request(fresh, "GET", ENTRY, "").body();
      assertTrue(entry.contains("42"), entry);
    } catch (Exception | AssertionError e) {
      pods.forEach(System.out::println);
      throw e;
    } finally {
      pods.forEach(LeasePod::close);
    }
  }

  /** Starts a pod, and waits for its readiness probe. */
  private static LeasePod start(KubeApiServer api, Lan.Host host, List<LeasePod> pods)
      throws IOException {
    String template = "{range .spec.template.spec.containers[0].env[*]}{.name}={.value} {end}";
    Map<String, String> variables = new HashMap<>();
    for (String variable :
        api.kubectl("get", "deployment", NAME, "-o", "jsonpath=" + template).split(" ", -1)) {
      String[] parts = variable.split("=", 2);
      String value =
          parts[1]
              .replace("$(POD_IP)", host.address())
              .replace("$(POD_NAMESPACE)", KubeApiServer.NAMESPACE);
      if (parts[0].startsWith("STARLING_")) {
        variables.put(parts[0], value.isEmpty() ? SECRET : value);
      }
    }
    List<String> program = JavaCommand.with();
    program.addAll(List.of("dev.starling.app.Main", "node"));
    LeasePod pod = new LeasePod(api, host, program, variables);
    pods.add(pod);
    Await.until("the pod is ready", BOUND, () -> isReady(pod));
    return pod;
  }

  private static boolean isReady(LeasePod pod) throws InterruptedException {
    try {
      return request(pod, "GET", "/health/ready", "").statusCode() == 200;
    } catch (IOException e) {
      return false;
    }
  }

  private static void awaitHolder(KubeApiServer api, LeasePod pod) {
    String node = "starling@" + pod.host().address();
    Await.until(
        node + " holds the lease",
        BOUND,
        () -> api.kubectl("get", "lease", NAME, "--ignore-not-found").contains(node));
  }

  private static HttpResponse<String> request(LeasePod pod, String method, String path, String body)
      throws IOException, InterruptedException {
    return HTTP.send(
        HttpRequest.newBuilder(URI.create("http://" + pod.host().address() + ":4040" + path))
            .header("Authorization", "Bearer " + SECRET)
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .timeout(BOUND)
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }
}
