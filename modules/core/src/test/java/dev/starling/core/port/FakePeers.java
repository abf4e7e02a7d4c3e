package dev.starling.core.port;

import dev.starling.core.api.Right;
import dev.starling.core.api.Rights;
import dev.starling.core.message.Feature;
import dev.starling.core.message.ProtocolNumber;
import java.util.EnumSet;
import java.util.Set;

/** All nodes are connected, with all features and rights. Tests override what concerns them. */
public class FakePeers implements PeerView {
  @Override
  public boolean isConnected(String node) {
    return true;
  }

  @Override
  public int protocolOf(String node) {
    return isConnected(node) ? ProtocolNumber.CURRENT : 0;
  }

  @Override
  public boolean supports(String node, Feature feature) {
    return isConnected(node);
  }

  @Override
  public boolean may(String node, Right right) {
    return isConnected(node) && rights().allows(node, right);
  }

  @Override
  public long silentNanos(String node) {
    return Long.MAX_VALUE;
  }

  @Override
  public boolean isAnyoneJoining() {
    return false;
  }

  @Override
  public Rights rights() {
    return Rights.ALL;
  }

  @Override
  public Set<Right> ownRights() {
    return EnumSet.allOf(Right.class);
  }

  @Override
  public String twinRefusal() {
    return null;
  }
}
