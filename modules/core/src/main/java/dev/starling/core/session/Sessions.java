package dev.starling.core.session;

import dev.starling.core.api.Right;
import dev.starling.core.api.Rights;
import dev.starling.core.grant.Grants;
import dev.starling.core.grant.RightsAccess;
import dev.starling.core.leaf.KnownLeaves;
import dev.starling.core.message.Feature;
import dev.starling.core.message.LeafPace;
import dev.starling.core.port.Pace;
import dev.starling.core.port.PeerView;
import dev.starling.core.port.SwarmSize;
import dev.starling.core.port.Transport;
import dev.starling.core.slice.Slices;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The connected peers. A visible peer becomes a member when it shows its kind: by a hello, or by
 * the answer to a ping without one. A hidden peer becomes a member only by a hello, since hidden
 * BEAM nodes are tools such as remote shells.
 */
public final class Sessions implements PeerView {
  private static final int MAX_CACHED_GRANTS = SwarmSize.NODES * 2;

  private final Map<String, Session> sessions = new LinkedHashMap<>();

  /** The sessions of restricted leaves, sorted so that a visit can pause between two of them. */
  private final NavigableMap<String, Session> restricted = new TreeMap<>();

  private final Map<String, Session> unrestricted = new LinkedHashMap<>();

  /** The grants of a name as of an edit of the rights. */
  private record Cached(@Nullable Grants grants, int edit) {}

  /** Visible peers that are not members yet, in the order of their connections. */
  private final Map<String, Session> pending = new LinkedHashMap<>();

  /** Those that have been pending for a ping interval, and that nothing waits for any more. */
  private final Map<String, Session> overdue = new LinkedHashMap<>();

  private final String self;
  private final Transport transport;
  private final Slices slices;
  private final @Nullable LeafPace ownPace;
  private final KnownLeaves leaves;
  private final Map<String, Cached> grants = new HashMap<>();
  private volatile @Nullable Grants ownGrants;
  private Rights rights;
  private int edits;
  private boolean isToldToWait;
  private boolean hasRestricted;
  private boolean suspendsAny;
  private Set<Right> ownRights;
  private @Nullable String twinRefusal;

  /** Creates the empty table of a node that starts. */
  public Sessions(
      String self, Rights rights, @Nullable LeafPace ownPace, Transport transport, Slices slices) {
    this.slices = slices;
    this.ownPace = ownPace;
    this.leaves = new KnownLeaves(ownPace == null ? null : self);
    this.self = self;
    this.transport = transport;
    this.rights = rights;
    this.hasRestricted = RightsAccess.of(rights).hasRestricted();
    this.suspendsAny = !RightsAccess.of(rights).suspensions().isEmpty();
    this.ownRights = rights.of(self);
    this.ownGrants = RightsAccess.of(rights).isRestricted(self) ? Grants.UNKNOWN : null;
  }

  @Override
  public Slices slices() {
    return slices;
  }

  void changeRights(Rights changed) {
    rights = RightsAccess.of(changed).appliedBy(self);
    hasRestricted = RightsAccess.of(changed).hasRestricted();
    suspendsAny = !RightsAccess.of(changed).suspensions().isEmpty();
    // Only a restart converts a node, and it keeps its writes and messages until then.
    ownRights =
        ownGrants != null || RightsAccess.of(changed).isRestricted(self)
            ? ownRights
            : rights.of(self);
    edits++;
  }

  void handleForgotten(String node) {
    grants.remove(node);
  }

  void setToldToWait(boolean told) {
    isToldToWait = told;
  }

  @Override
  public boolean isToldToWait() {
    return isToldToWait;
  }

  /** A base has told this restricted leaf its grants, now or before a restart. */
  public void setOwnGrants(Grants told) {
    ownGrants = told;
  }

  @Override
  public @Nullable Grants ownGrants() {
    return ownGrants;
  }

  @Override
  public boolean hasRestricted() {
    return hasRestricted;
  }

  @Override
  public boolean suspendsAny() {
    return suspendsAny;
  }

  @Override
  public boolean isSuspended(String node) {
    return suspendsAny && RightsAccess.of(rights).suspends(node);
  }

  @Override
  public @Nullable Grants grantsOf(String node) {
    if (!hasRestricted) {
      return null;
    }
    Cached known = grants.get(node);
    if (known == null || known.edit != edits) {
      if (grants.size() >= MAX_CACHED_GRANTS) {
        grants.clear();
      }
      known = new Cached(readGrants(node, known == null ? null : known.grants), edits);
      grants.put(node, known);
    }
    return known.grants;
  }

