package dev.starling.testkit.links;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Right;
import dev.starling.core.api.Rights;
import dev.starling.core.message.Feature;
import dev.starling.core.port.PeerView;
import dev.starling.core.topic.TopicManager;
import dev.starling.testkit.VirtualSwarm;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Subscribers that must get critical values one by one, or in small batches. */
class CriticalBatchSizeTest {
  private final VirtualSwarm swarm = new VirtualSwarm(1);

  private record Announced(Set<Feature> features) implements PeerView {
    @Override
    public boolean supports(String node, Feature feature) {
      return features.contains(feature);
    }

    @Override
    public boolean isConnected(String node) {
      return true;
    }

    @Override
    public boolean may(String node, Right right) {
      return true;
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
      return Set.of(Right.values());
    }

    @Override
    public @Nullable String twinRefusal() {
      return null;
    }
  }

  private SwarmCore publisher() {
    return worldOf(swarm).requireProcess("a").core();
  }

  private long batchBytesIfPeersHave(Set<Feature> features) {
    SwarmCore core = publisher();
    return new TopicManager(
            core.comms(),
            core.labels(),
            core.monitor().members(),
            new Announced(features),
            () -> true,
            () -> 1)
        .batchBytes("t", Priority.CRITICAL);
  }

  @Test
  void anEarlierReleaseGetsNoBatchBecauseItMayTakeOnlyAPart() {
    swarm.add("a", "b");
    swarm.start("a", "b");
    var unused = swarm.node("b").topic("t", Integer.class).subscribe(value -> {});
    swarm.advance(ofSeconds(10));

    assertTrue(batchBytesIfPeersHave(Set.of(Feature.values())) > 0);
    assertEquals(0, batchBytesIfPeersHave(Set.of(Feature.COMMS, Feature.BATCHES, Feature.TOPICS)));
  }

  @Test
  void aNewMemberCountsWhileItsSubscriptionsAreAwaited() {
    swarm.add("a", "b");
    swarm.link("a", "b").rate(64_000).roundTrip(ofMillis(200));
    worldOf(swarm).start("a", "b");
    assertTrue(swarm.advanceUntil(() -> !swarm.node("a").monitor().all().isEmpty(), ofSeconds(30)));
    assertTrue(publisher().topics().batchBytes("t", Priority.CRITICAL) < 4_096);

    var unused = swarm.node("a").topic("t", Integer.class).publish(1, Priority.CRITICAL);

    assertEquals(0, publisher().topics().batchBytes("t", Priority.CRITICAL));
    swarm.advance(ofSeconds(2));
    assertEquals(16 << 10, publisher().topics().batchBytes("t", Priority.CRITICAL));
  }
}
