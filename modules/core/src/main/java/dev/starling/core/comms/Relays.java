package dev.starling.core.comms;

import dev.starling.core.api.PeerKind;
import dev.starling.core.link.Links;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.CommsMessage.Neighbor;
import dev.starling.core.monitor.MembershipView;
import dev.starling.core.port.MemberGap;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import dev.starling.core.port.ProtocolEffects;
import dev.starling.core.port.SwarmSize;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges lists of links with neighbors, and relays messages between nodes that have no working
 * connection.
 */
final class Relays {
  static final int MAX_HOPS = 3;

  /** The same for the routes of {@link DistantMembers} and of leaves, which are longer. */
  private static final int MAX_DISTANT_HOPS = 16;

  /** Maximum number of neighbors that are informed of changed links in one step. */
  static final int INFORMED_AT_ONCE = 8;

  /**
   * With more neighbors than this, few of them are asked in one step, and only for what differs.
   */
  private static final int CROWD = 16;

  private static final int ASKED_AT_ONCE = 8;

  /** All nodes of a crowded channel together then ask for about one list a second. */
  private static final MemberGap CROWDED_REQUESTS =
      new MemberGap(0, 1_000_000_000, 30_000_000_000L);

  private static final long SOON_NANOS = 100_000_000;

  /**
   * Minimum time between two updates. While a swarm forms, links change with nearly every message.
   */
  private static final long MIN_INTERVAL_NANOS = 10_000_000;

  private static final long INTERVAL_NANOS = 1_000_000_000;

  /**
   * Update interval if nothing changes, but a neighbor uses this node's links: their round-trip
   * times may have changed.
   */
  private static final long RTT_INTERVAL_NANOS = 10_000_000_000L;

  /**
   * If a connection of a full mesh ends, its node has usually died, and the others need their
   * processors to notice that and to elect a commander. Links are announced only after this time.
   */
  private static final long ANNOUNCE_AFTER_LOSS_NANOS = 150_000_000;

  /**
   * Links are requested after this time. If the node has died, all lists are equal again by then.
   */
  private static final long ASK_AFTER_LOSS_NANOS = 2 * ANNOUNCE_AFTER_LOSS_NANOS;

  private static final int MAX_LAST_HOPS = SwarmSize.NODES;

  /** After many new links, more are expected for this time, in which gossip finds each node. */
  private static final long GROWTH_NANOS = 5_000_000_000L;

  private final String self;
  private final CommsPeers peers;
  private final PeerView sessions;
  private final Links scheduler;
  private final Dating dating;
  private final Forwarding forwarding;
  private final MembershipView members;
  private final Monitoring monitoring;
  private final ProtocolEffects effects;
  private final Routes routes;
  private final LostNeighbors lostNeighbors = new LostNeighbors();
  private final RecentRelays carried = new RecentRelays();

  /** For each node whose last message was relayed, the neighbor that delivered it. */
  private final Map<String, String> lastHops = new LinkedHashMap<>();

  /** Neighbors that do not know the current links of this node. */
  private final Set<String> uninformed = new LinkedHashSet<>();

  /** Neighbors that have requested the links of this node. They are informed first. */
  private final Set<String> askers = new HashSet<>();

  /** Neighbors whose last list from this node was not empty. */
  private final Set<String> holders = new HashSet<>();

  /** Neighbors that wait for an answer, with their last request. */
  private final Map<String, CommsMessage.LinksPull> unanswered = new LinkedHashMap<>();

  private DistantMembers distant = DistantMembers.NONE;
  private final Map<String, Route> rosterRoutes = new LinkedHashMap<>();
  private boolean active;
  private boolean overdue;
  private boolean updated;
  private long updatedNanos;

  /**
   * Whether links or reports have changed since the last {@link #refresh}, or new links were not
   * announced yet.
   */
  private boolean outdated;

  private long refreshedNanos;
  private int neighbors;

  /** The number of neighbors when it last rose by an eighth, and the time of that. */
  private int grownNeighbors;

  private long grownNanos;

  /** False after the loss of a link, for which a relay has to be found at once. */
  private boolean growing;

  /** When a connection of a full mesh last ended; null if none has. */
  private @Nullable Long lossNanos;

  /** The {@link Routes#newsVersion} of the last digest to each neighbor. */
  private final Map<String, Long> toldNews = new HashMap<>();

  /** When a neighbor on a crowded channel was last asked; null if none was. */
  private @Nullable Long askedCrowdedNanos;

