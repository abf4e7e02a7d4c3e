package dev.starling.app.cli.lock;

import dev.starling.app.cli.lock.GuardedProcess.End;
import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.ClientOptions;
import dev.starling.app.cli.options.DurationText;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.cli.text.Printable;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.erldist.internal.Causes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "lock",
    customSynopsis = "starling lock [OPTIONS] NAME -- COMMAND...",
    description = {
      "Runs a command while it holds a named lock, until all processes of the command have ended,"
          + " and exits with its exit code. STARLING_LOCK_TOKEN contains the fencing token. The"
          + " signals HUP, INT, TERM and USR1 are passed on.",
      "If the lock cannot be renewed, the processes get SIGTERM, and SIGKILL before the lock is"
          + " free. They run in a session without a controlling terminal; one that opens its own"
          + " session escapes. Needs Linux, bash and setsid."
    })
public final class LockCommand extends AppCommand {
  /** The environment variable with the fencing token. */
  public static final String TOKEN_VARIABLE = "STARLING_LOCK_TOKEN";

  private static final Duration SHORTEST_TTL = Duration.ofSeconds(1);
  private static final Duration LONGEST = Duration.ofDays(7);

  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the lock.")
  private String name = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "COMMAND",
      description = "The program and its arguments.")
  private List<String> command = new ArrayList<>();

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      converter = DurationText.class,
      description = "How long to wait for a lock that is taken (default: not at all).")
  private Duration wait = Duration.ZERO;

  @Option(
      names = "--at-least",
      paramLabel = "DURATION",
      converter = DurationText.class,
      description = "Keep the lock taken for this long, even if the command ends earlier.")
  private Duration atLeast = Duration.ZERO;

  @Option(
      names = "--at-most",
      paramLabel = "DURATION",
      converter = DurationText.class,
      description = "Send SIGTERM after this time, and SIGKILL a quarter of --ttl later.")
  private @Nullable Duration atMost;

  @Option(
      names = "--ttl",
      paramLabel = "DURATION",
      converter = DurationText.class,
      description =
          "How long the lock lasts without a renewal. It should be several times the --lease of"
              + " the nodes (default: ${DEFAULT-VALUE}).")
  private Duration ttl = Duration.ofSeconds(30);

  @Option(
      names = "--owner",
      paramLabel = "TEXT",
      description = "Describes the holder in \"starling locks\" (default: host and process id).")
  private @Nullable String owner;

  @Mixin private final ClientOptions client = new ClientOptions();

  @Override
  public Integer call() throws Exception {
    check();
    if (!GuardedProcess.isSupported()) {
      say("this command needs Linux, and the programs bash and setsid on the PATH");
      return ExitCode.FAILED;
    }
    RemoteLease lease;
    try {
      String holder = owner == null ? defaultOwner() : owner;
      lease =
          RemoteLease.acquire(
              client.client(), new RemoteLease.Terms(name, holder, ttl, atLeast), wait);
    } catch (ApiException e) {
      if (e.status() != RemoteLease.TAKEN) {
        throw e;
      }
      say(String.valueOf(e.getMessage()));
      return ExitCode.LOCK_TAKEN;
    }
    Queue<String> signals = new ConcurrentLinkedQueue<>();
    try (Signals ignored = new Signals(signals::add);
        Renewal renewal = new Renewal(lease, ttl.dividedBy(10))) {
      return run(lease, renewal, signals);
    }
  }

  private void check() {
    // In "lock -- -name -- command", the first separator is for the name.
    if (command.size() > 1 && command.get(0).equals("--")) {
      command.remove(0);
    }
    String fault = null;
    if (name.isEmpty()) {
      fault = "NAME is empty";
    } else if (!command.stream().allMatch(Printable::isDecoded)) {
      fault = "COMMAND has bytes that are not UTF-8, and would be changed; put it into a script";
    } else if (ttl.compareTo(SHORTEST_TTL) < 0 || ttl.compareTo(LONGEST) > 0) {
      fault = "ttl must be 1s to 168h";
    } else if (atLeast.compareTo(LONGEST) > 0) {
      fault = "at-least must not exceed 168h";
    } else if (atMost != null && atLeast.compareTo(atMost) > 0) {
      fault = "at-least must not exceed --at-most";
    }
    if (fault != null) {
      throw usageError(new IllegalArgumentException(fault));
    }
  }

  /** Reads the host name without asking DNS. */
  private static String defaultOwner() throws IOException {
    return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip()
        + ", pid "
        + ProcessHandle.current().pid();
  }

  private int run(RemoteLease lease, Renewal renewal, Queue<String> signals)
      throws InterruptedException, ApiException {
    if (isEnding(renewal)) {
      throw new ApiException("the node has answered too late; try a longer --ttl");
    }
    GuardedProcess process;
    try {
      process =
          new GuardedProcess(command, Map.of(TOKEN_VARIABLE, lease.token()), renewal.endNanos());
    } catch (IOException e) {
      release(lease);
      throw new ApiException("the command cannot be started: " + Causes.describe(e));
    }
    boolean stopped;
    End end;
    try {
      stopped = supervise(process, renewal, signals);
    } finally {
      end = process.end();
    }
    if (end == End.UNKNOWN) {
      say("processes of the command may still run; the lock stays taken until its time is over");
      return ExitCode.LOCK_LOST;
    }
    if (end == End.KILLED) {
      say("the command was killed, because its time under the lock is over");
    }
    if (!renewal.isLost() && renewal.endNanos() - System.nanoTime() > 0) {
      release(lease);
    }
    return stopped || end == End.KILLED ? ExitCode.LOCK_LOST : process.exitCode();
  }

  /** Waits for the end of the processes, and returns whether they had to be stopped. */
  private boolean supervise(GuardedProcess process, Renewal renewal, Queue<String> signals)
      throws InterruptedException {
    long begin = System.nanoTime();
    long allowedNanos = renewal.endNanos();
    boolean stopped = false;
    process.allowUntil(allowedNanos);
    while (!process.hasEnded()) {
      for (String signal = signals.poll(); signal != null; signal = signals.poll()) {
        process.signal(signal);
      }
      if (stopped) {
        continue;
      }
      long now = System.nanoTime();
      long endNanos = renewal.endNanos();
      boolean lost = isEnding(renewal);
      if (lost || (atMost != null && Duration.ofNanos(now - begin).compareTo(atMost) >= 0)) {
        stopped = true;
        process.allowUntil(now + Math.min(graceNanos(), endNanos - now));
        process.signal("TERM");
        say(
            "stopping the command: "
                + (lost
                    ? "the lock cannot be renewed: " + renewal.failure()
                    : "--at-most is over"));
      } else if (endNanos != allowedNanos) {
        allowedNanos = endNanos;
        process.allowUntil(endNanos);
      }
    }
    return stopped;
  }

  private boolean isEnding(Renewal renewal) {
    return renewal.isLost() || renewal.endNanos() - System.nanoTime() < graceNanos();
  }

  /** Returns the time between SIGTERM and SIGKILL. */
  private long graceNanos() {
    return ttl.toNanos() / 4;
  }

  private void release(RemoteLease lease) {
    try {
      lease.release();
    } catch (NotReachableException | ApiException e) {
      boolean ended = e instanceof ApiException refused && refused.status() == 404;
      say((ended ? "" : "the lock stays taken until its time is over: ") + e.getMessage());
    }
  }

  private void say(String text) {
    err().println("starling lock: " + Printable.of(text));
    err().flush();
  }
}
