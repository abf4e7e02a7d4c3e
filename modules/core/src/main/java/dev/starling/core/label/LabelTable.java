package dev.starling.core.label;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.grant.Grants;
import dev.starling.core.message.LabelMessage;
import dev.starling.core.message.LabelRecord;
import dev.starling.core.message.LongList;
import dev.starling.core.message.NameHash;
import dev.starling.core.monitor.Membership;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import dev.starling.core.slice.NameMap;
import dev.starling.core.slice.Walk;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The newest record of each process in the list of members. That list alone decides whose labels
 * exist, so records need no expiry and no tombstones.
 */
final class LabelTable {
  private static final int MAX_EARLY = 256;

  private final Membership members;
  private final boolean isLeaf;
  private final PeerView peers;

  /**
   * On a leaf, the records that have arrived before the roster with their process. Otherwise all
   * leaves would ask again whenever one of them starts.
   */
  private final Map<String, LabelRecord> early = new HashMap<>();

  /** Includes members that are down, since they may return. */
  private final NavigableMap<String, LabelRecord> records = new TreeMap<>();

  /** Filters the records again after a change of rights. */
  private final Walk regranting;

  /** The records of the snapshot, and those of their nodes that are suspect. */
  private NameMap<LabelRecord> live = NameMap.empty();

  private final Set<String> suspect = new HashSet<>();

  /** The {@link #hashes} of {@link #live}. */
  private final long[] liveHashes = new long[LabelMessage.GROUPS];

  /** The nodes whose entry in the snapshot may be outdated. */
  private final Set<String> touched = new LinkedHashSet<>();

  private LabelSnapshot snapshot;
  private Consumer<String> watcher = node -> {};

  final LostRecords lost = new LostRecords();

  /** How often the labels of a member have appeared. */
  private long appearances;

  LabelTable(LabelRecord own, Membership members, PeerView peers) {
    this.peers = peers;
    this.regranting = new Walk(records.navigableKeySet(), peers.slices());
    this.isLeaf = peers.isLeaf();
    this.members = members;
    this.snapshot = new LabelSnapshot(own, live);
  }

  LabelSnapshot snapshot() {
    return snapshot;
  }

  Collection<LabelRecord> includingDown() {
    return Collections.unmodifiableCollection(records.values());
  }

  void watch(Consumer<String> next) {
    watcher = watcher.andThen(next);
  }

  long appearances() {
    return appearances;
  }

  void setOwn(LabelRecord own) {
    snapshot = new LabelSnapshot(own, snapshot.others());
  }

  /** Stores the record of another process, if that is a member and the record is new. */
  void put(Now now, LabelRecord record) {
    NodeHealth member = members.health(now, record.node());
    if (member == null || member.creation() != record.creation()) {
      if (isLeaf) {
        keepEarly(record);
      } else if (!record.node().equals(snapshot.own().node())) {
        lose(record.node());
      }
      return;
    }
    LabelRecord known = records.get(record.node());
    if (known == null
        || known.creation() != record.creation()
        || known.version() < record.version()) {
      keep(peers.grantsOf(record.node()) == null ? record : RestrictedLabels.bounded(record));
    } else if (known.version() == record.version() && peers.ownGrants() != null) {
      keep(record); // Other grants show other topics.
    } else if (known.version() == record.version() && peers.grantsOf(record.node()) != null) {
      keep(
          RestrictedLabels.united(
              RestrictedLabels.bounded(known), RestrictedLabels.bounded(record)));
    }
  }

  private void keep(LabelRecord record) {
    records.put(record.node(), record);
    touched.add(record.node());
  }

  private void lose(String node) {
    if (members.hasManyLeaves()) {
      lost.add(node);
    } else {
      lost.addUnnamed();
    }
  }

  void handleRightsChanged() {
    if (!records.isEmpty()) {
      regranting.start();
      advance();
    }
  }

  @Nullable LabelRecord announcedBy(String node) {
    return records.get(node);
  }

  boolean isBusy() {
    return regranting.isRunning();
  }

  void advance() {
    touched.addAll(regranting.next());
  }

  private LabelRecord granted(LabelRecord record) {
    Grants grants = peers.grantsOf(record.node());
    return grants == null
        ? record
        : record.only((kind, name) -> RestrictedLabels.isGranted(grants, kind, name));
  }

  /** Returns false if the whole record is needed. */
  boolean apply(Now now, LabelMessage.Change change) {
    LabelRecord changed = change.changed();
    LabelRecord known = records.get(changed.node());
    if (known == null || known.creation() != changed.creation()) {
      known = early.get(changed.node());
    }
    if (known == null || known.creation() != changed.creation()) {
      return false;
    }
    LabelRecord latest =
        known.version() >= changed.version() ? known : LabelChanges.apply(known, change);
    if (latest != null) {
      put(now, latest);
    }
    return latest != null;
  }

