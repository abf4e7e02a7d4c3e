package dev.starling.core.overlay;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Right;
import dev.starling.core.message.Completeness;
import dev.starling.core.message.Feature;
import dev.starling.core.message.LeafPace;
import dev.starling.core.monitor.MembershipView;
import dev.starling.core.overlay.peer.OverlayMembers;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Derives what the overlay of a node knows about members from the views of that node. */
public final class NodeMembers implements OverlayMembers {
  private final MembershipView members;
  private final PeerView peers;
  private final BooleanSupplier partialView;
  private final Function<Now, Completeness> ownCopy;

  /**
   * Creates the view.
   *
   * @param partialView whether this node connects to only some members
   * @param ownCopy how much the answer of this node to a survey proves
   */
  public NodeMembers(
      MembershipView members,
      PeerView peers,
      BooleanSupplier partialView,
      Function<Now, Completeness> ownCopy) {
    this.members = members;
    this.peers = peers;
    this.partialView = partialView;
    this.ownCopy = ownCopy;
  }

  @Override
  public boolean areMembersComplete(Now now) {
    // A leaf does not learn of members that were down when it started.
    return !isLeaf() && peers.twinRefusal() == null && absent(now).findAny().isEmpty();
  }

  @Override
  public List<String> absentMembers(Now now) {
    return absent(now).toList();
  }

  private Stream<String> absent(Now now) {
    return members.mayBeUnrestricted(now).stream()
        .filter(member -> isReplica(member) && !peers.supports(member.node(), Feature.OVERLAY))
        .map(NodeHealth::node);
  }

  @Override
  public boolean isMemberDown(Now now) {
    return members.mayBeUnrestricted(now).stream()
        .anyMatch(member -> isReplica(member) && member.status() == NodeStatus.DOWN);
  }

  private boolean isReplica(NodeHealth member) {
    return member.kind() == PeerKind.STARLING && peers.grantsOf(member.node()) == null;
  }

  @Override
  public boolean isListed(String node) {
    return members.isMember(node);
  }

  @Override
  public boolean isReachable(String node) {
    return members.isReachable(node);
  }

  @Override
  public long silentNanos(String node) {
    return peers.overdueNanos(node);
  }

  @Override
  public long unheardNanos(String node) {
    return peers.silentNanos(node);
  }

  @Override
  public OptionalLong incarnationOf(String node) {
    return peers.isConnected(node) || (partialView.getAsBoolean() && members.isLive(node))
        ? members.incarnation(node)
        : OptionalLong.empty();
  }

  @Override
  public boolean supports(String node, Feature feature) {
    return peers.supports(node, feature);
  }

  @Override
  public boolean mayWrite(String node) {
    return peers.may(node, Right.WRITE);
  }

  @Override
  public boolean mayInherit(String node) {
    return peers.isGreeted(node) && !isLeaf(node) && mayWrite(node) && members.isReachable(node);
  }

  @Override
  public boolean mayWriteItself() {
    return peers.ownRights().contains(Right.WRITE);
  }

  @Override
  public @Nullable String writeRefusal() {
    return peers.twinRefusal();
  }

  @Override
  public Completeness completeness(Now now) {
    return ownCopy.apply(now);
  }

  @Override
  public boolean isLeaf() {
    return peers.isLeaf();
  }

  @Override
  public boolean isLeaf(String node) {
    return peers.isLeaf(node);
  }

  @Override
  public @Nullable LeafPace leafPace(String node) {
    return peers.leafPace(node);
  }
}
