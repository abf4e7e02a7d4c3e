package dev.starling.beam.support;

import dev.starling.erldist.support.Ports;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.StreamSupport;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A JVM node in its own process, controlled through the command line and HTTP. */
public final class StarlingProcess implements AutoCloseable {
  private static final HttpClient HTTP =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(Duration.ofSeconds(5))
          .build();

  /** Required by nodes whose HTTP port is open to other hosts. */
  public static final String TOKEN = "token-of-the-tests";

  private static final JsonMapper JSON = new JsonMapper();
  private static final Duration START_BOUND = Duration.ofSeconds(60);

  private final String name;
  private final Process process;
  private final String http;
  private final ProcessOutput output;

  private StarlingProcess(String name, Process process, String http) {
    this.name = name;
    this.process = process;
    this.http = http;
    this.output = ProcessOutput.of(process);
  }

  /** Runs {@code starling node} and waits until it answers over HTTP. */
  public static StarlingProcess start(String name, String cookie, int epmdPort, String... options)
      throws IOException {
    return start(List.of(), name, cookie, epmdPort, options);
  }

  /** Like the method above. {@code prefix} is put before the command. */
  public static StarlingProcess start(
      List<String> prefix, String name, String cookie, int epmdPort, String... options)
      throws IOException {
    List<String> command = new ArrayList<>(prefix);
    command.addAll(command(name, cookie, options));
    return startOnLoopback(command, name, epmdPort);
  }

  /** Starts the node of another build. */
  public static StarlingProcess startFrom(
      String classPath, String name, String cookie, int epmdPort, String... options)
      throws IOException {
    List<String> command = command(name, cookie, options);
    command.set(command.indexOf("-cp") + 1, classPath);
    return startOnLoopback(command, name, epmdPort);
  }

  private static StarlingProcess startOnLoopback(List<String> command, String name, int epmdPort)
      throws IOException {
    return startCommand(command, name, epmdPort, START_BOUND);
  }

  /** Adds {@code --http} to the whole command of a node, and runs it. */
  public static StarlingProcess startCommand(
      List<String> command, String name, int epmdPort, Duration bound) throws IOException {
    String http = "127.0.0.1:" + Ports.free();
    command.addAll(List.of("--http", http));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put("ERL_EPMD_PORT", Integer.toString(epmdPort));
    return await(new StarlingProcess(name, run(builder), http), bound);
  }

  /** Starts the node with a given HTTP port, such as that of an earlier process. */
  public static StarlingProcess startAt(
      int httpPort, String name, String cookie, int epmdPort, String... options)
      throws IOException {
    List<String> command = command(name, cookie, options);
    String http = "127.0.0.1:" + httpPort;
    command.addAll(List.of("--http", http));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put("ERL_EPMD_PORT", Integer.toString(epmdPort));
    return await(new StarlingProcess(name, run(builder), http), START_BOUND);
  }

  /** Starts the node on a simulated host, with the default ports. */
  public static StarlingProcess start(Lan.Host host, String name, String cookie, String... options)
      throws IOException {
    return start(host, host.prefix(), name, cookie, options);
  }

  /** Starts the node on a simulated host. {@code prefix} runs a command on that host. */
  public static StarlingProcess start(
      Lan.Host host, List<String> prefix, String name, String cookie, String... options)
      throws IOException {
    List<String> command = new ArrayList<>(prefix);
    command.addAll(command(name, cookie, options));
    String http = host.address() + ":4040";
    command.addAll(List.of("--http", http, "--http-token", TOKEN));
    return await(new StarlingProcess(name, run(new ProcessBuilder(command)), http), START_BOUND);
  }

  private static List<String> command(String name, String cookie, String... options) {
    List<String> command = JavaCommand.with("-Xmx128m");
    command.addAll(List.of("dev.starling.app.Main", "node", "--name", name, "--cookie", cookie));
    command.addAll(List.of(options));
    return command;
  }

