package dev.starling.core.restricted;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.grant.Glob;
import dev.starling.core.grant.Grants;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.message.Room.Part;
import dev.starling.core.value.OverlayLimits;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The keys of the store that some grants cover. Immutable. */
public final class Scope {
  /** Counts for each entry, so that a quota bounds their number, too. */
  private static final int ENTRY_BYTES = 64;

  public final Grants grants;

  public final List<Grants.Keys> readable;
  public final List<Grants.Keys> writable;

  /** The writable grants with {@code {name}}. */
  public final List<Grants.Keys> named;

  public Scope(Grants grants) {
    this.grants = grants;
    this.readable = grants.keys();
    this.writable = readable.stream().filter(Grants.Keys::writable).toList();
    this.named = writable.stream().filter(Grants.Keys::isNamed).toList();
  }

  public boolean mayRead(OverlayKey key) {
    return find(key, readable) != null;
  }

  public boolean mayWrite(OverlayKey key) {
    return find(key, writable) != null;
  }

  /** Returns the part of the quota toward which a writable key counts. */
  public Part partOf(OverlayKey key) {
    return hasBothParts() && find(key, named) != null ? Part.NAMED : Part.COMMON;
  }

  /** Returns false if the writable keys are all of one kind. They then count as common. */
  public boolean hasBothParts() {
    return !named.isEmpty() && named.size() < writable.size();
  }

  /** Returns the first grant that covers a key, as it was written; null if none does. */
  public @Nullable String grantOf(OverlayKey key) {
    Grants.Keys keys = find(key, readable);
    return keys == null ? null : keys.word();
  }

  private static Grants.@Nullable Keys find(OverlayKey key, List<Grants.Keys> patterns) {
    SharedKey shared = SharedKey.of(key);
    Grants.Kind kind = kindOf(key, shared);
    for (int i = 0; i < patterns.size(); i++) {
      Grants.Keys keys = patterns.get(i);
      if (keys.kind() == kind && matches(key, shared, keys.collection(), keys.key())) {
        return keys;
      }
    }
    return null;
  }

  static boolean matches(OverlayKey key, @Nullable SharedKey shared, Glob collection, Glob id) {
    return shared == null
        ? id.matches(key.id())
        : collection.matches(shared.collection()) && id.matches(shared.key());
  }

  static Grants.@Nullable Kind kindOf(OverlayKey key, @Nullable SharedKey shared) {
    if (shared != null) {
      return switch (shared.kind()) {
        case MAP -> Grants.Kind.MAPS;
        case SET -> Grants.Kind.SETS;
        case COUNTER -> null;
      };
    }
    return switch (key.kind()) {
      case ENTITY -> Grants.Kind.ENTITIES;
      case WAYPOINT -> Grants.Kind.WAYPOINTS;
      case ANNOTATION -> null;
    };
  }

  /** Returns whether the API for collections could have made a write, and so can read it. */
  public static boolean isWellFormed(Item item) {
    SharedKey shared = SharedKey.of(item.key());
    if (shared == null || item.value() == null) {
      return true;
    }
    try {
      SharedKey.checkName(shared.collection());
      return shared.toOverlayKey().equals(item.key()) && SharedEntry.of(item.value()) != null;
    } catch (OverlayException e) {
      return false;
    }
  }

  /** Names a key as a grant would. */
  public static String describe(OverlayKey key) {
    SharedKey shared = SharedKey.of(key);
    Grants.Kind kind = kindOf(key, shared);
    if (kind == null) {
      return shared == null ? "an annotation" : "the counter " + shared.collection();
    }
    return kind.name().toLowerCase(Locale.ROOT)
        + "/"
        + (shared == null ? key.id() : shared.collection() + "/" + shared.key());
  }

  /** Returns what an entry takes of a quota. */
  public static long bytes(OverlayKey key, Value.@Nullable Dictionary value) {
    return value == null ? 0 : ENTRY_BYTES + key.id().length() + OverlayLimits.size(value);
  }

  /** Returns about what an item takes of a message, also if it is a removal. */
  public static long weight(Item item) {
    return Math.max(bytes(item.key(), item.value()), ENTRY_BYTES + (long) item.key().id().length());
  }
}
