package dev.starling.beam.support;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/** Controls an {@link OverlayNode} in its own process, optionally on its own simulated host. */
public final class OverlayProcess implements AutoCloseable {
  private static final Duration BOUND = Duration.ofSeconds(90);

  /** A number received as a critical message, and whether the message was marked as redelivered. */
  public record Arrival(long number, boolean redelivered) {
    static Arrival parse(String text) {
      String[] words = text.split(" ");
      return new Arrival(Long.parseLong(words[0]), Boolean.parseBoolean(words[1]));
    }
  }

  /** Ping interval, suspect-after, down-after and anti-entropy interval, all in ms. */
  public record Times(int ping, int suspect, int down, int antiEntropy) {
    public static final Times DEFAULT = new Times(1_000, 5_000, 30_000, 60_000);

    /** Short intervals, for tests that wait until a node is down and healthy again. */
    public static final Times SHORT = new Times(300, 1_500, 4_000, 2_000);
  }

  private final String name;
  private final Process process;
  private final ProcessOutput output;
  private final Map<String, CompletableFuture<String>> answers = new ConcurrentHashMap<>();
  private final AtomicLong number = new AtomicLong();
  private final AtomicLong lastAttempted = new AtomicLong(-1);
  private final AtomicLong lastAcknowledged = new AtomicLong(-1);

  /** The age of each stamp when it became visible in this process, in ns, by its number. */
  private final Map<Long, CompletableFuture<Long>> stamps = new ConcurrentHashMap<>();

  private final List<Arrival> arrivals = Collections.synchronizedList(new ArrayList<>());

  private OverlayProcess(String name, ProcessBuilder builder) throws IOException {
    this.name = name;
    CompletableFuture<String> started = new CompletableFuture<>();
    answers.put("0", started);
    this.process = builder.redirectErrorStream(true).start();
    this.output = ProcessOutput.of(process, this::take);
    try {
      result("start", started);
    } catch (AssertionError e) {
      close();
      throw e;
    }
  }

  /** Starts {@code alive@127.0.0.1}. */
  public static OverlayProcess start(String alive, int epmdPort, Times times) throws IOException {
    return start(alive, epmdPort, times, 1);
  }

  public static OverlayProcess start(String alive, int epmdPort, Times times, int quorum)
      throws IOException {
    return start(alive, epmdPort, times, quorum, List.of(), Map.of());
  }

  public static OverlayProcess start(String alive, int epmdPort, Times times, Path data)
      throws IOException {
    return start(alive, epmdPort, times, 1, data);
  }

  public static OverlayProcess start(String alive, int epmdPort, Times times, int quorum, Path data)
      throws IOException {
    return start(alive, epmdPort, times, quorum, List.of(data.toString()), Map.of());
  }

  public static OverlayProcess start(String alive, int epmdPort, Times times, WallClock clock)
      throws IOException {
    return start(alive, epmdPort, times, 1, List.of(), clock.environment());
  }

  public static OverlayProcess start(
      String alive, int epmdPort, Times times, WallClock clock, Path data) throws IOException {
    return start(alive, epmdPort, times, 1, List.of(data.toString()), clock.environment());
  }

  /** Starts {@code alive@127.0.0.1} on a fixed port, without an entry in EPMD. */
  static OverlayProcess startAt(int distPort, String alive, Times times) throws IOException {
    String name = alive + "@127.0.0.1";
    List<String> command = new ArrayList<>(command(name, times, 1));
    command.add(1, "-D" + OverlayNode.DIST_PORT + "=" + distPort);
    return new OverlayProcess(name, new ProcessBuilder(command));
  }

  private static OverlayProcess start(
      String alive,
      int epmdPort,
      Times times,
      int quorum,
      List<String> more,
      Map<String, String> environment)
      throws IOException {
    String name = alive + "@127.0.0.1";
    List<String> command = new ArrayList<>(command(name, times, quorum));
    command.addAll(more);
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put("ERL_EPMD_PORT", Integer.toString(epmdPort));
    builder.environment().putAll(environment);
    return new OverlayProcess(name, builder);
  }

  /** Starts a node on a simulated host. Its name is {@code node@} and the address of the host. */
  public static OverlayProcess start(Lan.Host host, Times times) throws IOException {
    return start(host, times, 1);
  }

  public static OverlayProcess start(Lan.Host host, Times times, int quorum) throws IOException {
    String name = "node@" + host.address();
    List<String> command = new ArrayList<>(host.prefix());
    command.addAll(command(name, times, quorum));
    return new OverlayProcess(name, new ProcessBuilder(command));
  }

