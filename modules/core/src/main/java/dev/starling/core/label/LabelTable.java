package dev.starling.core.label;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.grant.Grants;
import dev.starling.core.message.LabelMessage;
import dev.starling.core.message.LabelRecord;
import dev.starling.core.message.LongList;
import dev.starling.core.message.NameHash;
import dev.starling.core.monitor.Membership;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The newest record of each process in the list of members. That list alone decides whose labels
 * exist, so records need no expiry and no tombstones.
 */
final class LabelTable {
  private static final int MAX_EARLY = 256;

  /** After an edit of the rights, each refresh applies them to so many records. */
  private static final int RIGHTS_SLICE = 32;

  private final Membership members;
  private final boolean isLeaf;
  private final PeerView peers;

  /**
   * On a leaf, the records that have arrived before the roster with their process. Otherwise all
   * leaves would ask again whenever one of them starts.
   */
  private final Map<String, LabelRecord> early = new HashMap<>();

  /** Includes members that are down, since they may return. */
  private final Map<String, LabelRecord> records = new HashMap<>();

  /** The nodes whose entry in the snapshot may be outdated. */
  private final Set<String> touched = new LinkedHashSet<>();

  /** The nodes whose entry still follows earlier rights. Those that are down have no entry. */
  private @Nullable Iterator<String> unchecked;

  private LabelSnapshot snapshot;

  /** Whether a record was ignored or dropped that followed peers will not send again unasked. */
  private boolean discarded;

  /** How often the labels of a member have appeared. */
  private long appearances;

  LabelTable(LabelRecord own, Membership members, PeerView peers) {
    this.peers = peers;
    this.isLeaf = peers.isLeaf();
    this.members = members;
    this.snapshot = new LabelSnapshot(own, Collections.emptySortedMap());
  }

  LabelSnapshot snapshot() {
    return snapshot;
  }

  Collection<LabelRecord> includingDown() {
    return Collections.unmodifiableCollection(records.values());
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
      } else {
        discarded |= !record.node().equals(snapshot.own().node());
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

  void handleRightsChanged() {
    unchecked = snapshot.others().isEmpty() ? null : snapshot.others().keySet().iterator();
  }

  boolean isApplyingRights() {
    return unchecked != null;
  }

  @Nullable LabelRecord announcedBy(String node) {
    return records.get(node);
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
      discarded = true;
    }
    LabelRecord before = early.get(record.node());
    boolean isSameProcess = before != null && before.creation() == record.creation();
    discarded |= before != null && !isSameProcess;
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

  /** A member is down or forgotten. */
  void touch(String node) {
    if (records.containsKey(node)) {
      touched.add(node);
    }
  }

  /** Updates the snapshot. Returns the nodes whose records are new in it. */
  List<String> refresh(Now now) {
    for (int i = 0; unchecked != null && i < RIGHTS_SLICE; i++) {
      touch(unchecked.next());
      unchecked = unchecked.hasNext() ? unchecked : null;
    }
    if (touched.isEmpty()) {
      return List.of();
    }
    SortedMap<String, LabelRecord> live = new TreeMap<>(snapshot.others());
    List<String> fresh = new ArrayList<>();
    for (String node : touched) {
      LabelRecord record = granted(Objects.requireNonNull(records.get(node)));
      NodeHealth member = members.health(now, node);
      if (member == null || member.creation() != record.creation()) {
        records.remove(node);
        live.remove(node);
        discarded |= !isLeaf;
      } else if (member.status() == NodeStatus.DOWN) {
        live.remove(node);
      } else {
        LabelRecord before = live.put(node, record);
        appearances += before == null ? 1 : 0;
        if (!record.equals(before)) {
          fresh.add(node);
        }
      }
    }
    touched.clear();
    if (!fresh.isEmpty() || live.size() != snapshot.others().size()) {
      snapshot = new LabelSnapshot(snapshot.own(), Collections.unmodifiableSortedMap(live));
    }
    return fresh;
  }

  /** Returns whether a record was discarded since the last call. */
  boolean takeDiscarded() {
    boolean result = discarded;
    discarded = false;
    return result;
  }

  /** Returns the number of healthy members with a record, with this node and without a peer. */
  long countHealthy(Now now, String peer) {
    long count = snapshot.own().version() > 0 ? 1 : 0;
    for (String node : snapshot.others().keySet()) {
      NodeHealth member = members.health(now, node);
      if (member != null
          && member.status() == NodeStatus.HEALTHY
          && !node.equals(peer)
          && (peers.grantsOf(peer) == null || peers.isOrdinary(node))) {
        count++;
      }
    }
    return count;
  }

  /** Returns a hash of the processes and versions for each group of names. */
  LongList hashes() {
    long[] hashes = new long[LabelMessage.GROUPS];
    for (LabelRecord record : snapshot.all()) {
      if (record.version() > 0) {
        long process = NameHash.ofProcess(NameHash.of(record.node()), record.creation());
        hashes[group(record)] += NameHash.mix(NameHash.mix(process + record.version()));
      }
    }
    return LongList.wrap(hashes);
  }

  /** Returns the records of other members in all groups with another hash. */
  List<LabelRecord> differing(LongList known) {
    LongList own = hashes();
    return snapshot.others().values().stream()
        .filter(
            record ->
                group(record) >= known.size() || own.get(group(record)) != known.get(group(record)))
        .toList();
  }

  private static int group(LabelRecord record) {
    return Math.floorMod(NameHash.of(record.node()), LabelMessage.GROUPS);
  }
}
