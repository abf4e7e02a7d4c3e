package dev.starling.app.demo;

import dev.starling.app.client.NotReachableException;
import dev.starling.server.internal.LocalToken;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs and observes three JVM nodes and, if Erlang is installed, a BEAM node. */
public final class Demo {
  /** Host part of all node names. */
  static final String HOST = "@127.0.0.1";

  private static final List<String> JVM_NODES =
      List.of("jvm1" + HOST, "jvm2" + HOST, "jvm3" + HOST);
  private static final String BEAM_NODE = "beam1" + HOST;
  private static final String KILL =
      System.getProperty("os.name", "").startsWith("Windows") ? "taskkill -f -pid" : "kill -9";
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  /** A node starts in a second or two, but needs longer on a busy machine. */
  private static final Duration START_TIMEOUT = Duration.ofMinutes(1);

  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(10);

  /** Longer than a node needs to leave the swarm. */
  private static final Duration END_TIMEOUT = Duration.ofSeconds(8);

  private final DemoReport report;
  private final @Nullable Path erl;
  private final @Nullable Duration length;
  private final @Nullable Duration killAfter;
  private final SeenNodes seenNodes;
  private final long startNanos = System.nanoTime();
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final List<JvmNode> jvmNodes = new ArrayList<>();
  private final List<DemoNode> nodes = new ArrayList<>();
  private Agreement agreement = Agreement.NONE;
  private CommanderVotes election = CommanderVotes.NONE;
  private @Nullable String commander;

  /** Whether the nodes have met and have all entities, so that the others can do without one. */
  private boolean isSettled;

  private final Set<DemoNode> ended = new HashSet<>();
  private boolean hasKilled;
  private @Nullable Long failoverMillis;
  private final Set<String> problems = new LinkedHashSet<>();

  /**
   * Creates a demo.
   *
   * @param erl path of {@code erl}, null for no BEAM node
   * @param length run time after all nodes have started, null to run until {@link #stop}
   * @param killAfter time from the start of the nodes until the commander is killed, null for never
   */
  Demo(
      DemoReport report,
      @Nullable Path erl,
      @Nullable Duration length,
      @Nullable Duration killAfter) {
    this.report = report;
    this.erl = erl;
    this.length = length;
    this.killAfter = killAfter;
    List<String> names = new ArrayList<>(JVM_NODES);
    if (erl != null) {
      names.add(BEAM_NODE);
    }
    this.seenNodes = new SeenNodes(names);
  }

  /** Creates a demo that reports in text. Uses {@code erl} from the {@code PATH}. */
  public static Demo asText(
      PrintWriter out, @Nullable Duration length, @Nullable Duration killAfter) {
    return create(new Timeline(out), length, killAfter);
  }

  /**
   * Creates a demo that writes events as JSON to {@code out}, and all other output to {@code err}.
   */
  public static Demo asJson(
      PrintWriter out, PrintWriter err, @Nullable Duration length, @Nullable Duration killAfter) {
    return create(new JsonReport(out, err), length, killAfter);
  }

  private static Demo create(
      DemoReport report, @Nullable Duration length, @Nullable Duration killAfter) {
    Path erl = BeamNode.find(System.getenv("PATH"));
    if (erl == null) {
      report.note("no BEAM node, since there is no erl on the PATH");
    }
    return new Demo(report, erl, length, killAfter);
  }

  /** Ends the demo early. May be called from any thread. */
  public void stop() {
    stopped.countDown();
  }

  /**
   * Runs the demo to its end.
   *
   * @return whether every node saw every other node, and all JVM nodes that still run agree on the
   *     shared state and the commander
   * @throws IOException if a process cannot be started
   */
  public boolean run() throws IOException, InterruptedException {
    Summary summary;
    try {
      DemoNetwork network = DemoNetwork.create();
      startJvmNodes(network);
      if (awaitStart(network)) {
        watch();
      }
      summary = summarize();
    } finally {
      end();
    }
    report.summary(summary, seenNodes);
    return summary.ok();
  }

