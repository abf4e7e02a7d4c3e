package dev.starling.core;

import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Right;
import dev.starling.core.message.Completeness;
import dev.starling.core.message.Feature;
import dev.starling.core.message.Lane;
import dev.starling.core.message.Message;
import dev.starling.core.overlay.TacticalOverlay;
import dev.starling.core.port.Now;
import dev.starling.core.session.Session;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What the shared state has to know about members, their rights and majorities. */
final class OverlayEffects extends NodeEffects implements TacticalOverlay.Effects {
  OverlayEffects(SwarmCore core) {
    super(core);
  }

  @Override
  public boolean areMembersComplete(Now now) {
    return !core.sessions().isRefusedTwin()
        && core.monitor().members().snapshot(now).stream()
            .allMatch(
                member ->
                    member.kind() != PeerKind.STARLING
                        || core.peers.supports(member.node(), Feature.OVERLAY));
  }

  @Override
  public boolean isMajority(Now now, Predicate<String> has) {
    return core.majority.isReached(
        core.topology().voterNames(),
        core.topology().voters(),
        () -> core.topology().commands() || core.locks().holdsAny(now),
        has);
  }

  @Override
  public boolean isEveryMember(Now now, Predicate<String> has) {
    return core.monitor().members().snapshot(now).stream()
        .allMatch(
            member ->
                member.kind() != PeerKind.STARLING
                    || member.status() == NodeStatus.DOWN
                    || has.test(member.node()));
  }

  @Override
  public void memberConnected(Now now, String node) {
    core.majority.handleMember(now, node);
  }

  @Override
  public boolean isListed(String node) {
    return core.monitor().members().isMember(node);
  }

  @Override
  public boolean mayInherit(String node) {
    return core.peers.supports(node, Feature.WILLS)
        && mayWrite(node)
        && core.monitor().members().isReachable(node);
  }

  @Override
  public boolean mayWriteItself() {
    return core.sessions().ownRights().contains(Right.WRITE);
  }

  @Override
  public @Nullable String writeRefusal() {
    return core.sessions().twinRefusal();
  }

  @Override
  public boolean isMemberDown(Now now) {
    return core.monitor().members().snapshot(now).stream()
        .anyMatch(
            member -> member.kind() == PeerKind.STARLING && member.status() == NodeStatus.DOWN);
  }

  @Override
  public boolean readsSummaries(String node) {
    return core.peers.supports(node, Feature.SUMMARIES);
  }

  @Override
  public boolean supports(String node, Feature feature) {
    return core.peers.supports(node, feature);
  }

  @Override
  public boolean isReachable(String node) {
    return core.monitor().members().isReachable(node);
  }

  @Override
  public long roundTripNanos(String node) {
    return core.links.baseNanos(node);
  }

  @Override
  public long silentNanos(String node) {
    return core.transport.silentNanos(node);
  }

  @Override
  public boolean wake(String node, boolean bulk) {
    if (bulk) {
      core.links.wakeBulk(node);
    } else {
      core.links.wake(node, Lane.STATE);
    }
    return true;
  }

  @Override
  public void sendLater(String node, Message message) {
    core.links.sendLater(node, message);
  }

  @Override
  public boolean mayWrite(String node) {
    Session session = core.peers.get(node);
    return session != null && session.may(Right.WRITE);
  }

  @Override
  public OptionalLong incarnationOf(String node) {
    return core.peers.contains(node)
            || (core.view().isActive() && core.monitor().members().isLive(node))
        ? core.monitor().members().incarnation(node)
        : OptionalLong.empty();
  }

  @Override
  public void higherIncarnationSeen(Now now, long seen) {
    core.incarnation.raiseAbove(now, seen);
  }

  @Override
  public Completeness completeness(Now now) {
    return core.locks().completeness(now);
  }
}
