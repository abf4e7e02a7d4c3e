package dev.starling.core.restricted.base;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.grant.Grants;
import dev.starling.core.restricted.KeyPattern;
import dev.starling.core.value.OverlayLimits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Keeps the keys of the store in order, and the regions that leaves use. */
final class KeyIndex {
  /** Up to this many patterns are tried one by one, which is cheaper than their index. */
  private static final int FEW_PATTERNS = 8;

  private final NavigableSet<OverlayKey> keys = new TreeSet<>();
  private final PatternIndex patterns = new PatternIndex();
  private final Map<OverlayKey, Search> searches = new LinkedHashMap<>();
  private final ChangeLogs logs;

  /** One pass over the keys with a prefix lists the keys of all regions that wait for it. */
  private static final class Search {
    final Set<Region> served = new LinkedHashSet<>();

    /** These have missed the start of the pass, and get the next one. */
    final Set<Region> late = new LinkedHashSet<>();

    @Nullable OverlayKey last;
  }

  KeyIndex(ChangeLogs logs) {
    this.logs = logs;
  }

  List<Region> regionsOf(OverlayKey key) {
    return patterns.regionsOf(key);
  }

  void add(OverlayKey key, List<Region> regions) {
    keys.add(key);
    for (Region region : regions) {
      region.add(key);
    }
  }

  void remove(OverlayKey key, List<Region> regions) {
    keys.remove(key);
    regions.forEach(region -> region.remove(key));
  }

  /**
   * Divides the keys of some grants into regions that have no key in common.
   *
   * <p>A key of several grants goes to the one with the most users. The other way round, "all
   * entities except my own" would be a large region for each leaf.
   *
   * @param used the regions of one leaf, which it must {@link #release}; gets the new ones
   */
  List<Region> divide(List<Grants.Keys> grants, Set<Region> used) {
    Map<KeyPattern, Integer> users = new LinkedHashMap<>();
    grants.stream()
        .sorted(
            Comparator.comparing(Grants.Keys::isNamed).thenComparingInt(it -> it.word().length()))
        .forEach(grant -> users.computeIfAbsent(KeyPattern.of(grant), this::countUsers));
    List<KeyPattern> ordered = new ArrayList<>(users.keySet());
    ordered.sort(Comparator.comparingInt(pattern -> -users.getOrDefault(pattern, 0)));
    List<Region> regions = new ArrayList<>();
    for (KeyPattern pattern : ordered) {
      Set<KeyPattern> excluded = new HashSet<>();
      for (Region earlier : regions) {
        if (pattern.overlaps(earlier.pattern())) {
          excluded.add(earlier.pattern());
        }
      }
      if (excluded.isEmpty() || !pattern.isLiteral()) {
        Region region = regionOf(pattern, Set.copyOf(excluded));
        region.users += used.add(region) ? 1 : 0;
        regions.add(region);
      }
    }
    return List.copyOf(regions);
  }

  private int countUsers(KeyPattern pattern) {
    return patterns.withPattern(pattern).stream().mapToInt(region -> region.users).sum();
  }

  private Region regionOf(KeyPattern pattern, Set<KeyPattern> excluded) {
    for (Region known : patterns.withPattern(pattern)) {
      if (known.excluded.equals(excluded)) {
        return known;
      }
    }
    OverlayKey prefix = pattern.prefix();
    var range =
        pattern.isLiteral() ? keys.subSet(prefix, true, prefix, true) : startingWith(prefix);
    Region region = new Region(pattern, excluded, range, new ChangeLog(logs));
    patterns.add(region);
    if (!region.isListed) {
      Search search = searches.computeIfAbsent(prefix, none -> new Search());
      (search.last == null ? search.served : search.late).add(region);
    }
    return region;
  }

  void release(Region region) {
    if (--region.users == 0) {
      patterns.remove(region);
      Search search = region.isListed ? null : searches.get(region.pattern().prefix());
      if (search != null) {
        search.served.remove(region);
        search.late.remove(region);
      }
    }
  }

  private NavigableSet<OverlayKey> startingWith(OverlayKey prefix) {
    String id = prefix.id();
    int last = id.length() - 1;
    String above =
        last < 0 || id.charAt(last) == Character.MAX_VALUE
            ? id + String.valueOf(Character.MAX_VALUE).repeat(OverlayLimits.MAX_ID_BYTES)
            : id.substring(0, last) + (char) (id.charAt(last) + 1);
    return keys.subSet(prefix, true, new OverlayKey(prefix.kind(), above), false);
  }

  /** Goes on listing the keys of new regions. */
  void search(Slice slice) {
    while (!searches.isEmpty() && slice.hasRoom()) {
      OverlayKey prefix = searches.keySet().iterator().next();
      Search search = Objects.requireNonNull(searches.remove(prefix));
      slice.spend(1);
      if (search.served.isEmpty() || advance(search, startingWith(prefix), slice)) {
        search.served.forEach(region -> region.isListed = true);
        search.served.clear();
        search.served.addAll(search.late);
        search.late.clear();
        search.last = null;
      }
      if (!search.served.isEmpty()) {
        searches.put(prefix, search);
      }
    }
  }

  /** Returns whether the pass has ended. */
  private boolean advance(Search search, NavigableSet<OverlayKey> range, Slice slice) {
    Iterator<OverlayKey> rest =
        (search.last == null ? range : range.tailSet(search.last, false)).iterator();
    for (int i = 0; i < Slice.SHARE && rest.hasNext(); i++) {
      OverlayKey key = rest.next();
      for (Region region : search.served.size() <= FEW_PATTERNS ? search.served : regionsOf(key)) {
        if (!region.isListed && region.includes(key)) {
          region.keys.add(key);
        }
      }
      search.last = key;
      slice.spend(1);
    }
    return !rest.hasNext();
  }
}
