package dev.starling.testkit.restricted;

import static dev.starling.testkit.Internals.worldOf;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.testkit.VirtualSwarm;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Judges the shared data of a restricted fleet by its calls, its rights and the faults that were
 * injected. Keys and values contain unique markers, so it finds them in the bytes of any message or
 * file without knowing a format. All times are true milliseconds.
 */
final class RestrictedChecker {
  private static final Pattern MARKER = Pattern.compile("<([kv])(\\d+)>");
  private static final long NEVER = Long.MAX_VALUE / 2;

  /** What has happened to a node, or to the link between the bases. */
  enum Event {
    START,
    CLOCK_SET,
    DISK_LOST,
    APART,
    /** The bases have been apart for so long that each may give up the other's history. */
    LONG_APART,
    TOLD_HISTORY_LOST,
    TOLD_FORBIDDEN
  }

  /** A put or a removal. */
  static final class Call {
    final int id;
    final String node;
    final String path;
    final long millis;
    final Set<String> sentTo = new HashSet<>();
    final Map<String, Long> fedMillis = new HashMap<>();
    final Map<String, Long> healedMillis = new HashMap<>();
    boolean removes;
    long ttlMillis;

    /** The value that the node showed before. */
    @Nullable Call saw;

    boolean accepted;
    boolean acknowledged;
    boolean setAside;
    long firstSentMillis = NEVER;
    long lastSentMillis = NEVER;

    Call(int id, String node, String path, long millis) {
      this.id = id;
      this.node = node;
      this.path = path;
      this.millis = millis;
    }

    String marker() {
      return "<v" + id + ">";
    }

    @Override
    public String toString() {
      return "%s %s of %s by %s at %s, ttl %s"
          .formatted(removes ? "removal" : "put", marker(), path, node, millis, ttlMillis);
    }
  }

  private final VirtualSwarm swarm;
  private final Consumer<String> seen;
  private final long slackMillis;
  private final List<Call> calls = new ArrayList<>();
  private final Map<String, List<Call>> byPath = new HashMap<>();
  private final List<String> folders;
  private final TreeMap<Long, GrantWords> grants = new TreeMap<>();
  private final Map<String, NavigableSet<Long>> events = new HashMap<>();
  private final Map<String, Map<String, Call>> shown = new HashMap<>();
  private final Map<List<String>, List<Call>> heldUp = new HashMap<>();

  /**
   * Starts without calls.
   *
   * @param folders the key with the marker n is in the folder n modulo their number
   * @param slackMillis how far the delay of messages and the clocks of the bases can shift a time
   */
  RestrictedChecker(
      VirtualSwarm swarm, List<String> folders, long slackMillis, Consumer<String> seen) {
    this.swarm = swarm;
    this.folders = folders;
    this.slackMillis = slackMillis;
    this.seen = seen;
  }

  static boolean isLeaf(String node) {
    return node.startsWith("truck");
  }

  String path(int key) {
    return folders.get(key % folders.size()) + "<k" + key + ">";
  }

  private long now() {
    return swarm.elapsed().toMillis();
  }

  void grant(String line) {
    grants.put(now(), new GrantWords(line));
  }

  boolean allows(String leaf, String action) {
    return grants.lastEntry().getValue().allow(leaf, action);
  }

  Stream<GrantWords> grantsSince(long millis) {
    return grants.tailMap(grants.floorKey(Math.max(0, millis - 1))).values().stream();
  }

  /** All bases count as one node, since their data depend on each other. */
  private NavigableSet<Long> times(Event event, String node) {
    return events.computeIfAbsent(event + (isLeaf(node) ? node : ""), none -> new TreeSet<>());
  }

  void note(Event event, String node) {
    times(event, node).add(now());
  }

  boolean since(long millis, Event event, String node) {
    return times(event, node).ceiling(millis) != null;
  }

  /** A loss counts only if a fault explains it, and the leaf has reported it. */
  private boolean hasLostHistory(long sinceMillis, String leaf) {
    return (since(sinceMillis, Event.DISK_LOST, "") || since(sinceMillis, Event.LONG_APART, ""))
        && since(sinceMillis, Event.TOLD_HISTORY_LOST, leaf);
  }

