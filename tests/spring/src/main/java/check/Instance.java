package check;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An application in a process of its own. */
record Instance(Process process, Path log, String host, int port) implements AutoCloseable {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build();

  /** Jars that only the reactive stack needs. */
  static final String REACTIVE = "webflux|reactor|reactive";

  /** Returns the class path of this process without the jars whose names contain a pattern. */
  static String classPath(String without) {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(jar -> !Path.of(jar).getFileName().toString().matches(".*(" + without + ").*"))
        .collect(Collectors.joining(File.pathSeparator));
  }

  static List<String> java(String classPath, String main, List<String> arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    command.addAll(List.of("-cp", classPath, main, "--starling.cookie=checks"));
    command.add("--management.endpoint.health.probes.enabled=true");
    command.addAll(arguments);
    return command;
  }

  static Instance start(String name, String host, int port, List<String> command)
      throws IOException {
    List<String> all = new ArrayList<>(command);
    all.addAll(List.of("--server.address=" + host, "--server.port=" + port));
    Path log = Path.of(name + ".log");
    Process process =
        new ProcessBuilder(all).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    return new Instance(process, log, host, port);
  }

  Instance awaitReady() {
    awaitLog("Started ");
    await(log + " is ready", () -> get("/actuator/health/readiness").startsWith("200"));
    return this;
  }

  void awaitLog(String text) {
    await(
        log + " has " + text,
        () -> {
          require(process.isAlive(), log + " has ended");
          return read(log).contains(text);
        });
  }

  String get(String path) {
    return send("GET", port, path, "");
  }

  /** Returns the status and the body, or the reason why there are none. */
  String send(String method, int toPort, String path, String authorization) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://" + host + ":" + toPort + path))
            .timeout(Duration.ofSeconds(60))
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.noBody());
    if (!authorization.isEmpty()) {
      request.header("Authorization", authorization);
    }
    try {
      HttpResponse<String> answer =
          HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
      return answer.statusCode() + " " + answer.body();
    } catch (IOException | InterruptedException e) {
      return e.toString();
    }
  }

  /** Stops it cleanly. */
  void stop() {
    process.destroy();
    process.onExit().join();
  }

  /** Kills it. */
  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }

  static String read(Path file) {
    try {
      return Files.exists(file) ? Files.readString(file) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static void require(boolean condition, String fault) {
    if (!condition) {
      throw new AssertionError(fault);
    }
  }

  static void await(String what, BooleanSupplier condition) {
    long endNanos = System.nanoTime() + Duration.ofMinutes(4).toNanos();
    while (!condition.getAsBoolean()) {
      require(System.nanoTime() - endNanos < 0, "not within 4 minutes: " + what);
      LockSupport.parkNanos(200_000_000);
    }
  }
}