  private @Nullable Grants readGrants(String node, @Nullable Grants before) {
    List<String> words = RightsAccess.of(rights).grantsOf(node);
    if (words.isEmpty() && !RightsAccess.of(rights).isRestricted(node)) {
      return null;
    }
    return before != null && before.words().equals(words) ? before : Grants.of(node, words);
  }

  @Override
  public boolean maySendTo(String node) {
    if (ownPace == null) {
      return ownRights.contains(Right.SEND);
    }
    Grants own = ownGrants;
    if (node.equals(self)) {
      return own != null || ownRights.contains(Right.SEND);
    }
    return grantsOf(node) == null
        && (own == null ? ownRights.contains(Right.SEND) : own.maySendTo(node));
  }

  void setTwinRefusal(@Nullable String why) {
    twinRefusal = why;
  }

  /** Adds a session. It replaces an earlier one with the same node. */
  void add(Session session) {
    remove(session.node());
    sessions.put(session.node(), session);
    Door door = session.door;
    (door != null && door.isAtBase() ? restricted : unrestricted).put(session.node(), session);
    if (session.peer.visible()) {
      pending.put(session.node(), session);
    }
  }

  /** Removes the session with a node. Returns false if there was none. */
  boolean remove(String node) {
    pending.remove(node);
    overdue.remove(node);
    restricted.remove(node);
    unrestricted.remove(node);
    return sessions.remove(node) != null;
  }

  public @Nullable Session get(String node) {
    return sessions.get(node);
  }

  @Override
  public int protocolOf(String node) {
    Session session = get(node);
    return session == null ? 0 : session.protocol;
  }

  @Override
  public boolean supports(String node, Feature feature) {
    Session session = sessions.get(node);
    return session != null && session.supports(feature);
  }

  @Override
  public boolean isConnected(String node) {
    return sessions.containsKey(node);
  }

  @Override
  public boolean may(String node, Right right) {
    Session session = sessions.get(node);
    return session != null && session.may(right);
  }

  @Override
  public long silentNanos(String node) {
    return transport.silentNanos(node);
  }

  @Override
  public long overdueNanos(String node) {
    Session session = sessions.get(node);
    return Math.max(0, silentNanos(node) - (session == null ? 0 : session.quietNanos));
  }

  void setPace(String node, @Nullable Pace pace) {
    Session session = sessions.get(node);
    if (session != null) {
      session.quietNanos = pace == null ? 0 : pace.intervalNanos();
      transport.setPace(node, pace);
    }
  }

  @Override
  public boolean wasAtItsAddress(String node) {
    return transport.wasAtItsAddress(node);
  }

  @Override
  public boolean isAnyoneJoining() {
    return !pending.isEmpty();
  }

  /** The same, including the peers that are overdue. */
  public boolean isAnyoneUngreeted() {
    return !pending.isEmpty() || !overdue.isEmpty();
  }

  @Override
  public Rights rights() {
    return rights;
  }

  @Override
  public Set<Right> ownRights() {
    return ownRights;
  }

  @Override
  public @Nullable String twinRefusal() {
    return twinRefusal;
  }

  @Override
  public boolean isLeaf() {
    return ownPace != null;
  }

  @Override
  public boolean isLeaf(String node) {
    return leaves.contains(node);
  }

  @Override
  public boolean mayBeBase(String node) {
    return may(node, Right.WRITE) || RightsAccess.of(rights).mayBeBaseOf(node, self);
  }

  /** Returns the table behind {@link #isLeaf(String)}. */
  public KnownLeaves leaves() {
    return leaves;
  }

  @Override
  public @Nullable LeafPace leafPace(String node) {
    if (ownPace != null) {
      return ownPace;
    }
    Session session = sessions.get(node);
    return session == null ? null : session.leafPace;
  }

  /** Returns what this node announces; null unless it is a leaf. */
  @Nullable LeafPace ownPace() {
    return ownPace;
  }

  public Collection<Session> all() {
    return sessions.values();
  }

  /** Returns the sessions without those of restricted leaves. */
  public Collection<Session> unrestricted() {
    return unrestricted.values();
  }

  /** Returns the session of the restricted leaf with the next name; null after the last. */
  @Nullable Session restrictedAfter(String node) {
    String next = restricted.higherKey(node);
    return next == null ? null : sessions.get(next);
  }

  /** Returns the visible peer that has to join next; null if all of them are members. */
  @Nullable Session firstPending() {
    return pending.isEmpty() ? null : pending.values().iterator().next();
  }

  void becameOverdue(Session session) {
    pending.remove(session.node());
    overdue.put(session.node(), session);
  }

  @Nullable Session firstOverdue() {
    return overdue.isEmpty() ? null : overdue.values().iterator().next();
  }

  /** The peer of a session became a member. */
  void joined(Session session) {
    session.member = true;
    pending.remove(session.node());
    overdue.remove(session.node());
  }
}