  private void keepEarly(LabelRecord record) {
    if (early.size() >= MAX_EARLY) {
      early.clear();
      lost.addUnnamed();
    }
    LabelRecord before = early.get(record.node());
    boolean isSameProcess = before != null && before.creation() == record.creation();
    if (before != null && !isSameProcess) {
      lost.addUnnamed();
    }
    if (before == null || !isSameProcess || before.version() < record.version()) {
      early.put(record.node(), record);
    }
  }

  void handleUp(Now now, String node) {
    LabelRecord record = early.remove(node);
    if (record != null) {
      put(now, record);
    }
    touch(node);
  }

  /** A member has another status, or is forgotten. */
  void touch(String node) {
    if (records.containsKey(node)) {
      touched.add(node);
    }
  }

  /** Updates the snapshot. Returns the nodes whose records are new in it. */
  List<String> refresh() {
    if (touched.isEmpty()) {
      return List.of();
    }
    List<String> fresh = new ArrayList<>();
    for (String node : touched) {
      LabelRecord record = granted(Objects.requireNonNull(records.get(node)));
      suspect.remove(node);
      if (!members.hasProcess(node, record.creation())) {
        records.remove(node);
        show(node, null);
        if (!isLeaf) {
          lose(node);
        }
      } else if (!members.isLive(node)) {
        show(node, null);
      } else {
        if (members.isSuspect(node)) {
          suspect.add(node);
        }
        if (show(node, record)) {
          fresh.add(node);
        }
      }
    }

    if (!fresh.isEmpty() || live.size() != snapshot.others().size()) {
      snapshot = new LabelSnapshot(snapshot.own(), live);
    }
    touched.forEach(watcher);
    touched.clear();
    return fresh;
  }

  /** Sets or removes the live record of a node. Returns whether that is a change. */
  private boolean show(String node, @Nullable LabelRecord record) {
    LabelRecord before = live.get(node);
    if (Objects.equals(record, before)) {
      return false;
    }
    appearances += before == null ? 1 : 0;
    live = live.with(node, record);
    long name = NameHash.of(node);
    liveHashes[group(name)] += hash(name, record) - hash(name, before);
    return true;
  }

  /** Returns the number of healthy members with a record, with this node and without a peer. */
  long countHealthy(Now now, String peer) {
    long count = snapshot.own().version() > 0 ? 1 : 0;
    if (peers.grantsOf(peer) != null) {
      return count + ordinary(now).stream().filter(node -> !suspect.contains(node)).count();
    }
    return count
        + live.size()
        - suspect.size()
        - (live.containsKey(peer) && !suspect.contains(peer) ? 1 : 0);
  }

  /** Returns the other members whose records restricted leaves see. */
  List<String> ordinary(Now now) {
    List<String> all = new ArrayList<>();
    for (NodeHealth member : members.withoutLeaves(now)) {
      if (live.containsKey(member.node()) && peers.isOrdinary(member.node())) {
        all.add(member.node());
      }
    }
    return all;
  }

  /** Returns a new walk through the nodes that have a record. */
  Walk walk() {
    return new Walk(records.navigableKeySet(), peers.slices());
  }

  /** Returns a hash of the processes and versions for each group of names. */
  LongList hashes() {
    long[] hashes = liveHashes.clone();
    long name = NameHash.of(snapshot.own().node());
    hashes[group(name)] += hash(name, snapshot.own());
    return LongList.wrap(hashes);
  }

  private static long hash(long name, @Nullable LabelRecord record) {
    return record == null || record.version() <= 0
        ? 0
        : NameHash.mix(
            NameHash.mix(NameHash.ofProcess(name, record.creation()) + record.version()));
  }

  /** Returns a bit for each group that has another hash here. */
  long differingGroups(LongList known) {
    LongList own = hashes();
    long groups = 0;
    for (int group = 0; group < LabelMessage.GROUPS; group++) {
      groups |= group >= known.size() || own.get(group) != known.get(group) ? 1L << group : 0;
    }
    return groups;
  }

  /** Returns the live records of those nodes that are in the {@link #differingGroups}. */
  List<LabelRecord> inGroups(Collection<String> nodes, long groups) {
    List<LabelRecord> found = new ArrayList<>();
    for (String node : nodes) {
      LabelRecord record = ((groups >>> group(NameHash.of(node))) & 1) == 0 ? null : live.get(node);
      if (record != null) {
        found.add(record);
      }
    }
    return found;
  }

  private static int group(long name) {
    return Math.floorMod(name, LabelMessage.GROUPS);
  }
}