  private void startJvmNodes(DemoNetwork network) throws IOException {
    List<Integer> ports = DemoNetwork.freeHttpPorts(JVM_NODES.size());
    for (int i = 0; i < JVM_NODES.size(); i++) {
      String name = JVM_NODES.get(i);
      report.note("%s starts".formatted(name));
      JvmNode node = JvmNode.start(name, ports.get(i), network, line -> report.output(name, line));
      jvmNodes.add(node);
      nodes.add(node);
    }
  }

  /** Waits until all nodes have started. Returns false if the demo ends before that. */
  private boolean awaitStart(DemoNetwork network) throws IOException, InterruptedException {
    List<JvmNode> starting = new ArrayList<>(jvmNodes);
    while (!starting.isEmpty()) {
      for (JvmNode node : jvmNodes) {
        if (node.isReady() && starting.remove(node)) {
          report.note("%s runs; %s".formatted(node.name(), LocalToken.dashboard(node.url())));
          node.follow(event -> report.event(node.name(), event));
        }
      }
      // The first JVM node serves EPMD, which erl needs at startup.
      if (starting.size() < jvmNodes.size() && nodes.size() == jvmNodes.size()) {
        startBeamNode(network);
      }
      if (isOver(startNanos, START_TIMEOUT)) {
        return false;
      }
    }
    return true;
  }

  private void startBeamNode(DemoNetwork network) throws IOException {
    if (erl != null) {
      report.note("%s starts; %s".formatted(BEAM_NODE, erl));
      nodes.add(BeamNode.start(erl, BEAM_NODE, network, line -> report.output(BEAM_NODE, line)));
    }
  }

  private void watch() throws InterruptedException {
    long beginNanos = System.nanoTime();
    boolean wasComplete = false;
    boolean wasReplicated = false;
    MessageTraffic messages = new MessageTraffic(report::note, erl == null ? null : BEAM_NODE);
    try (EntityTraffic traffic = EntityTraffic.start(jvmNodes, report::note)) {
      do {
        pollNodes();
        if (seenNodes.complete() && !wasComplete) {
          wasComplete = true;
          report.note("every node sees every other");
          messages.begin();
        }
        followCommander();
        // Entities that only the commander has would be lost with it.
        if (isTimeToKill(beginNanos)) {
          failOver();
        }
        messages.sendDue(running());
        if (!wasReplicated && Agreement.allHaveAllEntities(jvmNodes)) {
          wasReplicated = true;
          int entities = Agreement.expectedEntities(jvmNodes);
          report.note("every JVM node shows all %d entities".formatted(entities));
        }
        if (!isSettled && wasComplete && wasReplicated && commander != null) {
          isSettled = true;
          invite();
        }
      } while (!isOver(beginNanos, timeLimit()));
    }
    if (problems.isEmpty()) {
      agreement = Agreement.of(running(), Agreement.expectedEntities(jvmNodes));
      if (!agreement.complete()) {
        problems.add(agreement.describe());
      }
      election = CommanderVotes.of(running(), ELECTION_TIMEOUT);
      if (election.commander() == null) {
        problems.add(election.describe());
      }
      pollNodes(); // On a busy machine, the first round can take all the time.
      if (killAfter != null && !hasKilled) {
        problems.add("the demo ended before the commander was killed");
      }
    }
  }

  /** Reports the first commander, and each successor of one that has ended. */
  private void followCommander() {
    if (commanderNode() == null) {
      commander = CommanderVotes.poll(running()).commander();
      if (commander != null) {
        report.note("every JVM node follows " + commander);
        if (isSettled) {
          invite();
        }
      }
    }
  }

  private @Nullable JvmNode commanderNode() {
    return running().stream().filter(node -> node.name().equals(commander)).findAny().orElse(null);
  }

  /** Names a dashboard that outlasts the commander, and how to kill the commander. */
  private void invite() {
    JvmNode leader = commanderNode();
    JvmNode other =
        running().stream().filter(node -> !node.equals(leader)).findFirst().orElse(null);
    JvmNode shown = other == null ? running().get(0) : other;
    report.note(
        "open %s for a dashboard; Ctrl-C stops the demo"
            .formatted(LocalToken.dashboard(shown.url())));
    if (leader != null && other != null && killAfter == null) {
      report.note(
          "to see another node take over, kill the commander %s in another terminal: %s %d"
              .formatted(leader.name(), KILL, leader.process().pid()));
    }
  }