  /** The node may go back to older data. */
  void forgetShown(String node) {
    shown.remove(node);
  }

  Call call(String node, String path, @Nullable String before) {
    Call call = new Call(calls.size(), node, path, now());
    call.saw = before == null ? null : putOf(before);
    calls.add(call);
    byPath.computeIfAbsent(path, none -> new ArrayList<>()).add(call);
    return call;
  }

  private Call putOf(String value) {
    return calls.get(Integer.parseInt(value.substring(2, value.indexOf('>'))));
  }

  private List<Call> putsIn(String bytes) {
    return MARKER
        .matcher(bytes)
        .results()
        .filter(found -> found.group(1).equals("v"))
        .map(found -> putOf(found.group()))
        .toList();
  }

  void sentUp(String base, String bytes) {
    for (Call put : putsIn(bytes)) {
      put.sentTo.add(base);
      put.firstSentMillis = Math.min(put.firstSentMillis, now());
      put.lastSentMillis = now();
    }
  }

  void sentDown(String base, String leaf, String bytes, Object message) {
    checkReadable(leaf, bytes, message);
    List<Call> puts = putsIn(bytes);
    puts.forEach(put -> put.fedMillis.put(leaf, now()));
    if (worldOf(swarm).isCut(base, leaf)) {
      heldUp.computeIfAbsent(List.of(leaf, base), none -> new ArrayList<>()).addAll(puts);
    }
  }

  /** What a base has sent into a cut link can arrive only now. */
  void healed(String leaf, String base) {
    List<Call> puts = heldUp.remove(List.of(leaf, base));
    if (puts != null) {
      puts.forEach(put -> put.healedMillis.put(leaf, now()));
    }
  }

  void setAside(String bytes) {
    putsIn(bytes).forEach(put -> put.setAside = true);
  }

  /** Checks what is sent to a leaf, or lies on its disk. */
  void checkReadable(String leaf, String bytes, Object where) {
    for (Matcher found = MARKER.matcher(bytes); found.find(); ) {
      String path =
          found.group(1).equals("v")
              ? putOf(found.group()).path
              : path(Integer.parseInt(found.group(2)));
      assertTrue(allows(leaf, "read:" + path), () -> leaf + " gets " + path + " in " + where);
    }
  }

  /** Checks the values of a node against those that it has shown before. */
  void checkShown(String node, Map<String, String> values) {
    Map<String, Call> before = shown.getOrDefault(node, Map.of());
    Map<String, Call> after = new HashMap<>();
    values.forEach((path, value) -> after.put(path, putOf(value)));
    after.forEach((path, put) -> {
      if (!put.equals(before.get(path)) && isLeaf(put.node) && !put.node.equals(node)) {
        assertTrue(
            grantsSince(put.firstSentMillis).anyMatch(it -> it.allow(put.node, "write:" + path)),
            () -> node + " shows the forbidden " + put);
      }
    });
    before.forEach((path, put) ->
        assertTrue(
            fate(put, after.get(path)) != null || mayDrop(node, put),
            () -> node + " has gone from " + put + " to " + after.get(path)));
    // A node shows its own write before its disk has accepted it.
    after.values().removeIf(put -> put.node.equals(node) && !put.accepted && put.sentTo.isEmpty());
    shown.put(node, after);
  }

  private boolean mayDrop(String node, Call put) {
    if (!isLeaf(node)) {
      return since(put.millis, Event.DISK_LOST, node);
    }
    return (put.setAside && hasLostHistory(put.millis, node))
        || (put.ttlMillis > 0 && since(0, Event.CLOCK_SET, node)) // Hidden until the next contact.
        || grantsSince(put.millis - slackMillis).anyMatch(it -> !it.allow(node, "read:" + put.path))
        || callsOf(put)
            .anyMatch(own ->
                own.node.equals(node)
                    && (own.id > put.id)
                    && since(own.millis, Event.TOLD_FORBIDDEN, node));
  }

