package dev.starling.app.cli.node;

import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.DurationText;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.demo.Demo;
import dev.starling.erldist.support.Delays;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "demo",
    description = {
      "Runs three JVM nodes on this machine, each in its own process, and a BEAM node if erl is on"
          + " the PATH. They find each other by gossip on the loopback interface and elect a"
          + " commander. Each JVM node moves entities, which are replicated to the others. If you kill a node, the others go on.",
      "Exits with 0 if every node saw every other node, and if at the end all JVM nodes that still run have the"
          + " same shared state and the same commander."
    })
public final class DemoCommand extends AppCommand {
  /** Longer than the demo needs to stop its processes. */
  private static final Duration END_TIMEOUT = Duration.ofSeconds(30);

  @Option(
      names = "--for",
      paramLabel = "DURATION",
      converter = DurationText.class,
      description = "Time to run after all nodes have started (default: until Ctrl-C).")
  private @Nullable Duration length;

  @Option(
      names = "--kill-commander-after",
      paramLabel = "DURATION",
      converter = DurationText.class,
      description =
          "Kills the commander this long after all nodes have started, to show how another node"
              + " takes over (default: never).")
  private @Nullable Duration killAfter;

  @Option(
      names = "--json",
      description =
          "Prints each event as a line of JSON, as in GET /api/v1/events, with the node that"
              + " reported it, and a summary at the end.")
  private boolean json;

  /** Completed with the exit code when the demo has ended. */
  private final CompletableFuture<Integer> ended = new CompletableFuture<>();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (length != null && killAfter != null && killAfter.compareTo(length) > 0) {
      throw usageError(
          new IllegalArgumentException(
              "kill-commander-after: '%s' is not usable; accepted: a duration up to --for, which is %s"
                  .formatted(DurationText.format(killAfter), DurationText.format(length))));
    }
    Demo demo =
        json ? Demo.asJson(out(), err(), length, killAfter) : Demo.asText(out(), length, killAfter);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> interrupted(demo), "interrupted"));
    int exitCode = ExitCode.FAILED;
    try {
      exitCode = demo.run() ? ExitCode.DONE : ExitCode.FAILED;
    } finally {
      ended.complete(exitCode);
    }
    return exitCode;
  }

  /** Ends the demo on Ctrl-C, with the usual summary and exit code. */
  private void interrupted(Demo demo) {
    if (ended.isDone()) {
      return;
    }
    demo.stop();
    int exitCode = Delays.limit(ended, END_TIMEOUT).exceptionally(_ -> ExitCode.FAILED).join();
    Runtime.getRuntime().halt(exitCode);
  }
}
