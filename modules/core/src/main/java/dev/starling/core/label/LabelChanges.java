package dev.starling.core.label;

import dev.starling.core.message.LabelKind;
import dev.starling.core.message.LabelMessage.Change;
import dev.starling.core.message.LabelRecord;
import dev.starling.core.message.NameHash;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Computes and applies the difference between two records of a process.
 *
 * <p>A change names the hash of its result, and not the version that it starts from. Nodes that
 * forward records combine different versions, so a receiver often has one in between.
 */
final class LabelChanges {
  /** What the further fields of a change add to its {@link LabelRecord#weight}. */
  private static final int CHANGE_WEIGHT = 64;

  private static final int NAME_WEIGHT = 12;

  private LabelChanges() {}

  /** Returns the change between two records; null if the later one is better sent whole. */
  static @Nullable Change between(@Nullable LabelRecord before, LabelRecord after) {
    if (before == null
        || before.creation() != after.creation()
        || before.version() >= after.version()) {
      return null;
    }
    Map<LabelKind, SortedMap<String, String>> labels = new EnumMap<>(LabelKind.class);
    List<Change.Name> removed = new ArrayList<>();
    int weight = CHANGE_WEIGHT;
    for (LabelKind kind : LabelKind.values()) {
      SortedMap<String, String> differing = new TreeMap<>();
      after
          .of(kind)
          .forEach((name, value) -> {
            if (!value.equals(before.of(kind).get(name))) {
              differing.put(name, value);
            }
          });
      labels.put(kind, differing);
      for (String name : before.of(kind).keySet()) {
        if (!after.of(kind).containsKey(name)) {
          removed.add(new Change.Name(kind, name));
          weight += NAME_WEIGHT + name.length();
        }
      }
    }
    LabelRecord changed = new LabelRecord(after.node(), after.creation(), after.version(), labels);
    return weight + changed.weight() < after.weight()
        ? new Change(changed, removed, hash(after))
        : null;
  }

  /**
   * Returns the record that the sender of a change has; null if it cannot be derived from this one.
   */
  static @Nullable LabelRecord apply(LabelRecord known, Change change) {
    LabelRecord changed = change.changed();
    Map<LabelKind, SortedMap<String, String>> labels = new EnumMap<>(LabelKind.class);
    for (LabelKind kind : LabelKind.values()) {
      SortedMap<String, String> values = new TreeMap<>(known.of(kind));
      values.putAll(changed.of(kind));
      for (Change.Name gone : change.removed()) {
        if (gone.kind() == kind) {
          values.remove(gone.name());
        }
      }
      labels.put(kind, values);
    }
    try {
      LabelRecord result =
          new LabelRecord(changed.node(), changed.creation(), changed.version(), labels);
      return hash(result) == change.hash() ? result : null;
    } catch (IllegalArgumentException beyondLimits) {
      return null;
    }
  }

  /**
   * Joins two successive changes that lead to {@code after}; null if that is better sent whole. The
   * result names each label that either one has touched, so it also fits the version in between.
   */
  static @Nullable Change combine(
      @Nullable Change first, @Nullable Change second, LabelRecord after) {
    if (first == null || second == null) {
      return null;
    }
    Set<Change.Name> touched = new LinkedHashSet<>(first.removed());
    touched.addAll(second.removed());
    List<Change.Name> removed =
        touched.stream().filter(each -> !after.of(each.kind()).containsKey(each.name())).toList();
    Map<LabelKind, SortedMap<String, String>> labels = new EnumMap<>(LabelKind.class);
    for (LabelKind kind : LabelKind.values()) {
      SortedMap<String, String> values = new TreeMap<>(first.changed().of(kind));
      values.putAll(second.changed().of(kind));
      values.keySet().retainAll(after.of(kind).keySet());
      labels.put(kind, values);
    }
    LabelRecord changed = new LabelRecord(after.node(), after.creation(), after.version(), labels);
    int weight = removed.stream().mapToInt(each -> NAME_WEIGHT + each.name().length()).sum();
    return CHANGE_WEIGHT + weight + changed.weight() < after.weight()
        ? new Change(changed, removed, second.hash())
        : null;
  }

  /** Part of the wire format. */
  private static long hash(LabelRecord record) {
    long sum = 0;
    for (LabelKind kind : LabelKind.values()) {
      long ofKind = NameHash.of(kind.name());
      for (Map.Entry<String, String> label : record.of(kind).entrySet()) {
        long ofName = NameHash.mix(ofKind + NameHash.of(label.getKey()));
        sum += NameHash.mix(NameHash.mix(ofName + NameHash.of(label.getValue())));
      }
    }
    return sum;
  }
}