  private long nextNanos;
  private long number;
  private long drops;

  Relays(
      String self,
      CommsPeers peers,
      Links links,
      PeerView sessions,
      MembershipView members,
      Monitoring monitoring,
      ProtocolEffects effects) {
    this.members = members;
    this.monitoring = monitoring;
    this.scheduler = links;
    this.dating = new Dating(links, sessions);
    this.forwarding = new Forwarding(links, dating);
    this.self = self;
    this.peers = peers;
    this.sessions = sessions;
    this.effects = effects;
    this.routes = new Routes(self);
  }

  Routes routes() {
    return routes;
  }

  DistantMembers distant() {
    return distant;
  }

  void setDistant(DistantMembers members) {
    distant = members;
    routes.ignore(members::contains);
  }

  Map<String, Route> rosterRoutes() {
    return rosterRoutes;
  }

  /** Sets or removes the route to a node. Returns whether that is a change. */
  boolean setRosterRoute(String node, @Nullable Route route) {
    return !Objects.equals(
        route, route == null ? rosterRoutes.remove(node) : rosterRoutes.put(node, route));
  }

  /** Returns the route to a node without a working connection; null if there is none. */
  @Nullable Route routeTo(String node) {
    if (sessions.isSuspended(node)) {
      return null;
    }
    Route listed = rosterRoutes.get(node);
    if (listed != null) {
      return listed;
    }
    return distant.contains(node) ? distant.routeTo(node) : routes.to(node);
  }

  long drops() {
    return drops + forwarding.drops();
  }

  long expired() {
    return forwarding.expired() + dating.expired();
  }

  Dating dating() {
    return dating;
  }

  Forwarding forwarding() {
    return forwarding;
  }

  /** A link was added. Among many neighbors that happens often, and others hardly ever need it. */
  void gained(Now now, String node) {
    outdated = true;
    due(now, isCrowd() || mayWait(node) ? INTERVAL_NANOS : SOON_NANOS);
  }

  /** Links have changed. Schedules an update soon. */
  void changed(Now now) {
    outdated = true;
    due(now, SOON_NANOS);
  }

  /** A link was lost. Schedules an update as soon as the minimum interval allows. */
  void lost(Now now, String node) {
    outdated = true;
    if (mayWait(node)) {
      due(now, INTERVAL_NANOS);
    } else {
      overdue = true;
    }
  }

  /**
   * Rosters carry the routes to restricted leaves, so many of their changes can share an update.
   */
  private boolean mayWait(String node) {
    return sessions.grantsOf(node) != null;
  }

  /** A node was disconnected, and may be reachable through a relay. Schedules an update. */
  void handleDisconnected(Now now, String node) {
    if (untilAfterLossNanos(now, ASK_AFTER_LOSS_NANOS) <= 0 && routes.isFullMesh()) {
      lossNanos = now.nanos();
    }
    routes.handleDisconnected(node);
    if (!(peers.hasManyLeaves() && mayWait(node))) {
      lostNeighbors.add(now, node);
    }
    forwarding.handleDisconnected(node);
    uninformed.remove(node);
    toldNews.remove(node);
    askers.remove(node);
    holders.remove(node);
    unanswered.remove(node);
    outdated = true;
    due(now, mayWait(node) ? INTERVAL_NANOS : 0);
  }

  private long untilAfterLossNanos(Now now, long pauseNanos) {
    return lossNanos == null ? 0 : lossNanos + pauseNanos - now.nanos();
  }

  void handleConnected(Now now, String node) {
    handleDirect(node);
    if (getsLists(node)) {
      uninformed.add(node);
    }
    gained(now, node);
  }

  /** A leaf relays nothing, and has its routes from a roster. */
  private boolean getsLists(String node) {
    return !sessions.isLeaf() && !sessions.isLeaf(node);
  }

  /** Counts new neighbors, too, whose links are not measured yet. */
  private boolean isCrowd() {
    return Math.max(neighbors, uninformed.size()) > CROWD;
  }

  private void due(Now now, long inNanos) {
    if (!active || nextNanos - now.nanos() > inNanos) {
      nextNanos = now.nanos() + inNanos;
    }
    active = true;
  }

  long untilNextNanos(Now now) {
    long until = active ? nextNanos - now.nanos() : QueuedMessage.NEVER;
    until = overdue ? Math.min(until, Math.max(0, untilAllowedNanos(now))) : until;
    return Math.max(until, untilAfterLossNanos(now, ANNOUNCE_AFTER_LOSS_NANOS));
  }

