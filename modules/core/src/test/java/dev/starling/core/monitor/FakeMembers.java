package dev.starling.core.monitor;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.port.Now;
import java.util.List;
import java.util.OptionalLong;

/** Every node is a member that answers. Tests override what concerns them. */
public class FakeMembers implements MembershipView {
  @Override
  public boolean isMember(String node) {
    return true;
  }

  @Override
  public boolean isLive(String node) {
    return isMember(node);
  }

  @Override
  public boolean isReachable(String node) {
    return isLive(node);
  }

  @Override
  public boolean hasAnsweredRecently(Now now, String node) {
    return isReachable(node);
  }

  @Override
  public boolean isReplaced(String node) {
    return false;
  }

  @Override
  public OptionalLong incarnation(String node) {
    return OptionalLong.empty();
  }

  @Override
  public List<NodeHealth> snapshot(Now now) {
    return List.of();
  }

  @Override
  public long roundTripNanos(String node) {
    return 0;
  }

  @Override
  public boolean isSuspect(String node) {
    return false;
  }

  @Override
  public boolean isBeam(String node) {
    return false;
  }

  @Override
  public List<NodeHealth> withoutLeaves(Now now) {
    return snapshot(now);
  }

  @Override
  public List<NodeHealth> mayBeUnrestricted(Now now) {
    return snapshot(now);
  }

  @Override
  public boolean hasManyLeaves() {
    return false;
  }

  @Override
  public int countLive(Now now) {
    return (int)
        snapshot(now).stream().filter(member -> member.status() != NodeStatus.DOWN).count();
  }
}
