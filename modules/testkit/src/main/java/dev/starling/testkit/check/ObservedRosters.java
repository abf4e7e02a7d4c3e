package dev.starling.testkit.check;

import dev.starling.core.api.DownReason;
import dev.starling.core.message.RosterEntry;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/** What the rosters that one process has received say of other nodes. */
final class ObservedRosters {
  private record Source(String sender, String base) {}

  private final Map<String, Map<Source, RosterEntry>> byNode = new HashMap<>();

  void add(String sender, RosterEntry entry) {
    byNode
        .computeIfAbsent(entry.node(), any -> new HashMap<>())
        .put(new Source(sender, entry.base()), entry);
  }

  void handleDisconnected(String sender) {
    byNode
        .values()
        .forEach(entries -> entries.keySet().removeIf(source -> source.sender().equals(sender)));
  }

  boolean hasEverListed(String node) {
    return byNode.containsKey(node);
  }

  boolean lists(String node) {
    return says(node, entry -> entry.state() != RosterEntry.State.GONE);
  }

  boolean suspects(String node) {
    return says(node, entry -> entry.state() == RosterEntry.State.SUSPECT);
  }

  boolean reportsDown(String node, DownReason reason) {
    return says(node, entry -> entry.reason() == reason);
  }

  /** Returns whether a roster calls a process of that node healthy that is not this one. */
  boolean praisesAnother(String node, long creation) {
    return says(node, entry -> isHealthy(entry) && entry.creation() != creation);
  }

  /** Returns whether one of some senders calls this process healthy. */
  boolean praises(String node, long creation, Predicate<String> senders) {
    return byNode.getOrDefault(node, Map.of()).entrySet().stream()
        .anyMatch(each ->
            isHealthy(each.getValue())
                && each.getValue().creation() == creation
                && senders.test(each.getKey().sender()));
  }

  private static boolean isHealthy(RosterEntry entry) {
    return entry.state() == RosterEntry.State.HEALTHY;
  }

  private boolean says(String node, Predicate<RosterEntry> what) {
    Map<Source, RosterEntry> entries = byNode.get(node);
    return entries != null && entries.values().stream().anyMatch(what);
  }
}
