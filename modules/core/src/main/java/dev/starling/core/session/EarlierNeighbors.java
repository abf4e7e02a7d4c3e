package dev.starling.core.session;

import dev.starling.core.api.Problem;
import dev.starling.core.label.LabelExchange;
import dev.starling.core.link.LinkScheduler;
import dev.starling.core.message.Feature;
import dev.starling.core.monitor.MemberPlaces;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import dev.starling.core.port.SwarmSize;
import dev.starling.core.port.Timed;
import dev.starling.core.problem.Problems;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a large fleet from filling the neighbors of earlier releases, which have one small list for
 * all members and would then refuse a base. While the swarm fits that list, they are told of all
 * leaves. Beyond that they see only a part, and no vehicle is refused for their sake.
 */
final class EarlierNeighbors implements Timed {
  private static final Problems.Cause PARTIAL =
      new Problems.Cause(Problem.Kind.PEER, "fleet-too-large");
  private static final String TEXT =
      "its release lists at most 4,096 members, so it is told of only a part of the leaves, and its messages do not reach the others; upgrade it";

  /** For bases that start, and because the groups differ in size. */
  private static final int SPARE_PLACES = 256;

  /** Each takes memory for the whole fleet. Further unrestricted leaves get the whole roster. */
  private static final int MAX_LEAVES = 16;

  /** Otherwise each vehicle that comes or goes could show and hide a group. */
  private static final int SLACK_GROUPS = 2;

  /** The time that a node of this release has to repeat its hello. */
  private static final long GRACE_NANOS = 5_000_000_000L;

  private static final long LOOK_NANOS = 1_000_000_000;
  private static final long STEP_NANOS = 20_000_000;

  /** A neighbor that turns out to read large fleets gets so many groups in a step. */
  private static final int GROUPS_AT_ONCE = 2;

  private final MemberPlaces members;
  private final PeerView peers;
  private final LinkScheduler links;
  private final LabelExchange labels;
  private final Problems problems;
  private final Map<String, ShownLeaves> readers = new LinkedHashMap<>();

  /** The former readers that are yet to get some of the leaves. */
  private final Map<String, ShownLeaves> released = new LinkedHashMap<>();

  private boolean withholds;
  private @Nullable Long dueNanos;

  EarlierNeighbors(
      MemberPlaces members,
      PeerView peers,
      LinkScheduler links,
      LabelExchange labels,
      Problems problems) {
    this.members = members;
    this.peers = peers;
    this.links = links;
    this.labels = labels;
    this.problems = problems;
  }

  /**
   * Returns whether a member begins to count as such a neighbor. One of this release that knew of
   * no leaf does so until it has repeated its hello.
   */
  boolean handleGreeted(Now now, Session session) {
    if (session.supports(Feature.FLEETS)) {
      release(session);
      return false;
    } else if (!session.supports(Feature.LEAVES)
        || session.door != null
        || session.shown != null
        || peers.isLeaf()
        || (session.leafLink
            && readers.keySet().stream().filter(peers::isLeaf).count() >= MAX_LEAVES)) {
      return false;
    }
    ShownLeaves shown = new ShownLeaves(now.nanos(), session.node(), peers::isLeaf);
    while (shown.groups() > fittingGroups(shown)) {
      shown.hideGroup(links);
      withholds = true;
    }
    session.shown = shown;
    readers.put(session.node(), shown);
    return true;
  }

  private void release(Session session) {
    ShownLeaves shown = session.shown;
    if (shown != null) {
      handleEnded(session.node());
      if (shown.groups() < ShownLeaves.GROUPS) {
        released.put(session.node(), shown);
      }
    }
  }

  private void showReleased() {
    Iterator<ShownLeaves> first = released.values().iterator();
    ShownLeaves shown = first.next();
    for (int i = 0; i < GROUPS_AT_ONCE && shown.groups() < ShownLeaves.GROUPS; i++) {
      shown.showGroup(links, labels.snapshot());
    }
    if (shown.groups() == ShownLeaves.GROUPS) {
      first.remove();
    }
  }

  void handleEnded(String node) {
    released.remove(node);
    if (readers.remove(node) != null) {
      problems.solved(PARTIAL, node);
    }
  }

  private boolean fits() {
    return members.live(true) + members.live(false) <= SwarmSize.ORDINARY;
  }

  private int fittingGroups(ShownLeaves shown) {
    int room = SwarmSize.ORDINARY - SPARE_PLACES - members.live(false) - shown.ownLeaves();
    int others = Math.max(1, members.live(true) - shown.ownLeaves());
    return fits() ? ShownLeaves.GROUPS : Math.max(0, ShownLeaves.GROUPS * room / others);
  }

  @Override
  public void advance(Now now) {
    if (!released.isEmpty()) {
      showReleased();
    }
    if (untilLookNanos(now) > 0) {
      return;
    }
    withholds = false;
    dueNanos = now.nanos() + LOOK_NANOS;
    readers.forEach((node, shown) -> adjust(now, node, shown));
  }

  private void adjust(Now now, String node, ShownLeaves shown) {
    int missing = fittingGroups(shown) - shown.groups();
    if (missing < 0) {
      shown.hideGroup(links);
      dueNanos = now.nanos() + STEP_NANOS;
    } else if (missing > (fits() ? 0 : SLACK_GROUPS)) {
      shown.showGroup(links, labels.snapshot());
      dueNanos = now.nanos() + STEP_NANOS;
    }
    if (shown.groups() < ShownLeaves.GROUPS) {
      withholds = true;
      if (now.nanos() - shown.sinceNanos >= GRACE_NANOS) {
        problems.report(now.epochMillis(), PARTIAL, node, TEXT);
      }
    } else {
      problems.solved(PARTIAL, node);
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    return released.isEmpty() ? untilLookNanos(now) : 0;
  }

  private long untilLookNanos(Now now) {
    if (readers.isEmpty() || (!withholds && fits())) {
      return Long.MAX_VALUE;
    }
    return dueNanos == null ? 0 : Math.max(0, dueNanos - now.nanos());
  }
}
