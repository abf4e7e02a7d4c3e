package dev.starling.core.restricted.base;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Right;
import dev.starling.core.api.Value;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.message.FeedMessage.Mark;
import dev.starling.core.message.FeedMessage.Standing;
import dev.starling.core.message.LongList;
import dev.starling.core.port.Now;
import dev.starling.core.restricted.FeedParts;
import dev.starling.core.restricted.Notes;
import dev.starling.crdt.Dot;
import dev.starling.crdt.HybridClock;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Writes the notes of this base's rounds, and judges the marks of leaves by those of all bases. */
final class BaseHistory {
  static final int MAX_PROCESSES = 1_024;
  private static final int MAX_WRITERS = 32;
  private static final long RECENT_NANOS = Duration.ofMinutes(10).toNanos();
  private static final long CALM_NANOS = Duration.ofSeconds(15).toNanos();

  private record Seen(long counter, long nanos) {}

  private final FeedParts parts;
  private final long creation;
  private final OverlayKey ownKey;
  private final long startNanos;
  private final HistoryWait historyWait = new HistoryWait();
  private final EmptyStart emptyStart;

  /** The other writers whose changes were lately fed, the latest last. */
  private final Map<Replica, Seen> seen = new LinkedHashMap<>();

  /** When each ordinary node was last a member, if that was lately. */
  private final Map<String, Long> listedNanos = new HashMap<>();

  private VersionVector noted = VersionVector.EMPTY;
  private long lackedNanos;
  private long round;

  /** When the data began, as last seen, and when older ones were last on their way. */
  private long lastBeganMillis;

  private long arrivingNanos;

  BaseHistory(Now now, FeedParts parts, long creation, EmptyStart emptyStart) {
    this.emptyStart = emptyStart;
    this.arrivingNanos = now.nanos();
    this.parts = parts;
    this.creation = creation;
    this.ownKey = keyOf(new Mark(parts.self(), creation, 0));
    this.startNanos = now.nanos();
    this.lackedNanos = now.nanos();
  }

  private static OverlayKey keyOf(Mark mark) {
    return Notes.ROUND.key(mark.creation() + " " + mark.node());
  }

  /**
   * Stages the notes of the next round, and returns its number.
   *
   * @param feeds whether leaves get anything in this round that they have not written in it
   */
  long stageRound(Now now, boolean feeds) {
    long stamp = HybridClock.stamp(parts.writes().clockMillis(now), 0);
    List<Item> notes = round == 0 ? oldNotes(now) : new ArrayList<>();
    Item began =
        historyWait.update(parts.store(), parts.writes().clockMillis(now), stamp, round == 0);
    if (began != null) {
      notes.add(began);
    }
    if (feeds) {
      Item note = Notes.item(Notes.SEEN.beside(ownKey), stamp, recentWriters(now));
      if (!Objects.equals(note.value(), parts.store().get(note.key()))) {
        notes.add(note);
      }
    }
    notes.add(Notes.item(ownKey, stamp, List.of(Value.of(++round))));
    parts.writes().stage(now, notes, false);
    return round;
  }

  /** Returns the removals that make room for the notes of this process. */
  private List<Item> oldNotes(Now now) {
    List<Write<OverlayKey, Value.Dictionary>> all = new ArrayList<>();
    List<Item> removals = new ArrayList<>();
    Set<OverlayKey> notes = new LinkedHashSet<>();
    parts
        .store()
        .forEachKey(key -> {
          if (Notes.ROUND.includes(key) || Notes.EMPTY.includes(key)) {
            notes.add(key);
          }
        });
    for (OverlayKey key : notes) {
      if (Notes.ROUND.includes(key) && !key.equals(ownKey)) {
        all.add(Objects.requireNonNull(parts.store().write(key)));
      } else if (Notes.EMPTY.includes(key)
          && !HistoryWait.isYoung(
              EmptyStart.noted(parts.store(), key), parts.writes().clockMillis(now))) {
        removals.add(Item.removal(key, 0));
      }
    }
    all.sort(Comparator.comparingLong(Write::stamp));
    for (var old : all.subList(0, Math.max(0, all.size() + 1 - MAX_PROCESSES))) {
      removals.add(Item.removal(old.key(), 0));
      removals.add(Item.removal(Notes.SEEN.beside(old.key()), 0));
    }
    return removals;
  }