  private static List<String> command(String name, Times times, int quorum) {
    List<String> command = JavaCommand.with("-Xmx512m");
    command.addAll(
        List.of(
            OverlayNode.class.getName(),
            name,
            Integer.toString(times.ping),
            Integer.toString(times.suspect),
            Integer.toString(times.down),
            Integer.toString(times.antiEntropy),
            Integer.toString(quorum)));
    return command;
  }

  public String name() {
    return name;
  }

  /** Executes a command of {@link OverlayNode} and returns its answer. */
  public String ask(String command) {
    String id = Long.toString(number.incrementAndGet());
    CompletableFuture<String> answer = new CompletableFuture<>();
    answers.put(id, answer);
    writeLine(id + " " + command);
    String result = result(command, answer);
    answers.remove(id);
    if (result.startsWith("failed: ")) {
      throw new AssertionError(name + ", " + command + ": " + result);
    }
    return result;
  }

  /** Starts a command without waiting for its answer. */
  public void begin(String command) {
    writeLine(number.incrementAndGet() + " " + command);
  }

  private void writeLine(String line) {
    try {
      process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
      process.getOutputStream().flush();
    } catch (IOException e) {
      throw failure(line, e);
    }
  }

  /** Describes a failed command. Adds the exit status, because a killed process prints nothing. */
  private AssertionError failure(String command, Exception cause) {
    String state = process.isAlive() ? "still running" : "exit status " + process.exitValue();
    return new AssertionError(
        name + ", " + command + "; " + state + "; output:\n" + output.text(), cause);
  }

  private <T> T result(String command, CompletableFuture<T> answer) {
    try {
      return answer.get(BOUND.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw failure(command, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }

  /** Executes a command and checks that its answer is {@code null} or {@code true}. */
  public void act(String command) {
    String result = ask(command);
    if (!result.equals("null") && !result.equals("true")) {
      throw new AssertionError(name + ", " + command + ": " + result);
    }
  }

  /** Returns the output other than answers. */
  public String output() {
    return output.text();
  }

  public int number(String command) {
    return Integer.parseInt(ask(command));
  }

  /**
   * Waits until this process sees the stamp with this number. Returns how old it was then, in ns.
   */
  public long ageOfStamp(long stamp) {
    return result("stamp " + stamp, stamp(stamp));
  }

  private CompletableFuture<Long> stamp(long stamp) {
    return stamps.computeIfAbsent(stamp, unknown -> new CompletableFuture<>());
  }

  private boolean take(String line) {
    String[] words = line.split(" ", 2);
    if (words[0].equals("seen")) {
      String[] numbers = words[1].split(" ");
      stamp(Long.parseLong(numbers[0])).complete(Long.parseLong(numbers[1]));
      return true;
    }
    if (words[0].equals("got")) {
      arrivals.add(Arrival.parse(words[1]));
      return true;
    }
    if (words[0].equals("try") || words[0].equals("ack")) {
      (words[0].equals("try") ? lastAttempted : lastAcknowledged).set(Long.parseLong(words[1]));
      return true;
    }
    CompletableFuture<String> answer = answers.get(words[0]);
    if (answer == null || words.length < 2) {
      return false;
    }
    answer.complete(words[1]);
    return true;
  }

  /** Sends a command without waiting for the answer. */
  public CompletableFuture<String> askLater(String command) {
    String id = Long.toString(number.incrementAndGet());
    CompletableFuture<String> answer = new CompletableFuture<>();
    answers.put(id, answer);
    writeLine(id + " " + command);
    return answer;
  }

  public void signal(String signal) throws IOException, InterruptedException {
    new ProcessBuilder("kill", signal, Long.toString(process.pid())).start().waitFor();
  }

  /** Returns the number of the last operation that the process started; -1 if none. */
  public long lastAttempted() {
    return lastAttempted.get();
  }

  /**
   * Returns the number of the last acknowledged operation. Operations are acknowledged in order.
   */
  public long lastAcknowledged() {
    return lastAcknowledged.get();
  }

  /** Returns the received numbers in order; after the end of the process, all of them. */
  public List<Arrival> arrivals() {
    synchronized (arrivals) {
      return List.copyOf(arrivals);
    }
  }

  /** Kills the process. */
  public void kill() {
    // {@code Process.destroyForcibly} would close the streams and lose unread output; the handle
    // does not.
    process.toHandle().destroyForcibly();
    process.onExit().join();
    output.awaitEnd();
  }

  @Override
  public void close() {
    kill();
  }
}
