package dev.starling.simulator.check;

import dev.starling.core.api.Commander;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Token;
import dev.starling.core.api.TopologyNode;
import dev.starling.core.api.Voters;
import dev.starling.core.message.JoinState;
import dev.starling.core.message.Message;
import dev.starling.core.message.TopologyMessage;
import dev.starling.core.topology.TopologySnapshot;
import dev.starling.testkit.world.Observer;
import dev.starling.testkit.world.SimulatedProcess;
import dev.starling.testkit.world.World;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Checks which nodes consider themselves the commander, by the snapshots that applications on them
 * would read at each moment.
 *
 * <ul>
 *   <li>If the quorum is a majority, there is one commander per term and one at any moment.
 *   <li>With a quorum of 1, there is one commander at any moment while nothing fails.
 *   <li>The token that a process shows never goes back.
 *   <li>The join time of a process never changes after it is settled.
 *   <li>The events report the same commander as the snapshot.
 * </ul>
 */
public final class CommanderChecker {
  private static final long CLAIM_NANOS = 2_000_000_000;

  private record Term(String node, long creation, long sinceNanos) {}

  private final Quorum quorum;
  private final boolean majority;
  private final boolean persistentVotes;
  private final Map<Long, Term> terms = new HashMap<>();
  private final Map<Long, ProcessChecker> checkers = new LinkedHashMap<>();
  private boolean faultFree;
  private long elections;

  /**
   * Creates a checker for nodes with the given quorum.
   *
   * @param majority whether any two quorums have a voter in common
   * @param persistentVotes whether votes survive a restart
   */
  public CommanderChecker(Quorum quorum, boolean majority, boolean persistentVotes) {
    this.quorum = quorum;
    this.majority = majority;
    this.persistentVotes = persistentVotes;
  }

  /** Sets whether there are no faults from now on. */
  public void setFaultFree(boolean quiet) {
    this.faultFree = quiet;
  }

  /** Returns the number of times that a node became the commander. */
  public long elections() {
    return elections;
  }

  public Observer observe(SimulatedProcess process) {
    ProcessChecker checker = new ProcessChecker(process);
    checkers.put(process.creation(), checker);
    return checker;
  }

  /** Returns the commander that a node follows now; null if there is none. */
  public static @Nullable Commander commanderOf(SimulatedProcess process) {
    return process.core().topology().snapshot(process.now()).commander(process.now().nanos());
  }

  /** Returns whether all these nodes follow the same commander, which is one of them. */
  public static boolean agree(World world, Collection<String> nodes) {
    List<Commander> followed = new ArrayList<>();
    for (String node : nodes) {
      Commander commander = commanderOf(world.requireProcess(node));
      if (commander == null || !nodes.contains(commander.node())) {
        return false;
      }
      followed.add(commander);
    }
    return followed.stream().distinct().count() == 1;
  }

  /**
   * Returns the node that reports the earliest join time for itself. Ties are broken by node name.
   */
  public static String firstJoined(World world, Collection<String> nodes) {
    String first = "";
    long least = Long.MAX_VALUE;
    for (String node : nodes) {
      SimulatedProcess process = world.requireProcess(node);
      long birth =
          process.core().topology().snapshot(process.now()).nodes(process.now().nanos()).stream()
              .filter(member -> member.node().equals(node))
              .findFirst()
              .orElseThrow()
              .birth()
              .orElseThrow();
      if (birth < least || (birth == least && node.compareTo(first) < 0)) {
        least = birth;
        first = node;
      }
    }
    return first;
  }

  /** Describes which commander each node follows, for error messages. */
  public static String describeCommanders(World world) {
    StringBuilder opinions = new StringBuilder();
    for (String node : world.nodes()) {
      SimulatedProcess process = world.process(node);
      opinions.append(node).append(": ").append(process == null ? "dead" : commanderOf(process));
      opinions.append(process != null && process.isPaused() ? " (stopped); " : "; ");
    }
    return opinions.toString();
  }

