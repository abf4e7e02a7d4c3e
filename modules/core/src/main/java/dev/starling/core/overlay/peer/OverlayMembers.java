package dev.starling.core.overlay.peer;

import dev.starling.core.message.Completeness;
import dev.starling.core.message.Feature;
import dev.starling.core.message.LeafPace;
import dev.starling.core.port.Now;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** What the overlay may read about the members, including this node. The defaults suit a test. */
public interface OverlayMembers {
  /**
   * Returns whether all Starling nodes in the list of members are connected and support shared
   * state. No incarnation is retired otherwise.
   */
  default boolean areMembersComplete(Now now) {
    return false;
  }

  /** Returns the listed members that may have shared state, and are not connected. */
  default List<String> absentMembers(Now now) {
    return List.of();
  }

  /** Returns whether a Starling member is down. */
  default boolean isMemberDown(Now now) {
    return false;
  }

  /** Returns whether another node is in the list of members, even if it is down. */
  default boolean isListed(String node) {
    return false;
  }

  /** Returns whether a member is connected and answers. */
  default boolean isReachable(String node) {
    return true;
  }

  /**
   * Returns the time since a byte has last arrived from a connected member, less what the slow pace
   * of its link explains.
   */
  default long silentNanos(String node) {
    return 0;
  }

  /** Returns the incarnation of a connected node; empty if it is not connected. */
  default OptionalLong incarnationOf(String node) {
    return OptionalLong.empty();
  }

  /** Returns whether a connected member has announced a feature. */
  default boolean supports(String node, Feature feature) {
    return false;
  }

  /**
   * Returns whether a connected member may change the shared state. This node only sends changes to
   * others, and ignores which ones they have made.
   */
  default boolean mayWrite(String node) {
    return true;
  }

  /** Returns whether a connected member answers, may write, and is no leaf. */
  default boolean mayInherit(String node) {
    return false;
  }

  /** Returns whether this node has the right to write. */
  default boolean mayWriteItself() {
    return true;
  }

  /** Returns why writes of users would reach no other node; null if they are accepted. */
  default @Nullable String writeRefusal() {
    return null;
  }

  /** Returns how much the answer of this node to a survey proves. */
  default Completeness completeness(Now now) {
    return Completeness.PARTIAL;
  }

  /** Returns whether this node is a leaf. */
  default boolean isLeaf() {
    return false;
  }

  /** Returns whether a member is a leaf. */
  default boolean isLeaf(String node) {
    return false;
  }

  /** Returns the intervals of the link to a connected member; null if neither end is a leaf. */
  default @Nullable LeafPace leafPace(String node) {
    return null;
  }

  /** Same as {@link #silentNanos}, but includes the agreed pause between the pings of a leaf. */
  default long unheardNanos(String node) {
    return silentNanos(node);
  }
}