  private long untilAllowedNanos(Now now) {
    return updated ? updatedNanos + MIN_INTERVAL_NANOS - now.nanos() : 0;
  }

  /** Updates links and routes if that is due. Returns whether routes may have changed. */
  boolean advance(Now now) {
    if (untilNextNanos(now) > 0) {
      return false;
    }
    boolean isUnused = !overdue && askers.isEmpty() && routes.all().isEmpty();
    if (distant.isGrowing() || (isUnused && monitoring.isJoiningLargeSwarm())) {
      // Nearly all links that are missing now will exist soon.
      overdue = false;
      active = true;
      nextNanos = now.nanos() + INTERVAL_NANOS;
      return false;
    }
    overdue = false;
    updated = true;
    updatedNanos = now.nanos();
    boolean refreshed = isRefreshDue(now);
    if (refreshed) {
      refresh(now);
    }
    unanswered.forEach(this::sendLinks);
    unanswered.clear();
    int informed = askers.isEmpty() ? 0 : inform(askers::contains, 0);
    inform(node -> true, informed);
    boolean asking = ask(now);
    routes.all().values().forEach(route -> monitoring.reachableVia(now, route));
    boolean more = !uninformed.isEmpty() || asking || !routes.all().isEmpty() || outdated;
    // Nothing reports that late answers have become timely.
    more |= !isCrowd() && peers.withoutFleet().stream().anyMatch(peer -> answersLate(now, peer));
    active = more || !askers.isEmpty();
    nextNanos = now.nanos() + (more ? INTERVAL_NANOS : RTT_INTERVAL_NANOS);
    long untilAskNanos = untilAfterLossNanos(now, ASK_AFTER_LOSS_NANOS);
    if (asking && untilAskNanos > 0) {
      due(now, untilAskNanos);
    }
    if (lostNeighbors.awaitsVerdict() && !isCrowd()) {
      // A list is dropped without notice once its node has the same links as this one.
      changed(now);
    }
    return refreshed;
  }

  /** Members with partial views learn the links between each other from their records. */
  private void sendLinks(String node, CommsMessage.LinksPull pull) {
    List<CommsMessage.Links> pieces = routes.answer(pull, distant.contains(node));
    pieces.forEach(piece -> effects.send(node, piece));
    if (pieces.get(0).total() == 0) {
      holders.remove(node);
    } else {
      holders.add(node);
    }
  }

  /** Returns false if a neighbor would only request an empty list in place of an empty one. */
  private boolean needsDigest(String node) {
    return !distant.contains(node) || holders.contains(node) || routes.leadsBeyondIgnored();
  }

  /**
   * In a large swarm, routes are only computed again if links have changed: that takes long. A
   * neighbor that no longer answers is not reported as a change.
   */
  private boolean isRefreshDue(Now now) {
    return outdated
        || neighbors + routes.all().size() <= CROWD
        || routes.all().keySet().stream().anyMatch(distant::contains)
        || routes.hasUnreportedRoute()
        || !unanswered.isEmpty()
        || now.nanos() - refreshedNanos >= RTT_INTERVAL_NANOS
        || (!routes.all().isEmpty() && links(now).size() != neighbors);
  }

  private void refresh(Now now) {
    refreshedNanos = now.nanos();
    List<Neighbor> links = links(now);
    growing &= links.size() >= neighbors;
    neighbors = links.size();
    if (neighbors > grownNeighbors + grownNeighbors / 8) {
      grownNeighbors = neighbors;
      grownNanos = now.nanos();
      growing = true;
    }
    grownNeighbors = Math.min(grownNeighbors, neighbors);
    long digest = routes.digest().digest();
    boolean changed = routes.refresh(now.nanos(), links);
    lostNeighbors.update(now, routes, monitoring);
    outdated = routes.hasUnannouncedLinks();
    if (changed) {
      // Round-trip times and routes only matter to neighbors that have other links. A member
      // with a partial view has, even if it has never asked.
      boolean forAll = digest != routes.digest().digest();
      for (CommsPeer peer : peers.withoutFleet()) {
        if (isNeighbor(peer)
            && getsLists(peer.node)
            && (forAll || askers.contains(peer.node) || distant.contains(peer.node))) {
          uninformed.add(peer.node);
        }
      }
    }
  }