  private static Process run(ProcessBuilder builder) throws IOException {
    return builder.redirectErrorStream(true).start();
  }

  private static StarlingProcess await(StarlingProcess started, Duration bound) {
    try {
      Await.until(started.name + " answers over HTTP", bound, started::answers);
    } catch (AssertionError e) {
      started.close();
      throw new AssertionError(e.getMessage() + "; output:\n" + started.output(), e);
    }
    return started;
  }

  public String name() {
    return name;
  }

  public Process process() {
    return process;
  }

  /** Returns the base URL, such as {@code http://127.0.0.1:4040}. */
  public String url() {
    return "http://" + http;
  }

  /** Creates a request to the HTTP interface of this node. */
  public HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("http://" + http + path))
        .header("Authorization", "Bearer " + TOKEN);
  }

  /** Returns all events of this node since its start, including future ones. */
  public EventLog events() {
    return EventLog.follow(this, HTTP);
  }

  public JsonNode get(String path) {
    try {
      HttpResponse<String> response = send(path);
      if (response.statusCode() != 200) {
        throw new AssertionError(path + ": " + response.statusCode() + " " + response.body());
      }
      return JSON.readTree(response.body());
    } catch (IOException e) {
      throw new AssertionError(name + " does not answer; output:\n" + output(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }

  /** Returns the value of a metric without labels; 0 if it does not exist yet. */
  public long metric(String name) {
    try {
      String figures = send("/metrics").body();
      return figures
          .lines()
          .filter(line -> line.startsWith(name + " "))
          .mapToLong(line -> (long) Double.parseDouble(line.substring(name.length() + 1)))
          .findFirst()
          .orElse(0);
    } catch (IOException e) {
      throw new AssertionError(name() + " does not answer; output:\n" + output(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }

  /** Sends a PUT request and returns the response. */
  public HttpResponse<String> put(String path, String json) {
    try {
      return HTTP.send(
          request(path)
              .header("Content-Type", "application/json")
              .timeout(Duration.ofSeconds(30))
              .PUT(HttpRequest.BodyPublishers.ofString(json))
              .build(),
          HttpResponse.BodyHandlers.ofString());
    } catch (IOException e) {
      throw new AssertionError(name + " does not answer; output:\n" + output(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }

  private HttpResponse<String> send(String path) throws IOException, InterruptedException {
    return HTTP.send(
        request(path).timeout(Duration.ofSeconds(10)).build(),
        HttpResponse.BodyHandlers.ofString());
  }

  /** Returns what this node knows about another one. */
  public Optional<JsonNode> node(String other) {
    return StreamSupport.stream(get("/api/v1/nodes").spliterator(), false)
        .filter(node -> node.get("node").asString().equals(other))
        .findFirst();
  }

  /** Returns the status of another node, or {@code absent}. */
  public String status(String other) {
    return node(other).map(node -> node.get("status").asString()).orElse("absent");
  }

  public void awaitStatus(String other, String status, Duration bound) {
    Await.until(name + " sees " + other + " " + status, bound, () -> status(other).equals(status));
  }

  public void signal(String signal) throws IOException, InterruptedException {
    new ProcessBuilder("kill", signal, Long.toString(process.pid())).start().waitFor();
  }

  /** Returns the last 1,000 lines of output. */
  public String output() {
    return output.text();
  }

  /** Returns the number of lines printed so far. */
  public long outputLines() {
    return output.count();
  }

  private boolean answers() throws InterruptedException {
    if (!process.isAlive()) {
      throw new AssertionError(name + " ended: " + process.exitValue() + "\n" + output());
    }
    try {
      // Health checks are answered before the node has started.
      return send("/api/v1/node").statusCode() == 200;
    } catch (IOException e) {
      // The port is not open yet, or a busy machine does not serve it in time.
      return false;
    }
  }

  @Override
  public void close() {
    process.destroyForcibly();
    process.onExit().join();
  }
}
