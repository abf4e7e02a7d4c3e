package dev.starling.core.port;

import dev.starling.core.api.Right;
import dev.starling.core.api.Rights;
import dev.starling.core.grant.Grants;
import dev.starling.core.grant.RightsAccess;
import dev.starling.core.message.Feature;
import dev.starling.core.message.LeafPace;
import dev.starling.core.message.ProtocolNumber;
import dev.starling.core.slice.Slices;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What any protocol may read about connected nodes, and about rights. */
public interface PeerView {
  /** Returns whether there is a connection to a node. It need not be a member yet. */
  boolean isConnected(String node);

  /** Returns whether a node is connected and has announced a feature. */
  boolean supports(String node, Feature feature);

  /**
   * Returns the {@link ProtocolNumber} in the hello of a connected node; 0 if there is no
   * connection or no hello.
   */
  int protocolOf(String node);

  /** Returns whether a connected node has sent a hello, and so is a Starling node. */
  default boolean isGreeted(String node) {
    return protocolOf(node) > 0;
  }

  /** Returns whether a node is connected and has a right on this node. */
  boolean may(String node, Right right);

  /** See {@link Transport#silentNanos}. */
  long silentNanos(String node);

  /** Same as {@link #silentNanos}, less the time that the slow {@link Pace} of a link explains. */
  long overdueNanos(String node);

  /** See {@link Transport#wasAtItsAddress}. */
  boolean wasAtItsAddress(String node);

  /** Returns whether a connected node has not become a member yet. */
  boolean isAnyoneJoining();

  /** Returns the rights of all nodes, connected or not. */
  Rights rights();

  /** Returns the rights of this node itself. */
  Set<Right> ownRights();

  /**
   * Returns why the members refuse this process, as an older one runs under its name; null if they
   * do not.
   */
  @Nullable String twinRefusal();

  /** Returns the steps in which this node visits its leaves. */
  Slices slices();

  /** Returns whether the rights of this node restrict any name. */
  boolean hasRestricted();

  /** Returns what the rights of this node grant another one; null unless they restrict it. */
  @Nullable Grants grantsOf(String node);

  /** Returns whether the rights of this node have a line {@code NAME refuse}. */
  boolean suspendsAny();

  /** Returns whether such a line keeps a node out, which then is not reached through others. */
  boolean isSuspended(String node);

  /** Returns what a base has last granted this node; null unless it is a restricted leaf. */
  @Nullable Grants ownGrants();

  /** Returns whether a node is neither a leaf nor restricted, so that restricted leaves see it. */
  default boolean isOrdinary(String node) {
    return !isLeaf(node) && grantsOf(node) == null;
  }

  /** Returns whether the program of this node may send messages to a node. */
  boolean maySendTo(String node);

  /**
   * Returns whether a node that may be behind a relay takes part in messages and topics. To and
   * from a restricted leaf, its base has decided that.
   */
  default boolean takesPartInMessages(String node) {
    return rights().allows(node, Right.SEND) || grantsOf(node) != null || ownGrants() != null;
  }

  /** Returns whether the last node that has answered this one was full, or has suspended it. */
  boolean isToldToWait();

  /** Returns whether this node is a leaf. */
  boolean isLeaf();

  /** Returns whether a node is known to be a leaf, connected or not. */
  boolean isLeaf(String node);

  /** See {@link RightsAccess#mayBeBaseOf}. */
  boolean mayBeBase(String node);

  /** Returns whether this node seeks connections to all members, and not only to its bases. */
  default boolean joinsMesh() {
    return !isLeaf();
  }

  /** Returns whether others dial a node without being asked to. */
  default boolean expectsDials(String node) {
    return !isLeaf(node);
  }

  /** Returns whether a node has links to other members, and pings them on request. */
  default boolean probesForOthers(String node) {
    return !isLeaf(node);
  }

  /** Returns whether this node, named {@code self}, pings for both ends of a link with a pace. */
  default boolean leadsPings(String self, String node) {
    return isLeaf() || (!isLeaf(node) && self.compareTo(node) < 0);
  }

  /**
   * Returns the intervals of the link to a node: those of this node if it is a leaf, and otherwise
   * those that a connected leaf has announced, capped. Null if neither is a leaf.
   */
  @Nullable LeafPace leafPace(String node);
}
