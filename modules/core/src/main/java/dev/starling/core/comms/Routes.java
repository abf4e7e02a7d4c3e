package dev.starling.core.comms;

import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.CommsMessage.Neighbor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The links that neighbors report, and the routes that follow from them. See {@code
 * docs/internals/protocols/relays.md}.
 */
final class Routes {
  static final int MAX_LINKS = 1_024;
  static final int LINKS_IN_A_PIECE = 128;

  private static final int PREFERENCE = 4;
  private static final int MAX_OWN_DIGESTS = 32;

  /** Minimum time before a correct list is replaced because there are more links. */
  private static final long GROWTH_INTERVAL_NANOS = 1_000_000_000;

  /**
   * Minimum time before a correct list is replaced because of other round-trip times. These change
   * all the time, and many neighbors request each new list.
   */
  private static final long QUALITY_INTERVAL_NANOS = 10_000_000_000L;

  private final String self;

  /** The links of each neighbor. Neighbors that were asked last come last. */
  private final Map<String, NeighborLinks> reports = new LinkedHashMap<>();

  private Map<String, Route> routes = Map.of();

  /** Neighbors whose links are used. */
  private Set<String> heard = Set.of();

  private Predicate<String> preferred = node -> false;
  private Predicate<String> ignored = node -> false;

  private List<Neighbor> list = List.of();
  private long listNanos;
  private boolean hasUnannouncedLinks;
  private long version;
  private long newsVersion;
  private LinkHashes hashes;

  /**
   * The latest digests of this node since it last lost a link. A neighbor with one of them has no
   * link that this node lacks.
   */
  private final Deque<Long> ownDigests = new ArrayDeque<>();

  /** Whether the links of a neighbor are those of its last announced version. */
  private enum Freshness {
    OUTDATED,
    REQUESTED,
    CURRENT
  }

  /** The links that one neighbor has reported. */
  private static final class NeighborLinks {
    long version;
    long digest;
    Freshness freshness = Freshness.OUTDATED;

    /** Whether {@link #links} lacks groups of names in which this node had the same links. */
    boolean partial;

    Map<String, Neighbor> links = Map.of();
    final List<Neighbor> incoming = new ArrayList<>();
    long incomingVersion;
  }

  Routes(String self) {
    this.self = self;
    this.hashes = new LinkHashes(self, Set.of());
  }

  void prefer(Predicate<String> relay) {
    preferred = relay;
  }

  /** Sets the nodes to which no routes are computed. */
  void ignore(Predicate<String> nodes) {
    ignored = nodes;
  }

  CommsMessage.LinksDigest digest() {
    return new CommsMessage.LinksDigest(version, hashes.all());
  }

  /** Returns the last version of the list that named a process which the one before did not. */
  long newsVersion() {
    return newsVersion;
  }

  /** A neighbor announced its current version. Returns whether to request its links. */
  boolean handleDigest(String from, CommsMessage.LinksDigest message) {
    NeighborLinks known = reports.computeIfAbsent(from, name -> new NeighborLinks());
    if (known.version != message.version()) {
      known.freshness = Freshness.OUTDATED;
    }
    known.version = message.version();
    known.digest = message.digest();
    return isWanted(from, known);
  }

  private boolean isWanted(String neighbor, NeighborLinks known) {
    if (hasSameLinks(known)) {
      // It has no other links than this node. Those that it reported before may be outdated.
      known.freshness = Freshness.OUTDATED;
      known.links = Map.of();
      return false;
    }
    return known.freshness == Freshness.OUTDATED && heard.contains(neighbor);
  }

  private boolean hasSameLinks(NeighborLinks known) {
    return known.digest == hashes.all() || ownDigests.contains(known.digest);
  }

  /** Returns whether all neighbors have the same links as this node, so that none needs a relay. */
  boolean isFullMesh() {
    for (NeighborLinks known : reports.values()) {
      if (!hasSameLinks(known)) {
        return false;
      }
    }
    return routes.isEmpty();
  }

  /** Returns the request for the links of a neighbor that differ from those of this node. */
  CommsMessage.LinksPull request(String neighbor, boolean partial) {
    NeighborLinks known = reports.remove(neighbor);
    if (known != null) {
      known.partial = partial;
      known.freshness = Freshness.REQUESTED;
      reports.put(neighbor, known);
    }
    return partial ? new CommsMessage.LinksPull(hashes.byGroup()) : new CommsMessage.LinksPull();
  }

  /**
   * Returns the neighbors whose links differ from those of this node, and have to be requested. The
   * ones that have not been asked for longest come first.
   */
  List<String> wanted() {
    List<String> wanted = new ArrayList<>();
    reports.forEach((neighbor, known) -> {
      if (isWanted(neighbor, known)) {
        wanted.add(neighbor);
      }
    });
    return wanted;
  }

