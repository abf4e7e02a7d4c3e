package dev.starling.core.leaf;

import dev.starling.core.api.DownReason;
import dev.starling.core.message.RosterEntry;
import dev.starling.core.message.RosterMessage;
import dev.starling.core.port.ProtocolEffects;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A roster of this node, and the neighbors that have it. */
final class SentRoster {
  private final ProtocolEffects effects;
  private final Set<String> readers = new LinkedHashSet<>();

  /** Why members have gone down since the last {@link #publish}. */
  private final Map<String, DownReason> reasons = new HashMap<>();

  private Map<RosterEntry.Key, RosterEntry> entries = new LinkedHashMap<>();

  SentRoster(ProtocolEffects effects) {
    this.effects = effects;
  }

  /** Sends a new reader the whole roster, even if that is empty. */
  void addReader(String node) {
    if (readers.add(node) && !send(node, entries.values())) {
      effects.send(node, new RosterMessage.Changes(List.of()));
    }
  }

  void removeReader(String node) {
    readers.remove(node);
  }

  int readers() {
    return readers.size();
  }

  void handleDown(String node, DownReason reason) {
    reasons.put(node, reason);
  }

  /** Replaces the roster, and sends what differs. Returns whether anything does. */
  boolean publish(List<RosterEntry> current) {
    Map<RosterEntry.Key, RosterEntry> before = entries;
    List<RosterEntry> changes = new ArrayList<>();
    entries = new LinkedHashMap<>();
    for (RosterEntry entry : current) {
      entries.put(entry.key(), entry);
      if (!entry.equals(before.remove(entry.key()))) {
        changes.add(entry);
      }
    }
    before.values().forEach(entry -> changes.add(entry.gone(reasons.get(entry.node()))));
    reasons.clear();
    if (!changes.isEmpty()) {
      readers.forEach(reader -> send(reader, changes));
    }
    return !changes.isEmpty();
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