  private final class ProcessChecker implements Observer {
    private final SimulatedProcess self;
    private final long startNanos;
    private TopologySnapshot snapshot;
    private @Nullable Token highest;
    private @Nullable Long settledBirth;
    private @Nullable Commander replayed;
    private @Nullable Commander own;

    ProcessChecker(SimulatedProcess self) {
      this.self = self;
      this.startNanos = self.world().nowNanos();
      this.snapshot =
          new TopologySnapshot(
              self.node(),
              quorum,
              null,
              0,
              new long[0],
              List.of(new TopologyNode(self.node(), Role.WINGMATE, OptionalLong.empty())),
              1,
              quorum.isSafe(1),
              Voters.NONE);
    }

    @Override
    public void messageSent(String to, Message message) {
      if (message instanceof TopologyMessage.State state && state.standing() != JoinState.LONE) {
        Long before = settledBirth;
        settledBirth = state.birth();
        if (before != null && before != state.birth()) {
          throw violation("its join time was final at " + before + ", now it is " + state.birth());
        }
      }
    }

    @Override
    public void eventEmitted(SwarmEvent event) {
      if (event instanceof SwarmEvent.CommanderChanged changed) {
        if (!Objects.equals(changed.from(), replayed)) {
          throw violation(
              "according to the events it followed " + replayed + "; the next event is " + changed);
        }
        replayed = changed.to();
      }
    }

    @Override
    public void afterInput() {
      snapshot = self.core().topology().snapshot(self.now());
      check();
    }

    @Override
    public void checkEachSecond() {
      check();
    }

    @Override
    public void died() {
      checkers.remove(self.creation());
    }

    /**
     * Returns the node's own command as an application would read it now; null if it is not the
     * commander.
     */
    private @Nullable Commander ownCommand() {
      Commander commander = snapshot.commander(self.now().nanos());
      return commander != null && commander.node().equals(self.node()) ? commander : null;
    }

    private void check() {
      Commander shown = snapshot.commander(self.now().nanos());
      if (shown != null) {
        checkShown(shown);
      }
      Commander before = own;
      own = ownCommand();
      if (own == null) {
        return;
      }
      if (before == null || before.token().term() != own.token().term()) {
        elections++;
        checkTerm(own.token().term());
      }
      checkOthers();
    }

    private void checkShown(Commander shown) {
      Token last = highest;
      if (last != null && shown.token().compareTo(last) < 0) {
        throw violation("its token was " + last + ", now it is " + shown.token());
      }
      highest = shown.token();
      if (!shown.equals(replayed)) {
        throw violation("the snapshot has " + shown + ", but the events lead to " + replayed);
      }
    }

    private void checkTerm(long term) {
      Term known = terms.get(term);
      if (known == null) {
        terms.put(term, new Term(self.node(), self.creation(), self.world().nowNanos()));
      } else if (majority
          && known.creation() != self.creation()
          && !areVotesLost(known.sinceNanos())) {
        throw violation("it is commander in term " + term + ", but so was " + known);
      }
    }

    private void checkOthers() {
      for (ProcessChecker other : checkers.values()) {
        if (other == this || other.ownCommand() == null) {
          continue;
        }
        if (faultFree || majority) {
          throw violation(
              "it is commander with "
                  + own
                  + " while "
                  + other.self.node()
                  + " does with "
                  + other.ownCommand());
        }
      }
    }

    /**
     * Returns whether enough voters have restarted since then, without their votes, to elect
     * another commander.
     */
    private boolean areVotesLost(long sinceNanos) {
      World world = self.world();
      int fresh = 0;
      for (ProcessChecker checker : checkers.values()) {
        fresh += checker.startNanos >= sinceNanos - CLAIM_NANOS ? 1 : 0;
      }
      for (String node : world.nodes()) {
        fresh += world.process(node) == null ? 1 : 0;
      }
      return !persistentVotes && fresh >= quorum.size();
    }

    private AssertionError violation(String problem) {
      return new AssertionError(
          String.format(
              Locale.ROOT,
              "at %.3f s, topology of %s: %s",
              self.world().nowNanos() / 1e9,
              self.node(),
              problem));
    }
  }
}