  /** A node can have a note before the changes that its writer had, so these are named. */
  private List<Value> recentWriters(Now now) {
    List<Dot> news = new ArrayList<>();
    VersionVector vector = parts.store().vector();
    vector.forEachNewerThan(noted, (writer, after, upTo) -> news.add(new Dot(writer, upTo)));
    noted = vector;
    news.removeIf(dot -> dot.replica().equals(parts.writes().self()));
    news.sort(
        Comparator.comparing((Dot dot) -> isOrdinary(dot.replica().node()))
            .thenComparingLong(dot -> dot.replica().incarnation()));
    for (Dot dot : news.subList(Math.max(0, news.size() - MAX_WRITERS), news.size())) {
      seen.remove(dot.replica());
      seen.put(dot.replica(), new Seen(dot.counter(), now.nanos()));
    }
    seen.values()
        .removeIf(old -> seen.size() > MAX_WRITERS || now.nanos() - old.nanos() > RECENT_NANOS);
    List<Value> rows = new ArrayList<>();
    seen.forEach((writer, last) ->
        rows.add(
            Value.list(
                Value.of(writer.node()),
                Value.of(writer.incarnation()),
                Value.of(last.counter()))));
    return rows;
  }

  /** Looks whether a member may have data that this node lacks. Call this periodically. */
  void look(Now now) {
    Set<String> partners = new HashSet<>();
    for (NodeHealth member : parts.members().withoutLeaves(now)) {
      String node = member.node();
      if (member.kind() == PeerKind.STARLING
          && isOrdinary(node)
          && parts.peers().rights().allows(node, Right.WRITE)) {
        listedNanos.put(node, now.nanos());
        if (member.status() != NodeStatus.HEALTHY
            || (member.connected() && !parts.overlay().hasDataOf(node))) {
          lackedNanos = now.nanos();
        } else if (member.connected() && !node.equals(parts.self())) {
          partners.add(node);
        }
      }
    }
    listedNanos.values().removeIf(nanos -> now.nanos() - nanos > RECENT_NANOS);
    emptyStart.handlePartners(now, partners);
    followArrival(now);
  }

  /**
   * The note that ends the wait is small, and can overtake a restored history on its way from
   * another base. So the wait goes on for a while, and for as long as that transfer advances.
   */
  private void followArrival(Now now) {
    long began =
        Math.min(
            parts.writes().self().incarnation() / 1_000,
            Math.max(beganMillis(now), emptyStart.awaitsBeforeMillis(now)));
    long progressNanos = parts.overlay().catchUpProgressNanos();
    if (began < lastBeganMillis) {
      arrivingNanos = now.nanos();
    } else if (progressNanos - arrivingNanos > 0 && progressNanos - arrivingNanos < CALM_NANOS) {
      arrivingNanos = progressNanos;
    }
    lastBeganMillis = began;
  }

  private boolean isOrdinary(String node) {
    return node.equals(parts.self())
        || (parts.members().isMember(node) && !parts.peers().isLeaf(node));
  }

  /** Returns when the data of this node began. */
  long beganMillis(Now now) {
    return historyWait.beganMillis(parts.store(), parts.writes().clockMillis(now));
  }

  Standing standing(Now now, FeedMessage.Open leaf) {
    boolean lacks = false;
    boolean expects = now.nanos() - lackedNanos < CALM_NANOS;
    for (Mark mark : leaf.marks()) {
      if (!covers(mark)) {
        lacks = true;
        expects |= isRunning(mark) || mayReturn(now, mark.node());
      }
    }
    for (Dot last : past(leaf)) {
      if (!parts.store().vector().contains(last)) {
        lacks = true;
        expects |=
            parts.members().incarnation(last.replica().node()).orElse(0)
                == last.replica().incarnation();
      }
    }
    if (!lacks) {
      return Standing.COVERS;
    }
    followArrival(now);
    return expects
            || now.nanos() - arrivingNanos < CALM_NANOS
            || awaitsHistory(now, leaf)
            || leaf.asked().stream().anyMatch(mark -> isRunning(mark) && !covers(mark))
        ? Standing.BEHIND
        : Standing.GONE;
  }

