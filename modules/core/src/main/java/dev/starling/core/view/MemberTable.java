package dev.starling.core.view;

import dev.starling.core.message.LongList;
import dev.starling.core.message.MemberRecord;
import dev.starling.core.message.NameHash;
import dev.starling.core.port.Now;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The records of all members, and the paths that follow from their links. A record proves nothing
 * by itself: a member counts as alive only while working links lead from this node to it.
 *
 * <p>Source: the link-state database of OSPF, RFC 2328.
 */
final class MemberTable {
  /** How long a record without a path is kept. The record that links to it may arrive later. */
  private static final long KEEP_LOST_NANOS = 20_000_000_000L;

  private final int capacity;
  private final Member self;
  private final MemberIndex byId = new MemberIndex();

  /** A link to a restarted node must not lead to the record of its earlier process. */
  private final MemberIndex byProcess = new MemberIndex();

  private final List<Member> others = new ArrayList<>();
  private List<Member> reachable;
  private long searches;

  /** The links of this node at the last {@link #findPaths}: neighbors and bridges, and the rest. */
  private List<LongList> ownLinks = List.of();

  private LongList doubtedLinks = LongList.EMPTY;

  /** Creates a table with the record of this node, and room for {@code capacity} others. */
  MemberTable(MemberRecord own, int capacity) {
    this.capacity = capacity;
    this.self = new Member(NameHash.of(own.node()), own, 0);
    this.reachable = List.of(self);
    byId.put(self.id, self);
    byProcess.put(self.processId(), self);
  }

  Member self() {
    return self;
  }

  List<Member> others() {
    return others;
  }

  /** Returns this node, and the members to which {@link #findPaths} has found a path. */
  List<Member> reachable() {
    return reachable;
  }

  @Nullable Member get(long id) {
    return byId.get(id);
  }

  @Nullable Member get(String node) {
    return get(NameHash.of(node));
  }

  /** Stores the record of another member. Returns false if it is not newer, or there is no room. */
  boolean put(Now now, MemberRecord record) {
    long id = NameHash.of(record.node());
    Member member = byId.get(id);
    if (member == null && others.size() < capacity) {
      member = new Member(id, record, now.nanos());
      byId.put(id, member);
      byProcess.put(member.processId(), member);
      others.add(member);
      return true;
    }
    if (member == null || member == self || record.version() <= member.record.version()) {
      return false;
    }
    if (member.lost || record.creation() != member.record.creation()) {
      member.sinceNanos = now.nanos();
    }
    member.reported &= differOnlyInLinks(record, member.record);
    member.offered = false;
    byProcess.remove(member.processId());
    member.record = record;
    byProcess.put(member.processId(), member);
    return true;
  }

  private static boolean differOnlyInLinks(MemberRecord a, MemberRecord b) {
    return a.incarnation() == b.incarnation()
        && a.creation() == b.creation()
        && a.left() == b.left()
        && Objects.equals(a.seniority(), b.seniority());
  }

  /** Updates {@link Member#onRings}, given the neighbors that answer this node. */
  void findRings(LongList neighbors) {
    search(self, neighbors, LongList.EMPTY, false);
    for (Member member : others) {
      member.onRings = member.search == searches;
    }
  }

  /**
   * Finds the shortest path to each member, given the links of this node.
   *
   * @param doubted those of the links that are used only if there is no other path
   * @return whether a member was lost, or was found again
   */
  boolean findPaths(Now now, LongList neighbors, LongList bridges, LongList doubted) {
    ownLinks = List.of(without(neighbors, doubted), without(bridges, doubted));
    doubtedLinks = doubted;
    reachable = searchFromHere(List.of());
    boolean changed = false;
    for (Member member : reachable.subList(1, reachable.size())) {
      member.distance = member.parent.distance + 1;
      changed |= setPath(now, member, member.parent == self ? member : member.parent.firstHop);
    }
    for (Member member : others) {
      if (member.search != searches) {
        changed |= setPath(now, member, null);
      }
    }
    return changed;
  }

  /**
   * Returns the first hop of the shortest path that avoids some members; null if there is none. The
   * sender of a relayed message may doubt a link that its record still has.
   */
  @Nullable Member firstHop(String target, List<String> avoided) {
    Member hop = get(target);
    if (hop == null || hop == self || !searchFromHere(avoided).contains(hop)) {
      return null;
    }
    while (hop.parent != self) {
      hop = hop.parent;
    }
    return hop;
  }

