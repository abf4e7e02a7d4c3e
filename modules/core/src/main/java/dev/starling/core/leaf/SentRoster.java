package dev.starling.core.leaf;

import dev.starling.core.api.DownReason;
import dev.starling.core.message.RosterEntry;
import dev.starling.core.message.RosterMessage;
import dev.starling.core.port.ProtocolEffects;
import dev.starling.core.slice.Fanout;
import dev.starling.core.slice.Slices;
import dev.starling.core.slice.Walk;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** A roster of this node, and the neighbors that have it. */
final class SentRoster {
  private final ProtocolEffects effects;
  private final Fanout readers;
  private final Slices slices;

  /** The new readers that lack a part of the roster. */
  private final Map<String, Walk> incomplete = new LinkedHashMap<>();

  /** Why members have gone down since they were last published. */
  private final Map<String, DownReason> reasons = new HashMap<>();

  /** By node, with one entry for each of its bases. */
  private final NavigableMap<String, List<RosterEntry>> entries = new TreeMap<>();

  SentRoster(ProtocolEffects effects, Slices slices) {
    this.slices = slices;
    this.readers = new Fanout(slices);
    this.effects = effects;
  }

  /** Sends a new reader the whole roster, even if that is empty. */
  void addReader(String node) {
    if (readers.add(node) && !send(node, entriesOf(entries.keySet()))) {
      effects.send(node, new RosterMessage.Changes(List.of()));
    }
  }

  /** The same for a reader that can take a long roster in slices. */
  void addPatientReader(String node) {
    if (entries.size() <= slices.few()) {
      addReader(node);
    } else if (readers.add(node)) {
      effects.send(node, new RosterMessage.Changes(List.of()));
      Walk walk = new Walk(entries.navigableKeySet(), slices);
      walk.start();
      incomplete.put(node, walk);
    }
  }

  void removeReader(String node) {
    readers.remove(node);
    incomplete.remove(node);
  }

  /** Returns a view of the nodes that have an entry. */
  Set<String> nodes() {
    return entries.keySet();
  }

  boolean isBusy() {
    return readers.isBusy() || !incomplete.isEmpty();
  }

  /** Sends the next slice of what readers lack. */
  void advance() {
    if (readers.isBusy()) {
      readers.advance();
    } else if (!incomplete.isEmpty()) {
      Map.Entry<String, Walk> first = incomplete.entrySet().iterator().next();
      send(first.getKey(), entriesOf(first.getValue().next()));
      if (!first.getValue().isRunning()) {
        incomplete.remove(first.getKey());
      }
    }
  }

  private List<RosterEntry> entriesOf(Collection<String> nodes) {
    List<RosterEntry> all = new ArrayList<>();
    for (String node : nodes) {
      all.addAll(entries.getOrDefault(node, List.of()));
    }
    return all;
  }

  int readers() {
    return readers.size();
  }

  void handleDown(String node, DownReason reason) {
    if (entries.containsKey(node)) {
      reasons.put(node, reason);
    }
  }

  /**
   * Replaces the entries of some nodes, and sends what differs. Returns whether anything does.
   *
   * @param current the new entries of these nodes, and those of nodes that had none
   */
  boolean publish(List<String> nodes, List<RosterEntry> current) {
    if (nodes.isEmpty() && current.isEmpty()) {
      return false;
    }
    Map<RosterEntry.Key, RosterEntry> before = new LinkedHashMap<>();
    for (String node : nodes) {
      for (RosterEntry entry : entries.getOrDefault(node, List.of())) {
        before.put(entry.key(), entry);
      }
    }
    List<RosterEntry> changes = new ArrayList<>();
    for (RosterEntry entry : current) {
      if (!entry.equals(before.remove(entry.key()))) {
        changes.add(entry);
      }
    }
    before.values().forEach(entry -> changes.add(entry.gone(reasons.get(entry.node()))));
    nodes.forEach(reasons::remove);
    if (!changes.isEmpty()) {
      changes.forEach(this::store);
      readers.announce(reader -> send(reader, changes));
    }
    return !changes.isEmpty();
  }

  private void store(RosterEntry entry) {
    List<RosterEntry> ofNode = entries.computeIfAbsent(entry.node(), first -> new ArrayList<>(1));
    ofNode.removeIf(other -> other.base().equals(entry.base()));
    if (entry.state() != RosterEntry.State.GONE) {
      ofNode.add(entry);
    } else if (ofNode.isEmpty()) {
      entries.remove(entry.node());
    }
  }

  /** Sends the entries that are news to a reader. Returns whether there are any. */
  private boolean send(String reader, Collection<RosterEntry> changes) {
    List<RosterEntry> news =
        changes.stream()
            .filter(entry -> !entry.node().equals(reader) && !entry.base().equals(reader))
            .toList();
    for (int from = 0; from < news.size(); from += RosterMessage.MAX_ENTRIES) {
      int to = Math.min(from + RosterMessage.MAX_ENTRIES, news.size());
      effects.send(reader, new RosterMessage.Changes(news.subList(from, to)));
    }
    return !news.isEmpty();
  }
}
