package check;

import static check.Instance.await;
import static check.Instance.require;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;

/** A service answers the same with and without the jars of Starling. */
public final class SameAnswers {
  private static final String USER =
      "Basic " + Base64.getEncoder().encodeToString("user:pw".getBytes(StandardCharsets.UTF_8));

  private static final List<String> PATHS =
      List.of(
          "/hello",
          "/public",
          "/missing",
          "/price?item=a",
          "/price?item=b",
          "/price?item=a&again",
          "/order?item=a",
          "/order?item=refused",
          "/order?item=b",
          "/livez",
          "/readyz",
          "/actuator",
          "/actuator/info",
          "/actuator/health",
          "/actuator/health/liveness",
          "/actuator/health/readiness",
          "/actuator/starling");

  private SameAnswers() {}

  public static void main(String[] args) throws IOException {
    for (String profile : List.of("default", "own-chain", "reactive")) {
      for (int management : List.of(8080, 8081)) {
        Map<String, String> without = answers(profile, management, false);
        Map<String, String> with = answers(profile, management, true);
        without.forEach(
            (request, answer) ->
                require(
                    answer.equals(with.get(request)),
                    "%s, %s: %s, and with the starter %s"
                        .formatted(profile, request, answer, with.get(request))));
        require(with.get("8080/hello as user").equals("200 hello"), "it serves: " + with);
        require(with.get("8080/hello").startsWith("401"), "it is secured: " + with);
        require(with.get("8080/livez").startsWith("200"), "probes need no user: " + with);
        require(
            with.get("8080/price?item=a&again as user").equals("200 a 1"), "it caches: " + with);
        require(
            profile.equals("reactive")
                || with.get("8080/order?item=b as user").equals("200 orders: 2"),
            "it rolls back: " + with);
        System.out.printf(
            "%s, Actuator on %s: %s equal answers%n", profile, management, with.size());
      }
    }
  }

  private static Map<String, String> answers(String profile, int management, boolean starter)
      throws IOException {
    String unused =
        profile.equals("reactive") ? "tomcat|webmvc|servlet|jdbc|Hikari" : Instance.REACTIVE;
    List<String> arguments =
        List.of(
            "--spring.profiles.active=" + profile,
            "--spring.security.user.password={noop}pw",
            "--management.server.port=" + management,
            "--management.endpoint.health.probes.add-additional-paths=true",
            "--management.endpoints.web.exposure.include=health,info",
            "--starling.name=shop@127.0.0.1",
            "--starling.discovery.strategies=none");
    String classPath = Instance.classPath(unused + (starter ? "" : "|starling"));
    String name = "shop-%s-%s-%s".formatted(profile, management, starter ? "with" : "without");
    try (Instance shop =
        Instance.start(name, "127.0.0.1", 8080, Instance.java(classPath, "shop.Shop", arguments))) {
      shop.awaitLog("Started Shop");
      if (starter) {
        shop.awaitLog("shop@127.0.0.1 commands");
      }
      await(name + " is ready", () -> !shop.get("/readyz").startsWith("503"));
      Map<String, String> answers = new LinkedHashMap<>();
      for (int port : new TreeSet<>(List.of(8080, management))) {
        for (String path : PATHS) {
          answers.put(port + path, comparable(shop.send("GET", port, path, "")));
          answers.put(port + path + " as user", comparable(shop.send("GET", port, path, USER)));
        }
      }
      return answers;
    }
  }

  /** Leaves out what differs between two runs: times, ids, and the order of Actuator's links. */
  private static String comparable(String answer) {
    if (answer.startsWith("200 {\"_links\"")) {
      return "200 " + Stream.of(answer.split("[,{}]+")).sorted().toList();
    }
    return answer.replaceAll("\"(timestamp|requestId)\":\"[^\"]*\"", "");
  }
}
