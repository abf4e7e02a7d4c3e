package dev.starling.swarm.internal.events;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Commander;
import dev.starling.core.api.DownReason;
import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Readiness;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Voters;
import dev.starling.core.port.Now;
import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.erldist.internal.Throttle;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Logs each change that an operator asks about after an incident, with its reason as far as this
 * node knows it. Each line begins with the name of the node, because a JVM can run several. Belongs
 * to the event loop.
 */
public final class ChangeLog {
  private static final Logger LOG = BackgroundLogger.of("dev.starling.changes");

  /** A logger of its own, so that a program that logs the events can silence it. */
  private static final Logger MEMBERS = BackgroundLogger.of("dev.starling.changes.members");

  private final String self;

  /** A peer can connect and disconnect endlessly. */
  private final Throttle memberLines;

  private @Nullable Commander commander;
  private @Nullable Commander leader;
  private Voters voters = Voters.NONE;
  private boolean ready;

  /** Whether the commander has announced that it leaves. */
  private boolean commanderLeaves;

  public ChangeLog(String self, LongSupplier nanoClock) {
    this.self = self;
    this.memberLines = new Throttle(500, Duration.ofSeconds(1), nanoClock);
  }

  /** Logs a change that another part of a node knows of. Any thread may call this. */
  public static void write(String node, String text) {
    LOG.log(Level.INFO, "{0}: {1}", node, text);
  }

  /** Logs the start or the end of a node. Any thread may call this. */
  public static void writeOwnMembership(String node, String text) {
    MEMBERS.log(Level.INFO, "{0}: {1}", node, text);
  }

  /**
   * Returns a log of a node's own membership for a shutdown hook. It writes at once, since the JVM
   * does not wait for the background thread. The JDK's logging removes its handlers and levels in a
   * hook of its own, so standard error takes its place, if the level allows these lines now.
   */
  public static Consumer<String> forShutdown(String node) {
    Logger logger = System.getLogger(MEMBERS.getName());
    if (!"java.logging".equals(logger.getClass().getModule().getName())) {
      return text -> logger.log(Level.INFO, "{0}: {1}", node, text);
    }
    return logger.isLoggable(Level.INFO)
        ? text -> System.err.println(node + ": " + text)
        : text -> {};
  }

  /** Logs the event if it is a change of the members. */
  public void handleEvent(SwarmEvent event) {
    String text = describe(event);
    if (text != null && MEMBERS.isLoggable(Level.INFO) && memberLines.take()) {
      long omitted = memberLines.takeSuppressed();
      String note = omitted == 0 ? "" : " (" + omitted + " lines about members left out before)";
      MEMBERS.log(Level.INFO, "{0}: {1}", self, text + note);
    }
  }

  private static @Nullable String describe(SwarmEvent event) {
    if (event instanceof SwarmEvent.NodeUp up) {
      return up.node() + (up.kind() == PeerKind.BEAM ? ", a BEAM node, is up" : " is up");
    }
    if (event instanceof SwarmEvent.NodeDown down) {
      return down.node() + describe(down.reason());
    }
    if (event instanceof SwarmEvent.StatusChange change) {
      if (change.to() == NodeStatus.SUSPECT) {
        return change.node() + " is suspect: it has not answered for suspect-after";
      }
      if (change.from() == NodeStatus.SUSPECT && change.to() == NodeStatus.HEALTHY) {
        return change.node() + " answers again";
      }
    }
    return null;
  }

  private static String describe(DownReason reason) {
    return switch (reason) {
      case TIMEOUT -> " is down: it has not answered for down-after";
      case REFUSED -> " is down: its process has ended, since its host refuses connections to it";
      case NAME_GONE -> " is down: its process has ended, since its host does not know the name";
      case NEW_INCARNATION -> " is down: a new process has its name";
      case LEFT -> " has left";
    };
  }

  /** Logs what an input has changed of the commander, the voters and the readiness. */
  public void handleInput(SwarmCore core, Now now, Readiness readiness) {
    if (core.sessions().hasLeft()) {
      return; // It forgets the commander, whose term goes on.
    }
    Voters nextVoters = core.topology().voters();
    if (nextVoters.version() != voters.version()) {
      logVoters(core, now, nextVoters);
    }
    voters = nextVoters;
    Commander before = commander;
    Commander next = core.topology().commander();
    commanderLeaves |= before != null && isLeaving(core, now, before.node());
    if (next == null ? before != null : !next.equals(before)) {
      String end = before == null ? "" : "; " + whyTermEnded(core, now, before, next);
      write(
          self,
          next == null
              ? "knows no commander" + end
              : next.node() + " commands with the token " + next.token() + end);
      commander = next;
      commanderLeaves = false;
    }
    Commander nextLeader = core.topology().leader();
    if (next == null && nextLeader != null && !nextLeader.equals(leader)) {
      write(self, voters.whyNoCommander());
    }
    leader = nextLeader;
    if (ready != readiness.isReady()) {
      ready = !ready;
      write(self, ready ? "ready" : "not ready: " + String.join("; ", readiness.waitingFor()));
    }
  }

  private String whyTermEnded(SwarmCore core, Now now, Commander before, @Nullable Commander next) {
    String node = before.node();
    if (commanderLeaves) {
      return node + " leaves, and has given up the command";
    }
    if (next != null && next.node().equals(node)) {
      return next.incarnation() == before.incarnation()
          ? "it has begun a new term"
          : "it was restarted";
    }
    if (node.equals(self) && next == null && !voters.whyNoCommander().isEmpty()) {
      return "it no longer commands itself: " + voters.whyNoCommander();
    }
    String trouble = trouble(core, now, node);
    return trouble.isEmpty()
        ? "the term of " + node + " has ended while it runs"
        : "the commander was " + node + ", which" + trouble;
  }

  private void logVoters(SwarmCore core, Now now, Voters next) {
    List<String> names = names(next);
    List<String> parts = new ArrayList<>();
    parts.add(
        names.isEmpty() ? "there are no voters" : "the voters are " + String.join(", ", names));
    for (String node : names(voters)) {
      if (!names.contains(node)) {
        String trouble = isLeaving(core, now, node) ? " leaves" : trouble(core, now, node);
        parts.add(node + (trouble.isEmpty() ? "" : trouble + ", and") + " has no seat any more");
      }
    }
    if (!names.equals(names(voters))) {
      write(self, String.join("; ", parts));
    }
  }

  private static List<String> names(Voters voters) {
    return voters.seats().stream().map(Voters.Voter::node).toList();
  }

  private static boolean isLeaving(SwarmCore core, Now now, String node) {
    return core.topology().participation(now).isLeaving(node);
  }

  /** Returns what is wrong with a node, as the end of a sentence; empty if nothing is known. */
  private String trouble(SwarmCore core, Now now, String node) {
    if (node.equals(self)) {
      return "";
    }
    NodeHealth member = core.monitor().members().health(now, node);
    if (member == null) {
      // A node that has started after a crash has never known the member.
      return core.connector().hasLeft(node) ? " has left" : " is not connected to this node";
    }
    if (member.status() == NodeStatus.DOWN) {
      return " is down";
    }
    return member.status() == NodeStatus.SUSPECT || !member.connected() ? " does not answer" : "";
  }
}
