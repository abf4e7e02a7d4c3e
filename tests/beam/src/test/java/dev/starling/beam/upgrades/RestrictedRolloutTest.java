package dev.starling.beam.upgrades;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Command;
import dev.starling.beam.support.JavaCommand;
import dev.starling.beam.support.StarlingProcess;
import dev.starling.erldist.support.Ports;
import dev.starling.testkit.support.HttpProgram;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A restricted truck with TLS, whose two bases behind HAProxy are replaced under new names. */
@Tag("full")
class RestrictedRolloutTest {
  private static final String TRUCK = "truck1@fleet";
  private static final Duration BOUND = Duration.ofMinutes(2);
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final List<StarlingProcess> bases = new ArrayList<>();
  private final Set<Integer> reports = new TreeSet<>();
  private final int basePort = Ports.free();
  private final int publicPort = Ports.free();
  private int written;

  @TempDir private Path folder;

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  private void starling(String... arguments) throws IOException {
    List<String> command = JavaCommand.with("-Xmx128m");
    command.add("dev.starling.app.Main");
    command.addAll(List.of(arguments));
    Command.run(new ProcessBuilder(command), BOUND);
  }

  private StarlingProcess start(String name, String certificate, String... more)
      throws IOException {
    Stream<String> common =
        Stream.of(
            "--strict",
            "--epmd=none",
            "--data-dir=" + folder.resolve(name),
            "--rights-file=" + folder.resolve("rights"),
            "--tls-cert=" + folder.resolve(certificate + ".pem"),
            "--tls-key=" + folder.resolve(certificate + "-key.pem"),
            "--tls-ca=" + folder.resolve("ca.pem"));
    StarlingProcess node =
        StarlingProcess.start(
            name,
            "rollout",
            Ports.free(),
            Stream.concat(common, Stream.of(more)).toArray(String[]::new));
    opened.push(node);
    return node;
  }

  private void startBase(String name, String host) throws IOException {
    String seed = bases.isEmpty() ? name + "@" + host : bases.get(0).name();
    bases.add(
        start(
            name + "@" + host,
            host,
            "--dist-port=" + basePort,
            "--strategy=epmd",
            "--hosts=" + seed));
  }

  private StarlingProcess startTruck() throws IOException {
    return start(TRUCK, TRUCK, "--leaf", "--strategy=none", "--bases=localhost:" + publicPort);
  }

  private void grant(String more) throws IOException {
    Files.writeString(
        folder.resolve("rights"),
        "base*@* all\nunlisted refuse\ntruck*@fleet restricted to:base*@* write:maps/log/* read:maps/limits/* "
            + more);
  }

  private static HttpResponse<String> call(
      StarlingProcess node, String method, String path, String json) throws Exception {
    return HTTP.send(
        node.request("/api/v1" + path)
            .header("Content-Type", "application/json")
            .timeout(BOUND)
            .method(method, BodyPublishers.ofString(json))
            .build(),
        BodyHandlers.ofString());
  }

  private static void succeed(StarlingProcess node, String method, String path, String json)
      throws Exception {
    HttpResponse<String> answer = call(node, method, path, json);
    assertEquals(2, answer.statusCode() / 100, answer.body());
  }

  private static void awaitValue(StarlingProcess node, String path, int value) {
    Await.until(
        node.name() + " has " + path,
        BOUND,
        () -> call(node, "GET", path, "").body().strip().equals("" + value));
  }

  private void work(StarlingProcess truck) throws Exception {
    written++;
    succeed(truck, "PUT", "/maps/log/" + written, "" + written);
    succeed(
        truck,
        "POST",
        "/outbox",
        "{\"to\": \"base*@*\", \"lifetimeMs\": 3600000, \"body\": " + written + "}");
    succeed(bases.get(0), "PUT", "/maps/limits/speed", "" + written);
  }

  private void assertAllArrive(StarlingProcess truck) {
    Await.until(
        "all reports arrive",
        BOUND,
        () -> {
          for (StarlingProcess base : bases) {
            for (JsonNode report : base.get("/api/v1/inbox")) {
              reports.add(report.get("body").asInt());
              call(base, "DELETE", "/inbox/" + report.get("id").asString(), "");
            }
          }
          return reports.size() == written;
        });
    bases.forEach(base ->
        IntStream.rangeClosed(1, written).forEach(i -> awaitValue(base, "/maps/log/" + i, i)));
    awaitValue(truck, "/maps/limits/speed", written);
  }

  @Test
  void nothingIsLostThroughARolloutAPowerCutAndAMistypedGrant() throws Exception {
    String sections =
        Files.readString(Path.of("../../deploy/proxy/haproxy-bases.cfg"))
            .replace("bind :443", "bind 127.0.0.1:" + publicPort)
            .replace("10.0.0.1:9100", "127.0.0.2:" + basePort)
            .replace("10.0.0.2:9100", "127.0.0.3:" + basePort);
    opened.push(HttpProgram.haproxy(folder, publicPort, sections));
    starling("certs", "127.0.0.2", "127.0.0.3", "--also-host=localhost", "--dir=" + folder);
    starling("certs", TRUCK, "--dir=" + folder);
    grant("write:maps/fule/{name}");
    StarlingProcess first = startTruck();
    succeed(first, "PUT", "/maps/fuel/truck1", "40");
    startBase("base1", "127.0.0.2");
    startBase("base1", "127.0.0.3");
    work(first);
    assertAllArrive(first);
    assertEquals(403, call(first, "PUT", "/maps/fuel/truck1", "39").statusCode());
    assertEquals(403, call(first, "GET", "/backup?format=2", "").statusCode());
    assertEquals(403, call(first, "POST", "/counters/km", "{\"add\": 1}").statusCode());

    grant("write:maps/fuel/{name}");
    for (String host : List.of("127.0.0.2", "127.0.0.3")) {
      Process old = bases.remove(0).process();
      old.destroy();
      Await.until(
          "the old base has left",
          BOUND,
          () -> {
            work(first);
            return !old.isAlive();
          });
      startBase("base2", host);
      work(first);
      assertAllArrive(first);
    }
    assertFalse(first.output().contains("history-lost"), first::output);
    work(first);
    first.close();

    StarlingProcess second = startTruck();
    assertAllArrive(second);
    assertEquals(404, call(bases.get(0), "GET", "/maps/fuel/truck1", "").statusCode());
    starling(
        "recover", "--restore", "--data-dir=" + folder.resolve(TRUCK), "--url=" + second.url());
    awaitValue(bases.get(0), "/maps/fuel/truck1", 40);
  }
}
