package dev.starling.core.port;

import dev.starling.core.api.Right;
import dev.starling.core.api.Rights;
import dev.starling.core.grant.Grants;
import dev.starling.core.message.Feature;
import dev.starling.core.message.LeafPace;
import dev.starling.core.message.ProtocolNumber;
import dev.starling.core.slice.Slices;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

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

  @Override
  public long overdueNanos(String node) {
    return silentNanos(node);
  }

  @Override
  public boolean wasAtItsAddress(String node) {
    return true;
  }

  @Override
  public Slices slices() {
    return Slices.DEFAULT;
  }

  @Override
  public boolean hasRestricted() {
    return false;
  }

  @Override
  public @Nullable Grants grantsOf(String node) {
    return null;
  }

  @Override
  public boolean suspendsAny() {
    return false;
  }

  @Override
  public boolean isSuspended(String node) {
    return false;
  }

  @Override
  public @Nullable Grants ownGrants() {
    return null;
  }

  @Override
  public boolean maySendTo(String node) {
    return ownRights().contains(Right.SEND);
  }

  @Override
  public boolean isToldToWait() {
    return false;
  }

  @Override
  public boolean isLeaf() {
    return false;
  }

  @Override
  public boolean isLeaf(String node) {
    return false;
  }

  @Override
  public boolean mayBeBase(String node) {
    return true;
  }

  @Override
  public @Nullable LeafPace leafPace(String node) {
    return null;
  }
}
