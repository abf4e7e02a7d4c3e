package dev.starling.server.internal;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.grant.Grants;
import dev.starling.core.restricted.KeyPattern;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Selects keys by patterns as grants have them, such as {@code maps/prices/*}. Not thread-safe. */
public final class KeySelection {
  private final Map<String, KeyPattern> patterns = new LinkedHashMap<>();
  private final Set<String> unmatched;

  /**
   * Reads the patterns.
   *
   * @throws IllegalArgumentException if one is not usable; the message says what is accepted
   */
  public KeySelection(List<String> texts) {
    texts.forEach(text -> patterns.put(text, parse(text)));
    unmatched = new LinkedHashSet<>(texts);
  }

  private static KeyPattern parse(String text) {
    // In a grant, {name} stands for the name of the leaf, and other braces are reserved.
    if (text.contains("{")) {
      throw new IllegalArgumentException("a pattern without braces; write * in their place");
    }
    try {
      return KeyPattern.of(Grants.of("", List.of("read:" + text)).keys().get(0));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "maps/NAME/KEY, sets/NAME/ELEMENT, entities/ID or waypoints/ID, with * for any"
              + " characters, such as maps/prices/*",
          e);
    }
  }

  /** Returns whether any pattern matches a key, and notes which do. */
  public boolean select(OverlayKey key) {
    boolean isSelected = false;
    for (Map.Entry<String, KeyPattern> pattern : patterns.entrySet()) {
      if (pattern.getValue().matches(key)) {
        unmatched.remove(pattern.getKey());
        isSelected = true;
      }
    }
    return isSelected;
  }

  /** Returns the patterns that have matched no key so far. */
  public List<String> unmatched() {
    return List.copyOf(unmatched);
  }

  public boolean hasMatched() {
    return unmatched.size() < patterns.size();
  }

  @Override
  public String toString() {
    return String.join(", ", patterns.keySet());
  }
}
