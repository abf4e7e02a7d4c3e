package dev.starling.app.cli.node;

import dev.starling.app.cli.log.LastingLogManager;
import dev.starling.app.cli.log.Logging;
import dev.starling.app.cli.log.SwarmLog;
import dev.starling.app.cli.options.DurationText;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.erldist.support.Daemons;
import dev.starling.server.SwarmServer;
import dev.starling.server.internal.LocalToken;
import dev.starling.swarm.Handover;
import dev.starling.swarm.Self;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.swarm.internal.BuilderAccess;
import dev.starling.swarm.internal.SwarmNode;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A running node with its HTTP interface. */
public final class NodeProcess implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(NodeProcess.class.getName());

  /** Time for closing files and connections after the handover. */
  private static final Duration CLOSING = Duration.ofSeconds(3);

  private static final int MAX_STALLED_SECONDS = 60;

  private final Swarm swarm;
  private final @Nullable SwarmServer http;
  private final Subscription log;
  private final CountDownLatch ended = new CountDownLatch(1);
  private volatile Handover handover = Handover.COMPLETE;

  /**
   * Takes ownership of a node.
   *
   * @param http the server that started the node, null for none
   */
  public NodeProcess(Swarm swarm, @Nullable SwarmServer http) {
    this.swarm = swarm;
    this.http = http;
    Logging.setNode(swarm.self().name());
    this.log = swarm.subscribe(new SwarmLog(System::nanoTime));
  }

  /**
   * Starts a node that logs its events and leaves at SIGTERM while it waits for the shared data.
   */
  static Swarm start(SwarmBuilder builder, Duration leaveTimeout) {
    SwarmNode node = SwarmNode.start(BuilderAccess.settingsOf(builder));
    NodeProcess waiting = new NodeProcess(node, null);
    Thread hook = waiting.leaveAtShutdown(leaveTimeout);
    try {
      return node.finishStart();
    } finally {
      waiting.log.close();
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException shuttingDown) {
        waiting.awaitLeft(leaveTimeout.plus(CLOSING));
      }
    }
  }

  /** Prints name and addresses of the node, one {@code key value} pair per line. */
  void describe(PrintWriter out) {
    Map<String, Object> description = description();
    if (http != null && !LocalToken.dashboard(http.url()).equals(http.url().toString())) {
      description.put("dashboard", LocalToken.dashboard(http.url()));
    }
    description.forEach((key, value) -> out.printf("%-10s %s%n", key, value));
    out.flush();
  }

  /** Logs the same in one entry, for programs that read standard output and the log together. */
  void logStart() {
    String text =
        description().entrySet().stream()
            .map(entry -> entry.getKey() + " " + entry.getValue())
            .collect(Collectors.joining(", "));
    LOG.log(System.Logger.Level.INFO, "the node has started: " + text);
  }

  private Map<String, Object> description() {
    Self self = swarm.self();
    Map<String, Object> description = new LinkedHashMap<>();
    description.put("starling", self.version());
    description.put("node", self.name());
    description.put("port", self.port());
    description.put("http", http == null ? "off" : http.url());
    return description;
  }

  /** Adds a shutdown hook that leaves the swarm, and ends the process even if that hangs. */
  Thread leaveAtShutdown(Duration leaveTimeout) {
    LastingLogManager.keepHandlers();
    Thread hook =
        new Thread(
            () -> {
              int exitCode = leave(leaveTimeout.plus(CLOSING));
              Logging.flush();
              Runtime.getRuntime().halt(exitCode);
            },
            "shutdown");
    Runtime.getRuntime().addShutdownHook(hook);
    return hook;
  }

  /** Leaves the swarm, and returns the exit code. */
  public int leave(Duration timeout) {
    Daemons.start("leave", this::close);
    if (!awaitLeft(timeout)) {
      LOG.log(
          System.Logger.Level.ERROR,
          "the node did not leave the swarm within " + DurationText.format(timeout));
      return ExitCode.FAILED;
    }
    if (handover.isComplete()) {
      LOG.log(System.Logger.Level.INFO, "the node has left the swarm");
      return ExitCode.DONE;
    }
    // The node has logged what it missed.
    LOG.log(
        System.Logger.Level.WARNING,
        "the handover is incomplete; the exit code is " + ExitCode.HANDOVER_INCOMPLETE);
    return ExitCode.HANDOVER_INCOMPLETE;
  }

  private boolean awaitLeft(Duration timeout) {
    try {
      return ended.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /**
   * Waits until the node has left the swarm.
   *
   * @return false if the node's event loop is stalled and the process should exit
   */
  boolean awaitEnd() throws InterruptedException {
    // Counts iterations instead of reading a clock, since the whole process may have been
    // suspended.
    for (int stalledSeconds = 0; stalledSeconds < MAX_STALLED_SECONDS; ) {
      if (ended.await(1, TimeUnit.SECONDS)) {
        return true;
      }
      stalledSeconds = swarm.stalledFor().isZero() ? 0 : stalledSeconds + 1;
    }
    LOG.log(
        System.Logger.Level.ERROR,
        "the event loop of this node has been stalled for "
            + MAX_STALLED_SECONDS
            + " s; the process exits, so that it can be restarted");
    return false;
  }

  @Override
  public void close() {
    handover = http == null ? swarm.leave() : http.leave();
    ended.countDown();
  }
}