  private List<Member> searchFromHere(List<String> avoided) {
    List<Member> found = beginSearch(self);
    for (String node : avoided) {
      Member member = get(node);
      if (member != null) {
        member.search = searches;
      }
    }
    ownLinks.forEach(links -> follow(self, links, found));
    spread(found, 1, true);
    int certain = found.size();
    follow(self, doubtedLinks, found);
    spread(found, certain, true);
    return found;
  }

  private static LongList without(LongList links, LongList removed) {
    return removed.size() == 0
        ? links
        : LongList.wrap(
            stream(links).filter(link -> stream(removed).noneMatch(id -> id == link)).toArray());
  }

  private static LongStream stream(LongList links) {
    return IntStream.range(0, links.size()).mapToLong(links::get);
  }

  private static boolean setPath(Now now, Member member, @Nullable Member firstHop) {
    member.reported &= member.firstHop == firstHop;
    member.firstHop = firstHop;
    if (member.lost == (firstHop == null)) {
      return false;
    }
    member.lost = firstHop == null;
    member.sinceNanos = now.nanos();
    member.offered = false;
    return true;
  }

  /**
   * Returns the parent and the children of this node in a spanning tree. Nodes with the same
   * records compute the same tree.
   */
  List<String> treeNeighbors() {
    Member root = self;
    for (Member member : reachable) {
      root = member.id < root.id ? member : root;
    }
    List<String> neighbors = new ArrayList<>();
    List<Member> tree = search(root, root.record.neighbors(), root.record.bridges(), true);
    for (Member member : tree.subList(1, tree.size())) {
      if (member == self) {
        neighbors.add(member.parent.node());
      } else if (member.parent == self) {
        neighbors.add(member.node());
      }
    }
    return neighbors;
  }

  /** Searches breadth first from a member with these links. Returns all that it finds, in order. */
  private List<Member> search(
      Member root, LongList neighbors, LongList bridges, boolean followsBridges) {
    List<Member> found = beginSearch(root);
    follow(root, neighbors, found);
    follow(root, bridges, found);
    spread(found, 1, followsBridges);
    return found;
  }

  private List<Member> beginSearch(Member root) {
    List<Member> found = new ArrayList<>(others.size() + 1);
    root.search = ++searches;
    found.add(root);
    return found;
  }

  /** Follows the links of the members from a position on, and of all that these lead to. */
  private void spread(List<Member> found, int from, boolean followsBridges) {
    for (int i = from; i < found.size() && found.size() <= others.size(); i++) {
      Member member = found.get(i);
      follow(member, member.record.neighbors(), found);
      if (followsBridges) {
        follow(member, member.record.bridges(), found);
      }
    }
  }

  private void follow(Member from, LongList links, List<Member> found) {
    for (int i = 0; i < links.size(); i++) {
      Member next = byProcess.get(links.get(i));
      if (next != null && next.search != searches && !next.record.left()) {
        next.search = searches;
        next.parent = from;
        found.add(next);
      }
    }
  }

  /** Returns whether a reachable member has a link to a process without a record. */
  boolean lacksRecords() {
    // The most distant members are the most likely ones.
    for (int i = reachable.size() - 1; i >= 0; i--) {
      MemberRecord record = reachable.get(i).record;
      if (lacksRecords(record.neighbors()) || lacksRecords(record.bridges())) {
        return true;
      }
    }
    return false;
  }

  private boolean lacksRecords(LongList links) {
    for (int i = 0; i < links.size(); i++) {
      if (byProcess.get(links.get(i)) == null) {
        return true;
      }
    }
    return false;
  }

  /** Removes the records that have had no path for long. */
  void removeLost(Now now) {
    for (Iterator<Member> members = others.iterator(); members.hasNext(); ) {
      Member member = members.next();
      if (member.lost && now.nanos() - member.sinceNanos >= KEEP_LOST_NANOS) {
        members.remove();
        byId.remove(member.id);
        byProcess.remove(member.processId());
      }
    }
  }

  /** Returns a hash of the versions of all reachable members. */
  long digest() {
    long digest = 0;
    for (Member member : reachable) {
      digest += NameHash.mix(NameHash.mix(member.id + member.record.version()));
    }
    return digest;
  }
}
