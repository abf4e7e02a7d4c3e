package dev.starling.core.label;

import dev.starling.core.grant.Grants;
import dev.starling.core.message.LabelKind;
import dev.starling.core.message.LabelRecord;
import java.util.EnumMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The labels that a restricted leaf may have. */
public final class RestrictedLabels {
  public static final String LIMITS =
      "a restricted leaf has at most 16 tags and 128 topics, with 4,096 characters for each kind";

  private static final int MAX_TAGS = 16;
  private static final int MAX_TOPICS = 128;
  private static final int MAX_CHARACTERS = 4_096;

  private RestrictedLabels() {}

  public static boolean isGranted(Grants grants, LabelKind kind, String name) {
    return kind == LabelKind.TAG ? grants.mayTag(name) : grants.maySubscribe(name);
  }

  /** Returns the grant that a label needs. */
  public static String grantFor(LabelKind kind, String name) {
    return (kind == LabelKind.TAG ? "tag:" : "subscribe:") + name;
  }

  /** Returns the part of a record that is within the {@link #LIMITS}. */
  public static LabelRecord bounded(LabelRecord record) {
    Map<LabelKind, Integer> counts = new EnumMap<>(LabelKind.class);
    Map<LabelKind, Integer> characters = new EnumMap<>(LabelKind.class);
    return record.only((kind, name) -> {
      int size = name.length() + record.of(kind).getOrDefault(name, "").length();
      return counts.merge(kind, 1, Integer::sum) <= (kind == LabelKind.TAG ? MAX_TAGS : MAX_TOPICS)
          && characters.merge(kind, size, Integer::sum) <= MAX_CHARACTERS;
    });
  }

  /**
   * Returns the labels of two bounded copies of one version, which bases with different rights have
   * filtered.
   */
  static LabelRecord united(LabelRecord known, LabelRecord other) {
    Map<LabelKind, SortedMap<String, String>> labels = new EnumMap<>(LabelKind.class);
    for (LabelKind kind : LabelKind.values()) {
      SortedMap<String, String> both = new TreeMap<>(other.of(kind));
      both.putAll(known.of(kind));
      labels.put(kind, both);
    }
    return bounded(new LabelRecord(known.node(), known.creation(), known.version(), labels));
  }
}
