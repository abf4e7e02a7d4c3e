package dev.starling.core.message;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * All labels of one process. Only that process changes them. Immutable, and always within the
 * limits of {@link LabelKind}: the constructor throws an {@link IllegalArgumentException}
 * otherwise.
 *
 * @param creation distinguishes the process from others with the same node name
 * @param version counts the changes; 0 if the process has never had a label
 * @param labels the values by kind and name
 */
public record LabelRecord(
    String node, long creation, long version, Map<LabelKind, SortedMap<String, String>> labels) {
  public LabelRecord {
    Map<LabelKind, SortedMap<String, String>> copy = new EnumMap<>(LabelKind.class);
    labels.forEach((kind, values) -> {
      kind.check(values);
      if (!values.isEmpty()) {
        copy.put(kind, Collections.unmodifiableSortedMap(new TreeMap<>(values)));
      }
    });
    labels = Collections.unmodifiableMap(copy);
  }

  /** Returns the record of a process that has never had a label. */
  public static LabelRecord empty(String node, long creation) {
    return new LabelRecord(node, creation, 0, Map.of());
  }

  /** Returns the values of one kind by name. */
  public SortedMap<String, String> of(LabelKind kind) {
    return labels.getOrDefault(kind, Collections.emptySortedMap());
  }

  /**
   * Returns the next version, or this one if nothing changes.
   *
   * @param value null to remove the label
   */
  public LabelRecord with(LabelKind kind, String name, @Nullable String value) {
    if (Objects.equals(of(kind).get(Objects.requireNonNull(name)), value)) {
      return this;
    }
    SortedMap<String, String> values = new TreeMap<>(of(kind));
    if (value == null) {
      values.remove(name);
    } else {
      values.put(name, value);
    }
    Map<LabelKind, SortedMap<String, String>> next = new EnumMap<>(LabelKind.class);
    next.putAll(labels);
    next.put(kind, values);
    return new LabelRecord(node, creation, version + 1, next);
  }

  /**
   * Returns the same version with only the labels that pass a test, in the order of their names.
   */
  public LabelRecord only(BiPredicate<LabelKind, String> passes) {
    Map<LabelKind, SortedMap<String, String>> kept = new EnumMap<>(LabelKind.class);
    labels.forEach((kind, values) ->
        values.forEach((name, value) -> {
          if (passes.test(kind, name)) {
            kept.computeIfAbsent(kind, first -> new TreeMap<>()).put(name, value);
          }
        }));
    return kept.equals(labels) ? this : new LabelRecord(node, creation, version, kept);
  }

  void check(MessageCheck check) {
    check.range("creation", creation, 0, MessageCheck.MAX_CREATION);
    check.range("version", version, 1, MessageCheck.MAX_COUNT);
  }

  /** Returns the approximate size in a message: between a third of it and all of it. */
  public int weight() {
    int weight = 64 + node.length();
    for (SortedMap<String, String> values : labels.values()) {
      for (Map.Entry<String, String> label : values.entrySet()) {
        weight += 12 + label.getKey().length() + label.getValue().length();
      }
    }
    return weight;
  }
}