  /** Adds a part of a neighbor's list. Returns whether the list is complete. */
  boolean handleLinks(String from, CommsMessage.Links message) {
    NeighborLinks known = reports.computeIfAbsent(from, name -> new NeighborLinks());
    if (message.from() == 0) {
      known.incoming.clear();
      known.incomingVersion = message.version();
    }
    if (message.version() != known.incomingVersion
        || message.from() != known.incoming.size()
        || message.total() > MAX_LINKS
        || message.from() + message.links().size() > message.total()) {
      return false;
    }
    known.incoming.addAll(message.links());
    if (known.incoming.size() < message.total()) {
      return false;
    }
    Map<String, Neighbor> links = new TreeMap<>();
    known.incoming.forEach(link -> links.put(link.node(), link));
    known.links = links;
    known.freshness = known.version <= message.version() ? Freshness.CURRENT : Freshness.OUTDATED;
    known.version = Math.max(known.version, message.version());
    known.incoming.clear();
    return true;
  }

  /** Sets the links that count for a neighbor until its own list arrives. */
  void assumeLinks(String neighbor, List<Neighbor> links) {
    NeighborLinks known = reports.computeIfAbsent(neighbor, _ -> new NeighborLinks());
    if (known.links.isEmpty() && known.freshness != Freshness.CURRENT) {
      known.links = links.stream().collect(Collectors.toMap(Neighbor::node, link -> link));
    }
  }

  void handleDisconnected(String neighbor) {
    reports.remove(neighbor);
  }

  /**
   * Returns the links of this node that a neighbor has requested, split into messages.
   *
   * @param skipIgnored whether to leave out the links to {@linkplain #ignore ignored} nodes
   */
  List<CommsMessage.Links> answer(CommsMessage.LinksPull pull, boolean skipIgnored) {
    List<Neighbor> links = list;
    if (!pull.known().isEmpty()) {
      // Links of neighbors are not in the hashes.
      links =
          list.stream()
              .filter(link -> link.via() != null || hashes.differs(link.node(), pull.known()))
              .toList();
    }
    if (skipIgnored) {
      links = links.stream().filter(link -> !ignored.test(link.node())).toList();
    }
    List<CommsMessage.Links> pieces = new ArrayList<>();
    for (int from = 0; from == 0 || from < links.size(); from += LINKS_IN_A_PIECE) {
      int to = Math.min(from + LINKS_IN_A_PIECE, links.size());
      pieces.add(new CommsMessage.Links(version, from, links.size(), links.subList(from, to)));
    }
    return pieces;
  }

  /**
   * Returns whether this node reports a link to a node that is not {@linkplain #ignore ignored}.
   */
  boolean leadsBeyondIgnored() {
    return list.stream().anyMatch(link -> !ignored.test(link.node()));
  }

  /** Returns all routes by their destination. */
  Map<String, Route> all() {
    return routes;
  }

  @Nullable Route to(String node) {
    return routes.get(node);
  }

  /**
   * Recomputes all routes.
   *
   * @param links the direct links of this node, sorted by name; {@code via} is null
   * @return whether the links that this node reports have changed
   */
  boolean refresh(long nowNanos, Collection<Neighbor> links) {
    Map<String, Neighbor> direct = new LinkedHashMap<>();
    links.forEach(link -> direct.put(link.node(), link));
    boolean lost = !direct.keySet().containsAll(heard);
    if (lost) {
      ownDigests.clear();
    }
    heard = direct.keySet();
    reports.forEach((neighbor, known) -> {
      if (!direct.containsKey(neighbor)) {
        // Its links may be outdated. They are requested again when it answers again.
        known.freshness = Freshness.OUTDATED;
        known.links = Map.of();
      } else if (lost && known.partial) {
        // It has left out links that this node had, too.
        known.freshness = Freshness.OUTDATED;
      }
    });
    Map<String, Route> found = new TreeMap<>();
    for (Neighbor relay : direct.values()) {
      for (Neighbor link : linksOf(relay.node()).values()) {
        if (!direct.containsKey(link.node()) && isUsable(link) && !ignored.test(link.node())) {
          Route known = routes.get(link.node());
          boolean goesOn = known != null && known.creation() == link.creation();
          long since = known != null && goesOn ? known.sinceNanos() : nowNanos;
          Route route = route(relay, link, since);
          found.merge(link.node(), route, (a, b) -> choose(known, a, b));
        }
      }
    }
    routes = found;
    return renewList(nowNanos, direct);
  }

  /** Returns whether a route rests on a list that was dropped since the last refresh. */
  boolean hasUnreportedRoute() {
    return routes.values().stream()
        .anyMatch(route -> !linksOf(route.via()).containsKey(route.node()));
  }