  /**
   * Asks neighbors for their links if these differ from those of this node. Returns whether there
   * are such neighbors.
   */
  private boolean ask(Now now) {
    List<String> wanted = routes.wanted();
    boolean crowd = isCrowd();
    int most = crowd ? ASKED_AT_ONCE : wanted.size();
    if ((crowd && growing && now.nanos() - grownNanos < GROWTH_NANOS)
        || untilAfterLossNanos(now, ASK_AFTER_LOSS_NANOS) > 0) {
      // While a large swarm forms, and after a death, all lists differ and soon become equal.
      most = 0;
    }
    for (String node : affordable(now, wanted).stream().limit(most).toList()) {
      if (scheduler.isCrowded(node)) {
        askedCrowdedNanos = now.nanos();
      }
      effects.send(node, routes.request(node, crowd));
    }
    return !wanted.isEmpty();
  }

  /** Leaves at most one neighbor on a crowded channel, a relay in use if possible. */
  private List<String> affordable(Now now, List<String> wanted) {
    List<String> chosen = new ArrayList<>(wanted);
    if (chosen.removeIf(scheduler::isCrowded)
        && (askedCrowdedNanos == null
            || now.nanos() - askedCrowdedNanos
                >= CROWDED_REQUESTS.gapNanos(neighbors + routes.all().size()))) {
      Set<String> used = routes.all().values().stream().map(Route::via).collect(Collectors.toSet());
      wanted.stream()
          .filter(scheduler::isCrowded)
          .min(Comparator.comparing(node -> !used.contains(node)))
          .ifPresent(chosen::add);
    }
    return chosen;
  }

  private List<Neighbor> links(Now now) {
    List<Neighbor> links = new ArrayList<>();
    for (CommsPeer peer : peers.withoutFleet()) {
      if (answers(peer)
          && !sessions.isLeaf(peer.node)
          && peer.gauge.isMeasured()
          && members.hasAnsweredRecently(now, peer.node)) {
        links.add(
            new Neighbor(
                peer.node,
                peer.incarnation,
                peer.creation,
                scheduler.steadyNanos(peer.node, peer.rttNanos) / 1_000,
                null));
      }
    }
    return links;
  }

  private boolean answersLate(Now now, CommsPeer peer) {
    return answers(peer)
        && getsLists(peer.node)
        && peer.gauge.isMeasured()
        && !members.hasAnsweredRecently(now, peer.node);
  }

  private static boolean isNeighbor(CommsPeer peer) {
    return peer.connected && peer.kind == PeerKind.STARLING && peer.incarnation != 0;
  }

  /** Informs neighbors that match {@code which}. Returns how many were informed in this step. */
  private int inform(Predicate<String> which, int before) {
    int informed = before;
    Iterator<String> each = uninformed.iterator();
    while (informed < INFORMED_AT_ONCE && each.hasNext()) {
      String node = each.next();
      if (which.test(node)) {
        each.remove();
        CommsPeer peer = peers.get(node);
        if (peer != null && isNeighbor(peer) && needsDigest(node)) {
          effects.send(node, routes.digest());
          // A stretched ping may be half a minute away, too late for the only path to a node.
          if (!Objects.equals(toldNews.put(node, routes.newsVersion()), routes.newsVersion())) {
            scheduler.hurryDigest(node);
          }
          informed++;
        }
      }
    }
    return informed;
  }

  void handleDigest(Now now, String from, CommsMessage.LinksDigest digest) {
    if (routes.handleDigest(from, digest)) {
      long untilAskNanos = untilAfterLossNanos(now, ASK_AFTER_LOSS_NANOS);
      if (isCrowd() || scheduler.isCrowded(from)) {
        due(now, INTERVAL_NANOS);
      } else if (untilAskNanos > 0) {
        due(now, untilAskNanos);
      } else {
        effects.send(from, routes.request(from, false));
      }
    }
  }

  void handlePull(Now now, String from, CommsMessage.LinksPull pull) {
    askers.add(from);
    unanswered.put(from, pull);
    changed(now);
  }

  void handleLinks(Now now, String from, CommsMessage.Links links) {
    if (routes.handleLinks(from, links)) {
      changed(now);
    }
  }

