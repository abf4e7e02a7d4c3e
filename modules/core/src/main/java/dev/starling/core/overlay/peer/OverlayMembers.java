package dev.starling.core.overlay.peer;

import dev.starling.core.message.Completeness;
import dev.starling.core.message.Feature;
import dev.starling.core.message.LeafPace;
import dev.starling.core.port.Now;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** What the overlay may read about the members, including this node. */
public interface OverlayMembers {
  /**
   * Returns whether all Starling nodes in the list of members are connected and support shared
   * state. No incarnation is retired otherwise.
   */
  boolean areMembersComplete(Now now);

  /** Returns the listed members that may have shared state, and are not connected. */
  List<String> absentMembers(Now now);

  /** Returns whether a Starling member is down. */
  boolean isMemberDown(Now now);

  /** Returns whether another node is in the list of members, even if it is down. */
  boolean isListed(String node);

  /** Returns whether a member is connected and answers. */
  boolean isReachable(String node);

  /**
   * Returns the time since a byte has last arrived from a connected member, less what the slow pace
   * of its link explains.
   */
  long silentNanos(String node);

  /** Returns the incarnation of a connected node; empty if it is not connected. */
  OptionalLong incarnationOf(String node);

  /** Returns whether a connected member has announced a feature. */
  boolean supports(String node, Feature feature);

  /**
   * Returns whether a connected member may change the shared state. This node only sends changes to
   * others, and ignores which ones they have made.
   */
  boolean mayWrite(String node);

  /** Returns whether a connected member answers, may write, and is no leaf. */
  boolean mayInherit(String node);

  /** Returns whether this node has the right to write. */
  boolean mayWriteItself();

  /** Returns why writes of users would reach no other node; null if they are accepted. */
  @Nullable String writeRefusal();

  /** Returns how much the answer of this node to a survey proves. */
  Completeness completeness(Now now);

  /** Returns whether this node is a leaf. */
  boolean isLeaf();

  /** Returns whether a member is a leaf. */
  boolean isLeaf(String node);

  /** Returns the intervals of the link to a connected member; null if neither end is a leaf. */
  @Nullable LeafPace leafPace(String node);

  /** Same as {@link #silentNanos}, but includes the agreed pause between the pings of a leaf. */
  long unheardNanos(String node);
}