  /** Returns the run time. The demo runs longer if the nodes are not ready for the kill yet. */
  private @Nullable Duration timeLimit() {
    boolean isKillPending = killAfter != null && !hasKilled;
    return length != null && isKillPending ? length.plus(START_TIMEOUT) : length;
  }

  private List<JvmNode> running() {
    return jvmNodes.stream().filter(node -> !ended.contains(node)).toList();
  }

  private boolean isTimeToKill(long beginNanos) {
    return killAfter != null
        && !hasKilled
        && isSettled
        && running().size() > 1
        && System.nanoTime() - beginNanos >= killAfter.toNanos();
  }

  /** Kills the commander, and measures the time until the others have a new one. */
  private void failOver() throws InterruptedException {
    CommanderVotes before = CommanderVotes.of(running(), ELECTION_TIMEOUT);
    for (JvmNode node : running()) {
      if (node.name().equals(before.commander())) {
        report.note("%s commands, and is killed".formatted(node.name()));
        hasKilled = true;
        ended.add(node);
        long killNanos = System.nanoTime();
        node.process().kill();
        CommanderVotes after = CommanderVotes.of(running(), ELECTION_TIMEOUT);
        if (after.commander() != null) {
          commander = after.commander();
          failoverMillis = (System.nanoTime() - killNanos) / 1_000_000;
          report.note(
              "every other JVM node follows %s, %d ms later"
                  .formatted(after.commander(), failoverMillis));
        }
        return;
      }
    }
    problems.add(before.describe());
  }

  private void pollNodes() {
    for (DemoNode node : nodes) {
      if (ended.contains(node)) {
        continue;
      }
      try {
        seenNodes.add(node.name(), node.visibleNodes());
      } catch (NotReachableException e) {
        // The node is ending, or busy and polled again soon.
      }
    }
  }

  /**
   * Waits for {@link #POLL_INTERVAL}. Returns whether the demo is over; {@code time} null means no
   * time limit.
   */
  private boolean isOver(long beginNanos, @Nullable Duration time) throws InterruptedException {
    for (DemoNode node : nodes) {
      if (!node.process().isAlive() && stopped.getCount() > 0 && ended.add(node)) {
        if (isSettled && !running().isEmpty()) {
          report.note(node.name() + " has ended; the others go on");
        } else {
          problems.add(node.name() + " ended before the demo did");
        }
      }
    }
    return !problems.isEmpty()
        || stopped.await(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
        || (time != null && System.nanoTime() - beginNanos > time.toNanos());
  }

  private Summary summarize() {
    List<Summary.NodeLine> lines = new ArrayList<>();
    for (String name : seenNodes.nodes()) {
      Set<String> missing = seenNodes.missing(name);
      if (!missing.isEmpty()) {
        problems.add(name + " never saw " + String.join(", ", missing));
      }
    }
    for (DemoNode node : nodes) {
      lines.add(
          new Summary.NodeLine(
              node.name(),
              node.kind(),
              url(node),
              seenNodes.seen(node.name()),
              seenNodes.missing(node.name()),
              agreement.entities(node.name()),
              agreement.waypoints(node.name())));
    }
    return new Summary(
        "summary",
        System.currentTimeMillis(),
        problems.isEmpty(),
        agreement.complete(),
        election.commander(),
        failoverMillis,
        (System.nanoTime() - startNanos) / 1_000_000,
        lines,
        List.copyOf(problems));
  }

  private static @Nullable String url(DemoNode node) {
    URI url = node.url();
    return url == null ? null : url.toString();
  }

  private void end() throws InterruptedException {
    nodes.forEach(node -> node.process().terminate());
    for (DemoNode node : nodes) {
      node.process().awaitEnd(END_TIMEOUT);
    }
  }
}