  /**
   * Returns whether this node has begun empty, and a partner or a restore may yet bring the history
   * of a leaf. If no base had that history on disk, it has ended with their processes.
   */
  boolean awaitsHistory(Now now, FeedMessage.Open leaf) {
    if (!parts.durability().hasJournal() && leaf.beganMillis() == 0) {
      return false;
    } else if (leaf.beganMillis() < emptyStart.awaitsBeforeMillis(now)) {
      return !leaf.marks().stream().allMatch(this::covers)
          || !past(leaf).stream().allMatch(parts.store().vector()::contains);
    }
    return historyWait.awaits(parts.store(), parts.writes().clockMillis(now), leaf.beganMillis())
        && (leaf.marks().stream()
                .anyMatch(mark -> !covers(mark) && parts.store().get(keyOf(mark)) == null)
            || past(leaf).stream()
                .anyMatch(last -> parts.store().vector().get(last.replica()) == 0));
  }

  private boolean isRunning(Mark mark) {
    return isOrdinary(mark.node()) && parts.members().hasProcess(mark.node(), mark.creation());
  }

  private boolean mayReturn(Now now, String node) {
    return isOrdinary(node)
        ? !node.equals(parts.self())
            && parts.peers().isConnected(node)
            && !parts.overlay().hasDataOf(node)
        : now.nanos() - listedNanos.getOrDefault(node, startNanos) < RECENT_NANOS;
  }

  private boolean covers(Mark mark) {
    return isOwn(mark) || lastRound(mark) >= mark.round();
  }

  private boolean isOwn(Mark mark) {
    return mark.creation() == creation && mark.node().equals(parts.self());
  }

  /** Returns {@link FeedMessage.Opened#has}. */
  LongList lastRounds(FeedMessage.Open leaf) {
    return LongList.copyOf(leaf.named().stream().map(this::lastRound).toList());
  }

  /**
   * Returns whether this node has got rounds that a leaf depends on, since it has told the leaf its
   * {@link #lastRounds}.
   */
  boolean hasGained(FeedMessage.Open leaf, LongList told) {
    List<Mark> named = leaf.named();
    for (int i = 0; i < told.size(); i++) {
      Mark mark = named.get(i);
      if (told.get(i) < mark.round() && lastRound(mark) > told.get(i)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the last round of a process whose data this node has; 0 if there is none. */
  private long lastRound(Mark process) {
    OverlayKey key = keyOf(process);
    VersionVector vector = parts.store().vector();
    boolean hasChanges =
        Notes.fields(parts.store().get(Notes.SEEN.beside(key))).stream()
            .map(Notes::elements)
            .allMatch(row ->
                vector.get(Replica.of(Notes.text(row, 0), Notes.number(row, 1)))
                    >= Notes.number(row, 2));
    return hasChanges ? Notes.number(Notes.fields(parts.store().get(key)), 0) : 0;
  }

  /** Leaves out other leaves, or the answer would tell whether they exist. */
  private List<Dot> past(FeedMessage.Open leaf) {
    return Objects.requireNonNullElse(leaf.past(), VersionVector.EMPTY).toMap().entrySet().stream()
        .filter(entry -> isOrdinary(entry.getKey().node()))
        .map(entry -> new Dot(entry.getKey(), entry.getValue()))
        .toList();
  }

  /** Returns whether this node has any part of the history of a leaf. */
  boolean isRelated(FeedMessage.Open leaf) {
    return !dotsOf(leaf).isEmpty()
        || past(leaf).stream()
            .map(last -> parts.store().vector().get(last.replica()))
            .anyMatch(counter -> counter > 0 && counter != VersionVector.ALL);
  }

  /** Returns changes that follow all writes which bases have confirmed to a leaf. */
  List<Dot> dotsOf(FeedMessage.Open leaf) {
    return leaf.marks().stream()
        .flatMap(mark -> parts.store().writes(keyOf(mark)).stream())
        .map(Write::dot)
        .toList();
  }
}
