package dev.starling.core.message;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * A part that a node may lack because of its settings or rights. Each node announces the names of
 * its features in {@link SessionMessage.Hello}.
 */
public enum Feature {
  /** Shares state. A restricted leaf does not. */
  OVERLAY,
  /** Replicates the records of members, and connects to only a few nodes of a large swarm. */
  VIEWS,
  /** Grants, stores and takes named locks. The door of a restricted leaf hides it. */
  LOCKS,
  /** Is a restricted leaf. */
  RESTRICTED,
  /** Acknowledges awaited changes only when they are on its disk. */
  DURABLE_ACKS;

  private final String wireName = name().toLowerCase(Locale.ROOT);

  /** Returns the name of this feature in {@link SessionMessage.Hello#features}. */
  public String wireName() {
    return wireName;
  }

  /** Returns the features with these names. Ignores unknown names. */
  public static Set<Feature> named(List<String> wireNames) {
    Set<Feature> named = EnumSet.noneOf(Feature.class);
    for (Feature feature : values()) {
      if (wireNames.contains(feature.wireName)) {
        named.add(feature);
      }
    }
    return named;
  }

  /** Returns the names that an ordinary node announces. */
  public static List<String> wireNames() {
    return List.of(OVERLAY.wireName, VIEWS.wireName, LOCKS.wireName);
  }
}