  /** Returns whether the announced links of all neighbors that answer are known. */
  boolean knowsAllLinks() {
    for (String neighbor : heard) {
      NeighborLinks known = reports.get(neighbor);
      if (known == null || !(hasSameLinks(known) || known.freshness == Freshness.CURRENT)) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether the reported list lacks new links, which are added a moment later. */
  boolean hasUnannouncedLinks() {
    return hasUnannouncedLinks;
  }

  private Map<String, Neighbor> linksOf(String neighbor) {
    NeighborLinks known = reports.get(neighbor);
    return known == null ? Map.of() : known.links;
  }

  private boolean isUsable(Neighbor link) {
    return !link.node().equals(self) && !self.equals(link.via());
  }

  private Route route(Neighbor relay, Neighbor link, long sinceNanos) {
    long cost = relay.rttMicros() + link.rttMicros();
    return new Route(
        link.node(),
        link.incarnation(),
        link.creation(),
        relay.node(),
        link.via() == null ? 2 : 3,
        preferred.test(relay.node()) ? cost / PREFERENCE : cost,
        sinceNanos);
  }

  /**
   * Chooses between two routes. A higher incarnation is more recent. Otherwise the current route
   * stays unless the other one is much better.
   */
  private static Route choose(@Nullable Route standing, Route a, Route b) {
    if (a.incarnation() != b.incarnation()) {
      return a.incarnation() > b.incarnation() ? a : b;
    }
    boolean second = b.isBetterThan(a);
    Route better = second ? b : a;
    Route other = second ? a : b;
    boolean otherStands = standing != null && standing.via().equals(other.via());
    return otherStands && !better.isMuchBetterThan(other) ? other : better;
  }

  /**
   * Returns the next hop for a message that this node relays, avoiding the neighbor it came from
   * and its origin; null if there is none.
   */
  @Nullable String viaTo(String node, Collection<Neighbor> links, String from, String origin) {
    Route best = null;
    for (Neighbor relay : links) {
      Neighbor link = linksOf(relay.node()).get(node);
      boolean back = relay.node().equals(from) || relay.node().equals(origin);
      if (link != null && isUsable(link) && !back) {
        Route route = route(relay, link, 0);
        best = best == null || route.isBetterThan(best) ? route : best;
      }
    }
    return best == null ? null : best.via();
  }

  private boolean renewList(long nowNanos, Map<String, Neighbor> direct) {
    List<Neighbor> renewed = new ArrayList<>(direct.values());
    for (Route route : routes.values()) {
      if (route.links() == 2) {
        renewed.add(
            new Neighbor(
                route.node(),
                route.incarnation(),
                route.creation(),
                route.costMicros(),
                route.via()));
      }
    }
    if (renewed.size() > MAX_LINKS) {
      renewed = renewed.subList(0, MAX_LINKS);
    }
    if (!isRenewalDue(nowNanos - listNanos, renewed)) {
      return false;
    }
    Map<String, Long> creations = new HashMap<>();
    list.forEach(link -> creations.put(link.node(), link.creation()));
    if (renewed.stream()
        .anyMatch(link -> !Objects.equals(creations.get(link.node()), link.creation()))) {
      newsVersion = version + 1;
    }
    list = List.copyOf(renewed);
    listNanos = nowNanos;
    version++;
    hashes = new LinkHashes(self, direct.keySet());
    ownDigests.addFirst(hashes.all());
    if (ownDigests.size() > MAX_OWN_DIGESTS) {
      ownDigests.removeLast();
    }
    return true;
  }

  /**
   * Returns whether to announce a new list. A list that has become wrong is replaced at once,
   * others after a while.
   */
  private boolean isRenewalDue(long ageNanos, List<Neighbor> renewed) {
    hasUnannouncedLinks = false;
    Map<String, Neighbor> links = new HashMap<>();
    renewed.forEach(link -> links.put(link.node(), link));
    boolean similar = true;
    for (Neighbor known : list) {
      Neighbor link = links.get(known.node());
      if (link == null || !isCorrect(link, known)) {
        return true;
      }
      similar &= isSimilar(link, known);
    }
    if (renewed.size() > list.size()) {
      hasUnannouncedLinks = !list.isEmpty() && ageNanos < GROWTH_INTERVAL_NANOS;
      return !hasUnannouncedLinks;
    }
    return !similar && ageNanos >= QUALITY_INTERVAL_NANOS;
  }

  /** Returns whether an announced link still exists, even if there is a better relay now. */
  private boolean isCorrect(Neighbor link, Neighbor known) {
    if (link.incarnation() != known.incarnation() || link.creation() != known.creation()) {
      return false;
    }
    if (link.via() == null || known.via() == null) {
      return link.via() == null && known.via() == null;
    }
    Neighbor ofRelay = linksOf(known.via()).get(known.node());
    return ofRelay != null && ofRelay.via() == null;
  }

  /** Returns whether the round-trip time of a direct link is about the same as before. */
  private static boolean isSimilar(Neighbor link, Neighbor known) {
    return link.via() != null
        || (link.rttMicros() < 2 * known.rttMicros() + 1_000
            && known.rttMicros() < 2 * link.rttMicros() + 1_000);
  }
}