  /** Checks the values on which all nodes agree in the end. */
  void checkEnd(Map<String, String> values) {
    for (Call call : calls) {
      Call last = values.containsKey(call.path) ? putOf(values.get(call.path)) : null;
      if (call.equals(last)) {
        assertFalse(
            call.ttlMillis > 0 && now() > latest(call) + call.ttlMillis + 60_000,
            () -> call + " has not expired");
      }
      if (call.accepted) {
        String fate = call.removes ? fateOfRemoval(call, last) : fate(call, last);
        if (fate == null && isLostWithItsDisk(call)) {
          fate = "lost with a disk";
        }
        assertTrue(fate != null, () -> call + " is lost; the key has " + last);
        seen.accept(fate);
      }
    }
  }

  private Stream<Call> callsOf(Call like) {
    return byPath.get(like.path).stream();
  }

  /** Returns why a key may have another value after a put, or none; null if it may not. */
  private @Nullable String fate(Call put, @Nullable Call next) {
    if (next != null && !isBefore(next, put)) {
      return next.equals(put) ? "kept" : "replaced";
    }
    // An older value may follow an absence, as a first delivery or as a concurrent write.
    for (Call other : callsOf(put).toList()) {
      if (other.removes) {
        if (mayRemove(other, put)) {
          return "removed";
        }
      } else if (!isBefore(other, put)) {
        if (other.ttlMillis > 0 && other.millis + other.ttlMillis <= now() + slackMillis) {
          return "expired";
        } else if (other.setAside
            && (other.node.equals(put.node) || !other.sentTo.isEmpty())
            && since(other.millis, Event.TOLD_FORBIDDEN, other.node)) {
          return "set aside";
        } else if (!other.equals(put) && since(other.millis, Event.DISK_LOST, "")) {
          return "replaced before the loss of a disk";
        }
      }
    }
    return null;
  }

  /** A removal also takes what its node is still storing, and does not show yet. */
  private boolean mayRemove(Call removal, Call put) {
    return !isBefore(removal.saw, put)
        || (removal.id > put.id
            && (!isLeaf(removal.node)
                || Math.abs(removal.millis - put.fedMillis.getOrDefault(removal.node, NEVER))
                    < slackMillis
                || Math.abs(removal.millis - put.healedMillis.getOrDefault(removal.node, NEVER))
                    < slackMillis))
        || callsOf(put)
            .anyMatch(own ->
                !own.removes
                    && own.node.equals(removal.node)
                    && own.id < removal.id
                    && !isBefore(own, put));
  }

  private @Nullable String fateOfRemoval(Call removal, @Nullable Call last) {
    if (last == null || !last.equals(removal.saw)) {
      return "removal done";
    } else if (since(removal.millis, Event.TOLD_FORBIDDEN, removal.node)) {
      return "removal forbidden";
    } else if (swarm.nodes().stream().anyMatch(leaf -> hasLostHistory(last.millis, leaf))) {
      return "removal undone by a lost history";
    }
    boolean atOtherBase =
        last.sentTo.size() > 1 || (last.node.equals(removal.node) && !last.acknowledged);
    return atOtherBase && since(last.firstSentMillis, Event.APART, "")
        ? "removal undone by a first delivery"
        : null;
  }

  private boolean isLostWithItsDisk(Call call) {
    boolean atBase = since(call.millis, Event.DISK_LOST, "");
    if (since(call.millis, Event.DISK_LOST, call.node)) {
      return atBase || !call.acknowledged;
    }
    // The leaf sends its write again, unless that was forbidden.
    return atBase
        && since(call.millis, Event.TOLD_HISTORY_LOST, call.node)
        && grantsSince(call.millis).anyMatch(it -> !it.allow(call.node, "write:" + call.path));
  }

  /** Returns whether one put must lose against another. */
  private boolean isBefore(Call a, Call b) {
    return latest(a) + slackMillis < b.millis
        || (a.equals(b.saw) && !since(a.millis, Event.DISK_LOST, a.node));
  }

  /** A leaf knows the age of a write unless both its process and its clock have changed. */
  private boolean hasKnownAge(Call put) {
    Long restart = times(Event.START, put.node).higher(put.millis);
    return !isLeaf(put.node)
        || !since(0, Event.CLOCK_SET, put.node)
        || restart == null
        || (put.firstSentMillis < restart && !since(put.millis, Event.DISK_LOST, put.node));
  }

  private long latest(Call put) {
    return hasKnownAge(put) ? put.millis : put.lastSentMillis;
  }
}
