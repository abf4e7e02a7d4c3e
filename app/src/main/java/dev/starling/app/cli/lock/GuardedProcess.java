package dev.starling.app.cli.lock;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A command and the processes that it starts, none of which outlives a deadline. They run in a
 * session of their own, and {@code guard.sh} signals them. Not thread-safe.
 */
final class GuardedProcess {
  private static final int GUARD_ENDED = 0;
  private static final int GUARD_KILLED = 10;
  private static final long POLL_MILLIS = 50;

  /** The time that the guard keeps for killing. */
  private static final long MARGIN_NANOS = 100_000_000;

  private static final long NANOS_PER_TICK = 10_000_000;

  private final Process guard;
  private final Process command;
  private long deadline;

  /**
   * Starts a command with the input and output of this process.
   *
   * @param deadlineNanos when its processes are killed, by {@link System#nanoTime}
   */
  GuardedProcess(List<String> arguments, Map<String, String> variables, long deadlineNanos)
      throws IOException {
    ProcessBuilder shell =
        inSession(List.of("bash", "--norc", "-c", script(), "starling-lock-guard"))
            .redirectOutput(Redirect.DISCARD)
            .redirectError(Redirect.DISCARD);
    shell.environment().keySet().retainAll(List.of("PATH"));
    ProcessBuilder builder = inSession(arguments).inheritIO();
    restoreLocale(builder.environment());
    builder.environment().putAll(variables);
    this.deadline = uptimeAt(deadlineNanos);
    this.guard = shell.start();
    try {
      this.command = builder.start();
    } catch (IOException e) {
      guard.destroyForcibly();
      throw e;
    }
    tell(Long.toString(command.pid()));
  }

  /** The launcher may have replaced LC_ALL for this JVM, and passes {@code LC_ALL=…} or nothing. */
  private static void restoreLocale(Map<String, String> environment) {
    String original = System.getProperty("starling.caller.locale");
    if (original == null) {
      return;
    }
    if (original.isEmpty()) {
      environment.remove("LC_ALL");
    } else {
      environment.put("LC_ALL", original.substring(original.indexOf('=') + 1));
    }
  }

  private static ProcessBuilder inSession(List<String> arguments) {
    List<String> all = new ArrayList<>(List.of("setsid", "--"));
    all.addAll(arguments);
    return new ProcessBuilder(all);
  }

  private static String script() throws IOException {
    try (InputStream in = GuardedProcess.class.getResourceAsStream("guard.sh")) {
      return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** Replaces the deadline. */
  void allowUntil(long nanos) {
    deadline = uptimeAt(nanos);
    signal("0");
  }

  /** Converts a time to the clock of the guard. A pause in here makes the result earlier. */
  private static long uptimeAt(long nanos) {
    try {
      String seconds = Files.readString(Path.of("/proc/uptime")).split(" ", 2)[0];
      long now = Long.parseLong(seconds.replace(".", ""));
      return now + (nanos - MARGIN_NANOS - System.nanoTime()) / NANOS_PER_TICK;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Sends a signal, such as {@code TERM}, to all processes. */
  void signal(String name) {
    tell(name);
  }

  private void tell(String word) {
    try {
      guard
          .getOutputStream()
          .write((word + " " + deadline + "\n").getBytes(StandardCharsets.US_ASCII));
      guard.getOutputStream().flush();
    } catch (IOException e) {
      // The guard has ended, which hasEnded reports.
    }
  }

  /** Returns whether this system has what the guard needs. */
  static boolean isSupported() {
    return Files.isReadable(Path.of("/proc/uptime"))
        && Stream.of("bash", "setsid").allMatch(GuardedProcess::isInstalled);
  }

  private static boolean isInstalled(String program) {
    return Stream.of(String.valueOf(System.getenv("PATH")).split(":", -1))
        .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
  }

  /** Waits for a moment, and returns whether the guard has ended. */
  boolean hasEnded() throws InterruptedException {
    if (!command.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
      return !guard.isAlive();
    }
    signal("0");
    return guard.waitFor(5 * POLL_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** How the processes have ended. */
  enum End {
    BY_THEMSELVES,
    KILLED,
    /** The guard has failed, and some may still run. */
    UNKNOWN
  }

  /** Kills the processes that still run, and waits for that. */
  End end() throws InterruptedException {
    deadline = 0;
    signal("0");
    int result = guard.waitFor();
    if (result == GUARD_ENDED || result == GUARD_KILLED) {
      return result == GUARD_ENDED ? End.BY_THEMSELVES : End.KILLED;
    }
    Stream.concat(Stream.of(command.toHandle()), command.descendants())
        .toList()
        .forEach(ProcessHandle::destroyForcibly);
    return End.UNKNOWN;
  }

  /** Waits for the command, and returns its exit code, or 128 plus the signal that has ended it. */
  int exitCode() throws InterruptedException {
    return command.waitFor();
  }
}
