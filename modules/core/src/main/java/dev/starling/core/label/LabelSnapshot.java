package dev.starling.core.label;

import dev.starling.core.message.LabelKind;
import dev.starling.core.message.LabelRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The labels of this process and of all members that are not down. Immutable. Each change makes a
 * new snapshot, so a result can be cached for as long as the snapshot is the same object.
 *
 * @param others by node name; without members that have never had a label
 */
public record LabelSnapshot(LabelRecord own, SortedMap<String, LabelRecord> others) {
  /** Returns the record of a node, which may be this one; null if there is none. */
  public @Nullable LabelRecord of(String node) {
    return node.equals(own.node()) ? own : others.get(node);
  }

  /** Returns all records, that of this process first. */
  public List<LabelRecord> all() {
    List<LabelRecord> all = new ArrayList<>(others.size() + 1);
    all.add(own);
    all.addAll(others.values());
    return all;
  }

  /** Returns the value of a label for each node that has it, including this one. */
  public SortedMap<String, String> holders(LabelKind kind, String name) {
    SortedMap<String, String> holders = new TreeMap<>();
    for (LabelRecord record : all()) {
      String value = record.of(kind).get(name);
      if (value != null) {
        holders.put(record.node(), value);
      }
    }
    return Collections.unmodifiableSortedMap(holders);
  }
}
