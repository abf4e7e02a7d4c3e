package dev.starling.swarm.internal.security;

import dev.starling.core.api.Rights;
import dev.starling.core.grant.NodePatterns;
import dev.starling.core.grant.RightsAccess;
import dev.starling.core.outbox.SimilarNames;
import dev.starling.erldist.input.Controls;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the lines {@code refuse} that match no known node, but resemble one. Each is told once for
 * each version of the rights. It looks at whole fleets, so keep it off the event loop.
 */
public final class MistypedSuspensions {
  private final String self;
  private final Supplier<Collection<String>> members;
  private final Supplier<Collection<String>> registered;
  private @Nullable Rights checked;

  /** The patterns that have matched no node yet, and of which nothing was told. */
  private final Set<String> unmatched = new LinkedHashSet<>();

  /** The nodes that they were compared with: registered ones, and the last members. */
  private Set<String> parked = Set.of();

  private Set<String> present = Set.of();

  public MistypedSuspensions(
      String self, Supplier<Collection<String>> members, Supplier<Collection<String>> registered) {
    this.self = self;
    this.members = members;
    this.registered = registered;
  }

  /** Logs what it finds, if the rights or the members have changed since the last call. */
  public void check(Rights rights) {
    warnings(rights).forEach(ForeignSyntax::warn);
  }

  @SuppressWarnings("ReferenceEquality") // Each change replaces the rights.
  synchronized List<String> warnings(Rights rights) {
    boolean hasChanged = rights != checked;
    if (hasChanged) {
      checked = rights;
      unmatched.clear();
      unmatched.addAll(RightsAccess.of(rights).suspensions());
      parked = unmatched.isEmpty() ? Set.of() : new HashSet<>(registered.get());
    }
    if (unmatched.isEmpty()) {
      return List.of();
    }
    Collection<String> now = members.get();
    if (!hasChanged && present.containsAll(now)) {
      return List.of();
    }
    present = new HashSet<>(now);
    Set<String> known = new HashSet<>(present);
    known.addAll(parked);
    return compare(RightsAccess.of(rights), known);
  }

  private List<String> compare(RightsAccess<Rights> rights, Set<String> known) {
    List<String> lines = List.copyOf(unmatched);
    NodePatterns<String> exact = new NodePatterns<>(lines, line -> line);
    NodePatterns<String> inAnyCase = new NodePatterns<>(lines, MistypedSuspensions::lower);
    Map<String, String> byCase = new HashMap<>();
    exact.matching(self).forEach(unmatched::remove);
    for (String node : known) {
      exact.matching(node).forEach(unmatched::remove);
      inAnyCase.matching(lower(node)).forEach(line -> byCase.put(line, node));
    }
    SimilarNames names = new SimilarNames(self, known);
    List<String> warnings = new ArrayList<>();
    for (String line : List.copyOf(unmatched)) {
      String meant = line.contains("*") ? byCase.get(line) : names.meantBy(line).orElse(null);
      if (meant != null && !rights.suspends(meant)) {
        unmatched.remove(line);
        warnings.add(
            Controls.masked(
                "the line \"%s refuse\" of the rights matches no known node, and does not suspend %s; if you mean that node, spell its name exactly"
                    .formatted(line, meant)));
      }
    }
    return warnings;
  }

  private static String lower(String name) {
    return name.toLowerCase(Locale.ROOT);
  }
}
