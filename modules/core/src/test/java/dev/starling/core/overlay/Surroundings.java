package dev.starling.core.overlay;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.message.Message;
import dev.starling.core.overlay.peer.OverlayMembers;
import dev.starling.core.overlay.peer.OverlayOutput;
import dev.starling.core.port.StateJournal;
import dev.starling.core.time.SwarmTime;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Replica;
import java.util.random.RandomGenerator;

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
}