  /**
   * Returns a message as the next hop of a peer needs it.
   *
   * @param lifetimeNanos for how long relays may keep it; {@link QueuedMessage#NEVER} for any time
   */
  CommsMessage address(
      CommsPeer peer, long incarnation, CommsMessage.Relayable content, long lifetimeNanos) {
    if (peer.via == null) {
      return content;
    }
    long millis =
        lifetimeNanos == QueuedMessage.NEVER
            ? CommsMessage.Relayed.FOREVER
            : Math.max(1, lifetimeNanos / 1_000_000);
    return new CommsMessage.Relayed(self, incarnation, ++number, peer.node, 1, content, millis);
  }

  /**
   * Answers a node directly or through a relay.
   *
   * @param lastHop the relay to use if no route is known
   */
  void answer(
      String to, long incarnation, CommsMessage.Relayable content, @Nullable String lastHop) {
    String hop = hopOfAnswer(to, lastHop);
    if (hop != null) {
      effects.send(hop, hop.equals(to) ? content : wrap(to, incarnation, content));
    }
  }

  /**
   * Returns the node whose connection carries an answer; null without a path. A connected node that
   * sends through a relay has noticed first that the connection fails, so the answer avoids it,
   * too.
   */
  @Nullable String hopOfAnswer(String to, @Nullable String lastHop) {
    CommsPeer peer = peers.get(to);
    if (peer == null || !peer.connected) {
      Route route = routeTo(to);
      return route != null ? route.via() : to.equals(lastHop) ? null : lastHop;
    }
    CommsPeer last = lastHop == null ? null : peers.get(lastHop);
    return peer.via != null ? peer.via : last != null && answers(last) ? last.node : to;
  }

  private static boolean answers(CommsPeer peer) {
    return isNeighbor(peer) && !peer.unanswered;
  }

  /** The connection to a node works, so answers need not return through a relay. */
  void handleDirect(String node) {
    lastHops.remove(node);
  }

  private CommsMessage.Relayed wrap(
      String target, long incarnation, CommsMessage.Relayable content) {
    return new CommsMessage.Relayed(self, incarnation, ++number, target, 1, content);
  }

  /**
   * Returns the neighbor to forward a message to; null if there is none. A connection to the target
   * that does not answer is the last choice.
   */
  private @Nullable String hopToForward(
      Now now, String from, CommsMessage.Relayed message, int maxHops) {
    CommsPeer target = peers.get(message.target());
    int linksLeft = maxHops - message.hops();
    boolean isDirect = target != null && answers(target);
    String relay = isDirect || linksLeft < 2 ? null : relayFor(now, from, message);
    if (relay != null) {
      return relay;
    }
    return linksLeft >= 1 && target != null && isNeighbor(target) ? target.node : null;
  }

  /** Returns the next relay for a message; null if every route leads back. */
  private @Nullable String relayFor(Now now, String from, CommsMessage.Relayed message) {
    Route listed = rosterRoutes.get(message.target());
    if (listed != null) {
      return listed.via().equals(from) || listed.via().equals(message.origin())
          ? null
          : listed.via();
    }
    return distant.routeTo(message.target()) == null
        ? routes.viaTo(message.target(), links(now), from, message.origin())
        : distant.hopTo(message.target(), from, message.origin());
  }

  @Nullable String lastHop(String node) {
    return lastHops.get(node);
  }

  /**
   * Returns the payload if the message is addressed to this node. Otherwise forwards or drops it,
   * and returns null.
   */
  CommsMessage.@Nullable Relayable handleRelayed(
      Now now, String from, CommsMessage.Relayed message) {
    boolean isFar =
        distant.contains(message.target())
            || sessions.isLeaf()
            || sessions.isLeaf(message.origin())
            || sessions.isLeaf(message.target());
    int maxHops = isFar ? MAX_DISTANT_HOPS : MAX_HOPS;
    boolean sound = message.hops() >= 1 && message.hops() <= maxHops;
    if (!sound || message.origin().equals(self) || !carried.add(message)) {
      drops++;
      return null;
    }
    if (message.target().equals(self)) {
      lastHops.remove(message.origin());
      lastHops.put(message.origin(), from);
      if (lastHops.size() > MAX_LAST_HOPS) {
        lastHops.remove(lastHops.keySet().iterator().next());
      }
      return message.payload();
    }
    String next = sessions.isLeaf() ? null : hopToForward(now, from, message, maxHops);
    if (next == null) {
      drops++;
      return null;
    }
    if (message.lane().isControl()
        && (sessions.grantsOf(from) == null || forwarding.passesAtOnce(now, message))) {
      effects.send(next, message.forwarded(message.lifetimeMillis()));
    } else {
      forwarding.add(now, next, message);
    }
    return null;
  }
}
