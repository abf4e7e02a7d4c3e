package dev.starling.core.label;

import dev.starling.core.grant.Glob;
import dev.starling.core.message.LabelKind;
import dev.starling.core.message.LabelRecord;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/**
 * The tags of a process that is still starting. They would attract work that it cannot do yet, so
 * only the nodes to which it sends something see them, since these may answer by the sender's tags.
 *
 * <p>Such a node gets the own record with the tags added, under the next version. The process skips
 * that version, so that its next record replaces both forms.
 */
final class HeldTags {
  private final SortedMap<String, String> tags;
  private final Set<String> viewers = new HashSet<>();
  private final Map<String, Glob> patterns = new HashMap<>();

  HeldTags(SortedMap<String, String> tags) {
    this.tags = tags;
  }

  /** Takes a name, or a pattern of the outbox. */
  void showTo(String to) {
    if (Glob.isPattern(to)) {
      patterns.computeIfAbsent(to, Glob::ofNodes);
    }
    viewers.add(to);
  }

  boolean areShownTo(String node) {
    return viewers.contains(node)
        || patterns.values().stream().anyMatch(each -> each.matchesNode(node));
  }

  LabelRecord addTo(LabelRecord own) {
    Map<LabelKind, SortedMap<String, String>> labels = new EnumMap<>(LabelKind.class);
    labels.putAll(own.labels());
    labels.put(LabelKind.TAG, tags);
    return new LabelRecord(own.node(), own.creation(), own.version() + 1, labels);
  }
}
