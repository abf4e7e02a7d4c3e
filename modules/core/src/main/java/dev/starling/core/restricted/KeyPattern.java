package dev.starling.core.restricted;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.SharedKind;
import dev.starling.core.grant.Glob;
import dev.starling.core.grant.Grants;
import dev.starling.core.value.SharedKey;
import java.util.ArrayList;
import java.util.List;

/** The keys of one grant. Equal for all leaves to which it grants the same keys. */
public record KeyPattern(Grants.Kind kind, Glob collection, Glob key) {
  public static KeyPattern of(Grants.Keys keys) {
    return new KeyPattern(keys.kind(), keys.collection(), keys.key());
  }

  public boolean matches(OverlayKey candidate) {
    SharedKey shared = SharedKey.of(candidate);
    return Scope.kindOf(candidate, shared) == kind
        && Scope.matches(candidate, shared, collection, key);
  }

  /** Returns whether some key matches both patterns. */
  public boolean overlaps(KeyPattern other) {
    return kind == other.kind && collection.overlaps(other.collection) && key.overlaps(other.key);
  }

  /** Returns whether at most one key matches. */
  public boolean isLiteral() {
    return collection.isLiteral() && key.isLiteral();
  }

  /** Returns whether all keys match that lie between two matching ones. */
  public boolean isRange() {
    return collection.isLiteral() && matches(prefix());
  }

  /** Returns the key with which all matches begin. */
  public OverlayKey prefix() {
    return new OverlayKey(
        switch (kind) {
          case ENTITIES -> OverlayKind.ENTITY;
          case WAYPOINTS -> OverlayKind.WAYPOINT;
          case MAPS, SETS -> OverlayKind.ANNOTATION;
        },
        idParts().get(0));
  }

  /** Returns the literal text of a matching id before, between and after the stars. */
  public List<String> idParts() {
    if (kind == Grants.Kind.ENTITIES || kind == Grants.Kind.WAYPOINTS) {
      return key.parts();
    }
    String marks = SharedKey.prefix(kind == Grants.Kind.MAPS ? SharedKind.MAP : SharedKind.SET, "");
    int name = marks.length() - 1;
    List<String> parts = new ArrayList<>(collection.parts());
    int last = parts.size() - 1;
    parts.set(0, marks.substring(0, name) + parts.get(0));
    parts.set(last, parts.get(last) + marks.substring(name) + key.prefix());
    parts.addAll(key.parts().subList(1, key.parts().size()));
    return parts;
  }
}
