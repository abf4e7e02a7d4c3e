package dev.starling.core.session;

import dev.starling.core.api.DownReason;
import dev.starling.core.label.LabelSnapshot;
import dev.starling.core.link.LinkScheduler;
import dev.starling.core.message.LabelMessage;
import dev.starling.core.message.LabelRecord;
import dev.starling.core.message.Message;
import dev.starling.core.message.NameHash;
import dev.starling.core.message.RosterEntry;
import dev.starling.core.message.RosterMessage;
import dev.starling.core.port.SwarmSize;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The leaves that one neighbor of an earlier release is told of. The hash of its name puts a leaf
 * into a group, and only the first groups are shown. All bases thus withhold the same leaves, so a
 * vehicle with several bases takes no place through one that another has freed.
 */
final class ShownLeaves {
  static final int GROUPS = 256;

  final long sinceNanos;

  private final String reader;
  private final Predicate<String> isLeaf;
  private final Map<Integer, Map<RosterEntry.Key, RosterEntry>> offered = new HashMap<>();

  /** Its own leaves take places there, whatever it is told. */
  private final Set<String> own = new HashSet<>();

  private int groups = GROUPS;

  /** The entries whose group was hidden or shown since the neighbor was told of them. */
  private final Map<RosterEntry.Key, RosterEntry> untold = new LinkedHashMap<>();

  ShownLeaves(long sinceNanos, String reader, Predicate<String> isLeaf) {
    this.sinceNanos = sinceNanos;
    this.reader = reader;
    this.isLeaf = isLeaf;
  }

  int groups() {
    return groups;
  }

  int ownLeaves() {
    return own.size();
  }

  boolean hasToldAll() {
    return groups == GROUPS && untold.isEmpty();
  }

  private static int groupOf(String node) {
    return Math.floorMod(NameHash.mix(NameHash.of(node)), GROUPS);
  }

  void handleReceived(RosterMessage.Changes roster) {
    for (RosterEntry entry : roster.entries()) {
      if (!entry.base().equals(reader)) {
        continue;
      }
      if (entry.state() == RosterEntry.State.GONE) {
        own.remove(entry.node());
      } else if (own.size() < SwarmSize.ORDINARY) {
        own.add(entry.node());
      }
    }
  }

  /** Returns what the neighbor gets of a message; null if nothing. */
  @Nullable Message sent(Message message) {
    if (message instanceof RosterMessage.Changes roster) {
      return new RosterMessage.Changes(
          roster.entries().isEmpty() ? takeUntold() : pass(roster.entries()));
    } else if (groups == GROUPS) {
      return message;
    }
    // A label of an unknown member would make it ask for all labels again and again.
    if (message instanceof LabelMessage.Records all) {
      return new LabelMessage.Records(
          all.records().stream().filter(this::isShown).toList(), all.members());
    }
    return message instanceof LabelMessage.Change change && !isShown(change.changed())
        ? null
        : message;
  }

  private List<RosterEntry> pass(List<RosterEntry> entries) {
    List<RosterEntry> passed = new ArrayList<>();
    for (RosterEntry entry : entries) {
      note(entry);
      if (!entry.leaf() || groupOf(entry.node()) < groups) {
        untold.remove(entry.key());
        passed.add(entry);
      }
    }
    return passed;
  }

  private List<RosterEntry> takeUntold() {
    List<RosterEntry> taken = untold.values().stream().limit(RosterMessage.MAX_ENTRIES).toList();
    taken.forEach(entry -> untold.remove(entry.key()));
    return taken;
  }

  private boolean isShown(LabelRecord record) {
    return !isLeaf.test(record.node()) || groupOf(record.node()) < groups;
  }

  private void note(RosterEntry entry) {
    Map<RosterEntry.Key, RosterEntry> group =
        offered.computeIfAbsent(groupOf(entry.node()), first -> new LinkedHashMap<>());
    if (entry.state() == RosterEntry.State.GONE || !entry.leaf()) {
      group.remove(entry.key());
    } else {
      group.put(entry.key(), entry);
    }
  }

  /** Reports the leaves of one more group as down, which frees their places at once. */
  void hideGroup(LinkScheduler links) {
    send(links, entriesOf(--groups).stream().map(entry -> entry.gone(DownReason.TIMEOUT)).toList());
  }

  void showGroup(LinkScheduler links, LabelSnapshot labels) {
    List<RosterEntry> entries = entriesOf(groups++);
    send(links, entries);
    for (RosterEntry entry : entries) {
      LabelRecord record = labels.of(entry.node());
      if (record != null) {
        links.send(reader, new LabelMessage.Records(List.of(record), 0));
      }
    }
  }

  private List<RosterEntry> entriesOf(int group) {
    return List.copyOf(offered.getOrDefault(group, Map.of()).values());
  }

  /**
   * Empty rosters are filled as they leave, so that they cannot undo news that wait before them.
   */
  private void send(LinkScheduler links, List<RosterEntry> entries) {
    entries.forEach(entry -> untold.put(entry.key(), entry));
    for (int from = 0; from < entries.size(); from += RosterMessage.MAX_ENTRIES) {
      links.send(reader, new RosterMessage.Changes(List.of()));
    }
  }
}
