package dev.starling.core.overlay;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.message.Completeness;
import dev.starling.core.message.Feature;
import dev.starling.core.message.LeafPace;
import dev.starling.core.message.Message;
import dev.starling.core.overlay.peer.OverlayMembers;
import dev.starling.core.overlay.peer.OverlayOutput;
import dev.starling.core.port.Now;
import dev.starling.core.port.StateJournal;
import dev.starling.core.time.SwarmTime;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Replica;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Stands for the node around an overlay. By itself, it has no members and ignores all output. */
public class Surroundings implements OverlayOutput, OverlayMembers, Majority {
  public static Durability noDisk() {
    return new Durability(null, () -> StateJournal.Image.EMPTY, false);
  }

  /** Creates an empty replica that stores nothing. */
  public TacticalOverlay overlay(OverlayConfig config, Replica self, RandomGenerator random) {
    return overlay(config, self, CausalStore.empty(), noDisk(), random);
  }

  public TacticalOverlay overlay(
      OverlayConfig config,
      Replica self,
      CausalStore<OverlayKey, Value.Dictionary> kept,
      Durability durability,
      RandomGenerator random) {
    return new TacticalOverlay(
        config, self, kept, durability, random, new SwarmTime(isLeaf()), this, this, this);
  }

  @Override
  public void send(String node, Message message) {}

  @Override
  public void wake(String node, boolean bulk) {}

  @Override
  public void emit(SwarmEvent event) {}

  @Override
  public boolean areMembersComplete(Now now) {
    return false;
  }

  @Override
  public List<String> absentMembers(Now now) {
    return List.of();
  }

  @Override
  public boolean isMemberDown(Now now) {
    return false;
  }

  @Override
  public boolean isListed(String node) {
    return false;
  }

  @Override
  public boolean isReachable(String node) {
    return true;
  }

  @Override
  public long silentNanos(String node) {
    return 0;
  }

  @Override
  public OptionalLong incarnationOf(String node) {
    return OptionalLong.empty();
  }

  @Override
  public boolean supports(String node, Feature feature) {
    return false;
  }

  @Override
  public boolean mayWrite(String node) {
    return true;
  }

  @Override
  public boolean mayInherit(String node) {
    return false;
  }

  @Override
  public boolean mayWriteItself() {
    return true;
  }

  @Override
  public @Nullable String writeRefusal() {
    return null;
  }

  @Override
  public Completeness completeness(Now now) {
    return Completeness.PARTIAL;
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
  public @Nullable LeafPace leafPace(String node) {
    return null;
  }

  @Override
  public long unheardNanos(String node) {
    return silentNanos(node);
  }

  @Override
  public void sendLater(String node, Message message) {
    send(node, message);
  }

  @Override
  public boolean isCrowded(String node) {
    return false;
  }

  @Override
  public boolean pings() {
    return false;
  }

  @Override
  public long roundTripNanos(String node) {
    return 0;
  }

  @Override
  public void higherIncarnationSeen(Now now, long incarnation) {}

  @Override
  public boolean isMajority(Now now, boolean withSelf, Predicate<String> has) {
    return false;
  }

  @Override
  public boolean counts(String member) {
    return true;
  }

  @Override
  public boolean isEveryMember(Now now, Predicate<String> has) {
    return false;
  }

  @Override
  public void memberConnected(Now now, String node) {}
}
