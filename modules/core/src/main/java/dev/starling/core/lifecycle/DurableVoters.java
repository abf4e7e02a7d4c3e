package dev.starling.core.lifecycle;

import dev.starling.core.api.Right;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.message.Feature;
import dev.starling.core.port.Greeting;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerListener;
import dev.starling.core.port.PeerView;
import dev.starling.core.port.Timed;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import dev.starling.core.topology.Mandate;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Reports the voters that lack {@code durableAcks}, on a node that was told to have it. Such a
 * voter confirms from memory, so a majority that includes it is no majority of disks. Without a
 * fixed set of voters, each ordinary member counts for a majority, and is therefore reported.
 * Observers are the exception while each majority needs a node with the setting, as beside a single
 * base.
 */
public final class DurableVoters implements PeerListener, Timed {
  private static final long LOOK_NANOS = 1_000_000_000;

  private final PeerView peers;
  private final Function<Now, Mandate> mandate;
  private final BiPredicate<Now, Predicate<String>> isMajority;
  private final Problems problems;

  /** The ordinary members whose last process lacked the setting. */
  private final Set<String> lacking = new TreeSet<>();

  private long lookedNanos;

  /**
   * Knows no member yet.
   *
   * @param isMajority whether some members can confirm a write without this node
   */
  public DurableVoters(
      PeerView peers,
      Function<Now, Mandate> mandate,
      BiPredicate<Now, Predicate<String>> isMajority,
      Problems problems) {
    this.isMajority = isMajority;
    this.peers = peers;
    this.mandate = mandate;
    this.problems = problems;
  }

  @Override
  public void handleGreeted(Now now, Greeting greeting) {
    if (greeting.supports(Feature.DURABLE_ACKS) || peers.isLeaf(greeting.node())) {
      forget(greeting.node());
    } else if (greeting.introduces(Feature.OVERLAY)) {
      lookedNanos = lacking.isEmpty() ? now.nanos() : lookedNanos;
      lacking.add(greeting.node());
    }
  }

  @Override
  public void handleMemberChanged(Now now, SwarmEvent event) {
    if (event instanceof SwarmEvent.NodeForgotten forgotten) {
      forget(forgotten.node());
    }
  }

  private void forget(String node) {
    lacking.remove(node);
    problems.solved(ProblemCause.ACKS_NOT_DURABLE, node);
  }

  @Override
  public void advance(Now now) {
    if (untilNextNanos(now) > 0) {
      return;
    }
    lookedNanos = now.nanos();
    Mandate election = mandate.apply(now);
    boolean needNoDisk =
        isMajority.test(now, node -> lacking.contains(node) && election.hears(node));
    for (String node : lacking) {
      if (counts(election, node, needNoDisk)) {
        problems.report(
            now.epochMillis(),
            ProblemCause.ACKS_NOT_DURABLE,
            node,
            "it confirms writes before they are on its disk, so a power cut can lose a"
                + " write that a majority has confirmed; "
                + ProblemCause.ACKS_NOT_DURABLE.advice());
      } else {
        problems.solved(ProblemCause.ACKS_NOT_DURABLE, node);
      }
    }
  }

  /** A leaf or an observer learns only with the commander whether its swarm has voters. */
  private boolean counts(Mandate election, String node, boolean needNoDisk) {
    List<String> voters =
        election.usesSeats() ? election.voterNames() : election.announcedVoterNames();
    if (election.usesSeats() || !voters.isEmpty()) {
      return voters.contains(node);
    }
    return election.leader() != null
        && peers.may(node, Right.WRITE)
        && (needNoDisk || election.mayCommand(node));
  }

  @Override
  public long untilNextNanos(Now now) {
    return lacking.isEmpty() ? Long.MAX_VALUE : lookedNanos + LOOK_NANOS - now.nanos();
  }
}
