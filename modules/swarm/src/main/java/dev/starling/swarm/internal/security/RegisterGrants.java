package dev.starling.swarm.internal.security;

import dev.starling.core.api.Rights;
import dev.starling.core.grant.Grants;
import dev.starling.core.grant.RightsAccess;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds grants that open the register to restricted leaves, as a star in place of the name of a map
 * does by mistake. They stay in force, since a vehicle may be meant to read its own entry.
 */
public final class RegisterGrants {
  private static final int MAX_NAMED = 5;

  private RegisterGrants() {}

  /** Logs a warning if there are such grants. Reads all rights, so keep it off the event loop. */
  public static void warnOf(Rights rights, @Nullable String map) {
    String warning = map == null ? null : warning(rights, map);
    if (warning != null) {
      ForeignSyntax.warn(warning);
    }
  }

  static @Nullable String warning(Rights rights, String map) {
    List<String> words =
        Grants.of(Grants.NAME, RightsAccess.of(rights).allGrants()).keys().stream()
            .filter(keys -> keys.kind() == Grants.Kind.MAPS && keys.collection().matches(map))
            .map(Grants.Keys::word)
            .distinct()
            .toList();
    if (words.isEmpty()) {
      return null;
    }
    return ("the map " + map + " is the register, and restricted leaves have grants for it: ")
        + String.join(" ", words.subList(0, Math.min(words.size(), MAX_NAMED)))
        + (words.size() > MAX_NAMED ? " and " + (words.size() - MAX_NAMED) + " more" : "")
        + ". With read: a stolen vehicle can learn of the others, and with write: it can also forge"
        + " entries. Narrow these grants, or give the register another map";
  }
}
